// Package nodetest runs meshes of real nodes inside a test, with real disks, Raft and FFmpeg, and no
// mocks.
//
// Inside [simnet.Run], the nodes use its network in memory and the clock of [synctest.Test]. Prefer
// that, because such a test does not depend on the machine's load. Elsewhere they use real sockets
// and real time, for browsers and other programs, and to interrupt FFmpeg, which takes no simulated
// time.
package nodetest

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/cluster"
	"malla/httpapi"
	"malla/httpapi/auth"
	"malla/node"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/logfile"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/ramdir"
	"malla/node/nodetest/simnet"
)

// Secret is the secret of every mesh in tests.
const Secret = "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f"

// Mesh is a group of nodes under test. It is closed when the test ends.
type Mesh struct {
	t     testing.TB
	nodes []*Node
}

// Node is a node under test. The embedded node is nil while it is killed or stopped.
type Node struct {
	*node.Node
	cfg   node.Config
	t     testing.TB
	log   logfile.File
	guard *poll.Node
}

// New starts n nodes, each after the previous one is ready. It returns when all are ready and the
// expected number of them vote, so that a mesh of three can lose one, and when all know each other's
// load, so that each can get tasks. The changes are applied to each node's configuration before it starts.
func New(t testing.TB, n int, changes ...func(i int, cfg *node.Config)) *Mesh {
	t.Helper()
	m := &Mesh{t: t}
	for range n {
		m.Add(changes...)
	}
	m.WaitVotes()
	m.waitLoads()
	return m
}

func (m *Mesh) waitLoads() {
	m.t.Helper()
	Eventually(m.t, "all nodes know each other's load", func() error {
		for _, nd := range m.nodes {
			known := slices.DeleteFunc(nd.Nodes(), func(s httpapi.NodeStatus) bool { return s.UpdatedAt.IsZero() })
			if len(known) < len(m.nodes) {
				return fmt.Errorf("%s knows that of %d nodes", nd.cfg.Name, len(known))
			}
		}
		return nil
	})
}

// WaitVotes waits for the expected number of voters: all nodes in a mesh of up to three, three in a
// mesh of four, and five in larger ones.
func (m *Mesh) WaitVotes() {
	m.t.Helper()
	want := []int{0, 1, 2, 3, 3, 5}[min(len(m.nodes), 5)]
	Eventually(m.t, fmt.Sprint(want, " nodes vote"), func() error {
		voters := 0
		for _, s := range m.nodes[0].Nodes() {
			if s.Role == string(cluster.Leader) || s.Role == string(cluster.Voter) {
				voters++
			}
		}
		if voters != want {
			return fmt.Errorf("%d do", voters)
		}
		return nil
	})
}

// Add starts one more node and waits until it is ready.
func (m *Mesh) Add(changes ...func(i int, cfg *node.Config)) *Node {
	m.t.Helper()
	i := len(m.nodes)
	cfg := Config(m.t, fmt.Sprint("node", i+1))
	for _, other := range m.nodes {
		if other.Node != nil {
			cfg.Join = append(cfg.Join, other.GossipAddr())
		}
	}
	for _, change := range changes {
		change(i, &cfg)
	}
	nd := &Node{cfg: cfg, t: m.t, log: logfile.New(m.t, cfg.Name), guard: poll.GuardNode(m.t, cfg.Name)}
	m.nodes = append(m.nodes, nd)
	m.t.Cleanup(nd.close)
	nd.start()
	nd.WaitReady()
	return nd
}

// Config returns the configuration for a test node: free loopback ports, short timeouts, cheap
// password hashes, and data in a temporary directory.
func Config(t testing.TB, name string) node.Config {
	t.Helper()
	cfg := node.Defaults()
	if found, err := ffmpegtest.Tools(); err == nil {
		cfg.FFmpeg = &found
	}
	cfg.HTTP, cfg.Gossip, cfg.Peer, cfg.Advertise = "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1"
	cfg.DLNA = node.NoTelevisions // DLNA would announce the node on this machine's networks
	cfg.Data = filepath.Join(ramdir.New(t), name)
	cfg.Name, cfg.Secret, cfg.Slots, cfg.Reserve = name, Secret, 2, 64<<20
	cfg.Passwords = auth.Cost{Memory: 64, Passes: 1, Lanes: 1}
	cfg.Timing.Network = cluster.LAN // a busy machine must not look distant
	cfg.Timing.Raft = 500 * time.Millisecond
	cfg.Timing.Probe = 500 * time.Millisecond
	cfg.Timing.DeadGrace = time.Second
	cfg.Timing.Vote, cfg.Timing.VoteStable = 100*time.Millisecond, 250*time.Millisecond
	cfg.Timing.RepairWait = 5 * time.Second
	cfg.Timing.Overlap = time.Second
	cfg.Timing.LooksRest = time.Hour // previews of every upload would keep the CPUs busy; see [Looks]
	if network := simnet.Of(t); network != nil {
		cfg.Sockets, cfg.Watch = network.Host(name), newPollingWatcher
		cfg.FixedLoad = &cluster.Load{MemoryUsed: 1 << 30, MemoryTotal: 8 << 30}
	} else if Raced() { // nodes are several times slower, and would lose a leader that is only busy
		cfg.Timing.Raft, cfg.Timing.Probe = 2*time.Second, time.Second
	}
	return cfg
}

// Raced reports whether the tests were built with the race detector.
var Raced = sync.OnceValue(func() bool {
	build, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
})

// Looks makes a node generate previews immediately after an upload.
func Looks(_ int, cfg *node.Config) { cfg.Timing.LooksRest = 0 }

