// Package nodetest runs meshes of real nodes inside a test, with real sockets, disks, Raft and
// FFmpeg, and no mocks.
package nodetest

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/cluster"
	"malla/httpapi"
	"malla/node"
	"malla/node/ffmpeg"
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
	cfg node.Config
	t   testing.TB
	log *log
}

// New starts n nodes, each after the previous one is ready. It returns when all are ready and the
// expected number of them vote, so that a mesh of three can lose one. The changes are applied to
// each node's configuration before it starts.
func New(t testing.TB, n int, changes ...func(i int, cfg *node.Config)) *Mesh {
	t.Helper()
	m := &Mesh{t: t}
	for range n {
		m.Add(changes...)
	}
	m.WaitVotes()
	return m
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
	nd := &Node{cfg: cfg, t: m.t, log: newLog(m.t, cfg.Name)}
	m.nodes = append(m.nodes, nd)
	m.t.Cleanup(nd.close)
	nd.start()
	nd.WaitReady()
	return nd
}

// tools locates FFmpeg once for all nodes.
var tools = sync.OnceValues(func() (ffmpeg.Tools, error) { return ffmpeg.Locate(context.Background(), "", "") })

// Config returns the configuration for a test node: free loopback ports, short timeouts, and data
// in a temporary directory.
func Config(t testing.TB, name string) node.Config {
	t.Helper()
	cfg := node.Defaults()
	if found, err := tools(); err == nil {
		cfg.FFmpeg = &found
	}
	cfg.HTTP, cfg.Gossip, cfg.Peer, cfg.Advertise = "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1"
	cfg.DLNA = node.NoTelevisions // DLNA would announce the node on this machine's networks
	cfg.Data = filepath.Join(t.TempDir(), name)
	cfg.Name, cfg.Secret, cfg.Slots, cfg.Reserve = name, Secret, 2, 64<<20
	cfg.Timing.Network = cluster.LAN // a busy machine must not look distant
	cfg.Timing.Raft = 500 * time.Millisecond
	cfg.Timing.Probe = 500 * time.Millisecond
	cfg.Timing.DeadGrace = time.Second
	cfg.Timing.Vote, cfg.Timing.VoteStable = 100*time.Millisecond, 250*time.Millisecond
	cfg.Timing.RepairWait = 5 * time.Second
	cfg.Timing.Overlap = time.Second
	cfg.Timing.LooksRest = time.Hour // previews of every upload would keep the CPUs busy; see [Looks]
	return cfg
}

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
	cfg.Logger = slog.New(slog.NewTextHandler(nd.log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	n, err := node.New(cfg)
	if err != nil {
		nd.t.Fatalf("new node %s: %v", cfg.Name, err)
	}
	nd.Node = n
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
	nd.Node.Kill()
	nd.Node = nil
}

// Stop shuts the node down like SIGTERM.
func (nd *Node) Stop() {
	nd.t.Helper()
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
		nd.Node.Close()
	}
	nd.log.end()
}

// Data is the node's data directory.
func (nd *Node) Data() string { return nd.cfg.Data }

// Client returns an API client that is not signed in.
func (nd *Node) Client() *httpapi.Client { return &httpapi.Client{Base: nd.URL()} }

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

// patience is the timeout of Eventually. It allows for a machine that is busy with other tests, and
// is not a performance limit.
const patience = 2 * time.Minute

// Eventually waits until check returns nil. On timeout, it fails the test with the last error.
func Eventually(t testing.TB, what string, check func() error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	ticker := time.NewTicker(20 * time.Millisecond)
	defer ticker.Stop()
	for {
		err := check()
		if err == nil {
			return
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			t.Fatalf("not within %v: %s: %v", patience, what, err)
		}
	}
}

// log collects a node's log output, to print it if the test fails.
type log struct {
	t    testing.TB
	name string
	mu   sync.Mutex // guards the field below
	text bytes.Buffer
}

func newLog(t testing.TB, name string) *log { return &log{t: t, name: name} }

// Write implements [io.Writer].
func (l *log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

// Logged returns the log lines that contain all of texts, from all runs of the node.
func (nd *Node) Logged(texts ...string) []string {
	nd.log.mu.Lock()
	defer nd.log.mu.Unlock()
	var found []string
	for line := range strings.Lines(nd.log.text.String()) {
		if !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(line, text) }) {
			found = append(found, line)
		}
	}
	return found
}

// end prints the log if the test failed. It prints only the end of a long log.
func (l *log) end() {
	if !l.t.Failed() {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	const most = 20_000
	text := l.text.Bytes()
	if len(text) > most {
		text = text[len(text)-most:]
	}
	l.t.Logf("log of %s:\n%s", l.name, text)
}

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

// Get returns the response body for url. Any status other than 200 is an error.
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

// FreeAddr returns a loopback address with an unused port.
func FreeAddr(t testing.TB) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().String()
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
