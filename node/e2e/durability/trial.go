// Package durability checks one property for any way to upload, in any condition of a mesh: after a
// plain success, the file survives the immediate loss of the node that received it.
package durability

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/alecthomas/kong"

	"malla/blobs"
	"malla/httpapi"
	"malla/httpapi/cli"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
	"malla/node/tools/sender"
	"malla/node/tools/testmedia"
)

// A Condition is the state of three nodes during an upload. Node 0 receives the upload; the
// seed decides which node of the mesh that is.
type Condition struct {
	Name    string
	zones   string // a letter for each node; "": no zones
	offline bool   // the setting
	away    []int  // nodes that the others cannot reach
	sudden  bool   // they disappear just before the last request of the upload
	full    []int  // nodes with a full disk
	served  bool   // node 0 serves a folder that has the same files
	copies  int    // configured for that folder, but not made yet
	early   bool   // its files are not hashed yet; some of them change, move or disappear during the upload

	want sender.Outcome // Waiting means Failed for clients that do not ask for it
}

// Conditions lists all conditions that are tested.
var Conditions = []Condition{
	{Name: "healthy", want: sender.Stored},
	{Name: "healthy in offline mode", zones: "abc", offline: true, want: sender.Stored},
	{Name: "a zone down", zones: "abc", away: []int{2}, want: sender.Stored},
	{Name: "a zone goes down", zones: "aab", offline: true, away: []int{2}, sudden: true, want: sender.Stored},
	{Name: "the other zone down", zones: "aab", away: []int{2}, want: sender.Stored},
	{Name: "the other zone down in offline mode", zones: "aab", offline: true, away: []int{2}, want: sender.Stored},
	{Name: "no majority", zones: "abc", away: []int{1, 2}, want: sender.Failed},
	{Name: "the majority goes", away: []int{1, 2}, sudden: true, want: sender.Failed},
	{Name: "offline", zones: "abc", offline: true, away: []int{1, 2}, want: sender.Waiting},
	{Name: "offline without zones", offline: true, away: []int{1, 2}, want: sender.Waiting},
	{Name: "going offline", zones: "abb", offline: true, away: []int{1, 2}, sudden: true, want: sender.Waiting},
	{Name: "own disk full", full: []int{0}, want: sender.Failed},
	{Name: "another disk full", zones: "aab", full: []int{2}, want: sender.Stored},
	{Name: "all other disks full", zones: "abc", offline: true, full: []int{1, 2}, want: sender.Failed},
	{Name: "served folder", served: true, want: sender.Stored},
	{Name: "served folder with copies", served: true, copies: 2, want: sender.Stored},
	{Name: "served folder without hashes", served: true, copies: 2, early: true, want: sender.Stored},
	{Name: "served folder while offline", zones: "abc", offline: true, away: []int{1, 2}, served: true, copies: 2, want: sender.Waiting},
}

// A Trial is a mesh that loses one disk.
type Trial struct {
	Condition
	t      *testing.T
	rand   *rand.Rand
	nodes  []*nodetest.Node // in the order of the condition
	admin  *httpapi.Client
	ana    *httpapi.Client
	sender sender.Sender
	folder string      // on the machine of node 0
	lost   atomic.Bool // node 0 is destroyed
}

// A trialUpload is a file, and what its client was told last.
type trialUpload struct {
	sender.File
	way     sender.Way
	outcome sender.Outcome
	err     error
}

func (u *trialUpload) String() string {
	return fmt.Sprintf("%s (%q, %d bytes)", u.way.Name, u.Name, len(u.Data))
}

// NewTrial starts the mesh.
func NewTrial(t *testing.T, c Condition) *Trial {
	d := &Trial{Condition: c, t: t, rand: suite.Rand(t), folder: filepath.Join(t.TempDir(), "Recordings")}
	roles := d.rand.Perm(3)
	m := nodetest.New(t, 3, func(i int, cfg *node.Config) {
		cfg.Timing.RepairEvery = time.Hour // repair would hide a missing copy
		if c.zones != "" {
			cfg.Zone = string(c.zones[roles[i]])
		}
		if slices.Contains(c.full, roles[i]) {
			cfg.Reserve = 1 << 60
		}
		if cfg.Sockets != nil && roles[i] != 0 {
			cfg.Sockets = slowSockets{cfg.Sockets, &d.lost}
		}
	})
	for role := range roles {
		d.nodes = append(d.nodes, m.Node(slices.Index(roles, role)))
	}
	d.admin = e2e.As(m.Node(0).Admin(), d.nodes[0])
	if c.offline {
		d.nodes[0].Set(d.admin, map[string]any{"offline": true})
	}
	return d
}

// Receiver returns the node that gets the uploads.
func (d *Trial) Receiver() *nodetest.Node { return d.nodes[0] }