// Len returns the number of nodes, including dead ones.
func (m *Mesh) Len() int { return len(m.nodes) }

// Node returns the node with index i.
func (m *Mesh) Node(i int) *Node { return m.nodes[i] }

// Others returns all nodes except the one with index i.
func (m *Mesh) Others(i int) []*Node {
	var all []*Node
	for k, nd := range m.nodes {
		if k != i {
			all = append(all, nd)
		}
	}
	return all
}

// Leader waits for a leader and returns its index.
func (m *Mesh) Leader() int {
	m.t.Helper()
	leader := -1
	Eventually(m.t, "a node leads", func() error {
		for i, nd := range m.nodes {
			if nd.Node != nil && nd.Leads() {
				leader = i
				return nil
			}
		}
		return fmt.Errorf("none of %d", len(m.nodes))
	})
	return leader
}

func (nd *Node) start() {
	nd.t.Helper()
	cfg := nd.cfg
	cfg.Logger = nd.log.Logger()
	if own := nd.cfg.Logger; own != nil {
		cfg.Logger = slog.New(slog.NewMultiHandler(cfg.Logger.Handler(), own.Handler()))
	}
	n, err := node.New(cfg)
	if err != nil {
		nd.t.Fatalf("new node %s: %v", cfg.Name, err)
	}
	nd.Node = n
	nd.guard.Started(n.Failed())
	if err := n.Start(); err != nil {
		nd.t.Fatalf("start node %s: %v", cfg.Name, err)
	}
}

// WaitReady waits until the node has a leader and has caught up.
func (nd *Node) WaitReady() {
	nd.t.Helper()
	Eventually(nd.t, nd.cfg.Name+" is ready", nd.Ready)
}

// Kill stops the node like kill -9, without notifying the others.
func (nd *Node) Kill() {
	nd.t.Helper()
	nd.guard.Stopping()
	nd.Node.Kill()
	nd.Node = nil
}

// Stop shuts the node down like SIGTERM.
func (nd *Node) Stop() {
	nd.t.Helper()
	nd.guard.Stopping()
	if err := nd.Node.Close(); err != nil {
		nd.t.Errorf("close %s: %v", nd.cfg.Name, err)
	}
	nd.Node = nil
}

// Change edits the configuration for the node's next start.
func (nd *Node) Change(change func(cfg *node.Config)) { change(&nd.cfg) }

// Restart starts a killed or stopped node with its existing data, on new ports, and waits until it
// is ready.
func (nd *Node) Restart() {
	nd.t.Helper()
	nd.start()
	nd.WaitReady()
}

// RestartOffline is like Restart for a node that cannot become ready. It does not wait.
func (nd *Node) RestartOffline() {
	nd.t.Helper()
	nd.start()
}

func (nd *Node) close() {
	if nd.Node != nil {
		nd.guard.Stopping()
		nd.Node.Close()
	}
}

// MayExit lets the node report a fatal error from now on, which otherwise fails the test.
func (nd *Node) MayExit() { nd.guard.Allow() }

// Data is the node's data directory.
func (nd *Node) Data() string { return nd.cfg.Data }

// Client returns an API client that is not signed in.
func (nd *Node) Client() *httpapi.Client {
	c := &httpapi.Client{Base: nd.URL()}
	if simnet.Of(nd.t) != nil {
		c.HTTP = simnet.Client(nd.t)
	}
	return c
}

// User returns a client that is signed in as the named user. It creates the user if necessary.
func (nd *Node) User(name string) *httpapi.Client {
	nd.t.Helper()
	const password = "correct horse"
	c := nd.Client()
	if _, err := c.Signup(nd.t.Context(), name, password); err == nil {
		return c
	}
	if _, err := c.Login(nd.t.Context(), name, password); err != nil {
		nd.t.Fatalf("sign in as %s at %s: %v", name, nd.cfg.Name, err)
	}
	return c
}

// Admin returns a client that is signed in as root, the mesh's first administrator. It creates the
// account if necessary.
func (nd *Node) Admin() *httpapi.Client {
	nd.t.Helper()
	if url, wanted := nd.SetupURL(); wanted {
		c := nd.Client()
		_, token, _ := strings.Cut(url, "#setup=")
		if _, err := c.Setup(nd.t.Context(), token, "root", "correct horse"); err != nil {
			nd.t.Fatalf("make an administrator at %s: %v", nd.cfg.Name, err)
		}
		return c
	}
	return nd.User("root")
}

// Set changes the mesh's settings, retrying until the mesh accepts the change.
func (nd *Node) Set(admin *httpapi.Client, change map[string]any) {
	nd.t.Helper()
	Eventually(nd.t, fmt.Sprint("the mesh takes ", change), func() error {
		_, err := admin.ChangeSettings(nd.t.Context(), change)
		return err
	})
}

// Eventually waits until check returns nil; see [poll.Until].
func Eventually(t testing.TB, what string, check func() error) {
	t.Helper()
	poll.Until(t, what, check)
}

// Logged returns the log lines that contain all of texts, from all runs of the node.
func (nd *Node) Logged(texts ...string) []string { return nd.log.Lines(texts...) }

// Read reads all of r and closes it.
func Read(t testing.TB, r io.ReadCloser) []byte {
	t.Helper()
	defer r.Close()
	data, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// Get returns the response body for url, over a real socket. Any status other than 200 is an error.
func Get(ctx context.Context, url string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err == nil && res.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %.300s", res.Status, body)
	}
	return body, err
}

// File writes data to a temporary file and returns its path.
func File(t testing.TB, name string, data []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