// Run uploads a file in each way, destroys the receiver, and reads the files from the other nodes.
func (d *Trial) Run(ways ...sender.Way) {
	uploads := d.prepare(ways)
	fault := d.disconnect
	if !d.sudden {
		d.disconnect()
		d.awaitAlive(d.nodes[0], len(d.nodes)-len(d.away))
		if d.want == sender.Stored {
			d.nodes[0].WaitReady()
		}
		fault = func() {}
	}
	if d.early {
		fault = func() { d.disturbFolder(uploads) }
	}
	d.send(uploads, fault)
	for _, u := range uploads {
		want := d.want
		if want == sender.Waiting && !u.way.MayWait {
			want = sender.Failed
		}
		// A request may fail while the node finds out who is left.
		if u.outcome != want && (!d.sudden || u.outcome != sender.Failed) {
			d.t.Errorf("%v: got %s (%v), want %s", u, u.outcome, u.err, want)
		}
	}
	if len(d.away) > 0 && !d.t.Failed() {
		d.complete(uploads)
	}
	if stored := withOutcome(uploads, sender.Stored); len(stored) > 0 {
		d.destroyReceiver()
		d.reconnect()
		d.checkSurvivors(stored)
	}
}

func withOutcome(all []*trialUpload, o sender.Outcome) []*trialUpload {
	return slices.DeleteFunc(slices.Clone(all), func(u *trialUpload) bool { return u.outcome != o })
}

// prepare creates the user, the folder, and a random file for each way, in random order.
func (d *Trial) prepare(ways []sender.Way) (uploads []*trialUpload) {
	ctx, ok, r, folder := d.t.Context(), e2e.Must(d.t), d.rand, filepath.Base(d.folder)
	d.ana = d.nodes[0].User("ana")
	var err error
	d.sender, err = sender.New(ctx, d.ana, "ana", "")
	ok(nil, err)
	d.sender.Command = d.command
	names := []string{"ZOOM%04d.WAV", "take %d.wav", "canción nº %d.wav", "録音%d.wav", "a+b & 100%% #%d.wav"}
	for _, i := range r.Perm(len(ways)) {
		size := 20_000 + r.IntN(50_000)
		if len(ways) == 1 { // also exactly one chunk with the header, and two
			size = []int{size, size + r.IntN(1<<20), e2e.ChunkSize - 44, e2e.ChunkSize + size}[r.IntN(4)]
		}
		if d.early {
			size += 512 << 10 // a scan hashes smaller files at once
		}
		name := fmt.Sprintf(names[r.IntN(len(names))], 100*i+r.IntN(100))
		uploads = append(uploads, &trialUpload{way: ways[i], File: sender.File{Folder: folder, Name: name, Data: testmedia.Noise(r.Uint64(), size)}})
	}
	if !d.served {
		ok(nil, d.ana.MakeFolder(ctx, folder))
		return uploads
	}
	for _, u := range uploads {
		e2e.WriteOld(d.t, filepath.Join(d.folder, u.Name), u.Data)
	}
	if d.early {
		d.nodes[0].Set(d.admin, map[string]any{"pause_analysis": true})
		e2e.WriteOld(d.t, filepath.Join(d.folder, "stays.txt"), []byte("An empty folder counts as disconnected."))
	}
	ok(d.admin.AddSource(ctx, httpapi.NewSource{Dir: d.folder, Node: d.nodes[0].Name(), Owner: "ana", Copies: d.copies}))
	nodetest.Eventually(d.t, "the folder is read", func() error {
		if got, err := d.ana.Tree(ctx, folder); err != nil || !namesEach(got, uploads) {
			return fmt.Errorf("%d files, %v", len(got), err)
		}
		return nil
	})
	return uploads
}

func namesEach(files []httpapi.PlacedFile, uploads []*trialUpload) bool {
	return !slices.ContainsFunc(uploads, func(u *trialUpload) bool {
		return !slices.ContainsFunc(files, func(f httpapi.PlacedFile) bool { return f.Name == u.Name })
	})
}

// disturbFolder touches, replaces, moves or removes some of the served files. No scan has seen that when the uploads end.
func (d *Trial) disturbFolder(uploads []*trialUpload) {
	for _, u := range uploads {
		switch at := filepath.Join(d.folder, u.Name); d.rand.IntN(5) {
		case 0:
			e2e.Must(d.t)(nil, os.Chtimes(at, time.Time{}, time.Now().Add(-time.Minute)))
		case 1:
			e2e.WriteOld(d.t, at, testmedia.Noise(d.rand.Uint64(), len(u.Data)-44))
		case 2:
			e2e.Must(d.t)(nil, os.Rename(at, filepath.Join(d.folder, "moved "+u.Name)))
		case 3:
			e2e.Must(d.t)(nil, os.Remove(at))
		}
	}
}

// send runs the uploads at the same time, and calls fault when only their last steps are left.
func (d *Trial) send(uploads []*trialUpload, fault func()) {
	var nearlyDone, done sync.WaitGroup
	proceed := make(chan struct{})
	for i, u := range uploads {
		nearlyDone.Add(1)
		s, arrive := d.sender, sync.OnceFunc(nearlyDone.Done)
		s.BeforeLast = func() {
			arrive()
			<-proceed
			if simnet.Of(d.t) != nil {
				time.Sleep(time.Duration(i) * time.Millisecond)
			}
		}
		done.Go(func() {
			defer arrive()
			u.outcome, u.err = u.way.Send(s, d.t.Context(), u.File)
		})
	}
	nearlyDone.Wait()
	fault()
	close(proceed)
	done.Wait()
}

// complete makes every upload succeed, with a majority. Waiting uploads must sync by themselves, and
// count as confirmed as soon as they are not listed any more.
func (d *Trial) complete(uploads []*trialUpload) {
	if d.want != sender.Stored {
		d.reconnect()
		if simnet.Of(d.t) == nil { // only node 0 can tell the restarted nodes each other's new ports
			d.awaitAlive(d.nodes[1], len(d.nodes))
			d.awaitAlive(d.nodes[2], len(d.nodes))
		}
	}
	nodetest.Eventually(d.t, "all uploads succeed", func() error {
		d.send(withOutcome(uploads, sender.Failed), func() {})
		if failed := withOutcome(uploads, sender.Failed); len(failed) > 0 {
			return fmt.Errorf("%v: %w", failed[0], failed[0].err)
		}
		return nil
	})
	for _, u := range withOutcome(uploads, sender.Waiting) {
		nodetest.Eventually(d.t, "no upload waits", func() error {
			if list, err := d.ana.WaitingUploads(d.t.Context()); err != nil || len(list.Uploads) > 0 {
				return fmt.Errorf("%+v, %v", list, err)
			}
			return nil
		})
		u.outcome = sender.Stored
	}
}

// disconnect partitions the network. With real sockets, it kills the nodes instead.
func (d *Trial) disconnect() {
	network := simnet.Of(d.t)
	for _, i := range d.away {
		if network == nil {
			d.nodes[i].Kill()
			continue
		}
		for k, nd := range d.nodes {
			if !slices.Contains(d.away, k) {
				network.Cut(nd.Name(), d.nodes[i].Name())
				network.Cut(d.nodes[i].Name(), nd.Name())
			}
		}
	}
}

// awaitAlive waits until a node counts that many live nodes.
func (d *Trial) awaitAlive(nd *nodetest.Node, want int) {
	nodetest.Eventually(d.t, fmt.Sprintf("%s sees %d nodes", nd.Name(), want), func() error {
		if alive := slices.DeleteFunc(nd.Nodes(), func(s httpapi.NodeStatus) bool { return s.State != "alive" }); len(alive) != want {
			return fmt.Errorf("it sees %d", len(alive))
		}
		return nil
	})
}

func (d *Trial) reconnect() {
	if network := simnet.Of(d.t); network != nil {
		network.Heal()
	}
	for _, i := range d.away {
		if d.nodes[i].Node == nil {
			d.nodes[i].Restart()
		}
	}
}

func (d *Trial) destroyReceiver() {
	d.lost.Store(true)
	d.nodes[0].Kill()
	e2e.Must(d.t)(nil, errors.Join(os.RemoveAll(d.nodes[0].Data()), os.RemoveAll(d.folder)))
}

// checkSurvivors reads each file from both remaining nodes.
func (d *Trial) checkSurvivors(uploads []*trialUpload) {
	for _, nd := range d.nodes[1:] {
		c := e2e.As(d.ana, nd)
		c.Consistency = httpapi.Strong
		var library []httpapi.PlacedFile
		nodetest.Eventually(d.t, "the survivors have a leader", func() (err error) {
			library, err = c.Tree(d.t.Context(), "")
			return err
		})
		for _, u := range uploads {
			i := slices.IndexFunc(library, func(f httpapi.PlacedFile) bool { return f.Name == u.Name })
			if sum := blobs.RefOf(u.Data).String(); d.early { // it has another name if the served file could not be compared with it
				i = slices.IndexFunc(library, func(f httpapi.PlacedFile) bool { return f.SHA256 == sum && !f.External })
			}
			if i < 0 {
				d.t.Errorf("%v was confirmed, but %s does not list it: got %v, want at least 0", u, nd.Name(), i)
				continue
			}
			nodetest.Eventually(d.t, fmt.Sprintf("%s serves the confirmed %v", nd.Name(), u), func() error { return e2e.Download(c, library[i].ID, u.Data) })
		}
	}
}

// command runs a command on a computer that reaches only the receiving node.
func (d *Trial) command(ctx context.Context, dir string, args ...string) int {
	env := cli.NewEnv(ctx)
	env.Stdin, env.Stdout, env.Stderr, env.ConfigDir, env.Token = strings.NewReader(""), io.Discard, d.t.Output(), dir, d.ana.Token
	env.HTTP = &http.Client{Transport: e2e.RoundTrip(func(req *http.Request) (*http.Response, error) {
		if "http://"+req.URL.Host != d.ana.Base {
			return nil, &net.OpError{Op: "dial", Err: errors.New("no route to host")}
		}
		return d.ana.HTTP.Transport.RoundTrip(req)
	})}
	var commands struct {
		Put cli.PutCmd `cmd:""`
	}
	chosen, err := kong.Must(&commands, cli.Options()...).Parse(args)
	if err == nil {
		err = chosen.Run(env)
	}
	return cli.Report(env.Stderr, err)
}
