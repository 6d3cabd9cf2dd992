// Package mesh runs the nodes of a mesh as local processes, for tools that show what happens when a
// node is killed.
//
// All nodes get the same command line, with the addresses of all nodes and the size of the mesh.
// The addresses are on 127.0.0.1, or in separate networks that can be disconnected, and stay the
// same across restarts unless a node is moved. All data directories and logs are in one directory, which Close removes.
package mesh

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"malla/blobs/retry"
	"malla/node/ports"
	"malla/node/process"
	"malla/node/tools/faultinject"
)

// Config describes the mesh to start.
type Config struct {
	Program string                  // path of the malla binary
	Nodes   int                     // number of nodes; at least one
	Later   int                     // the last Later nodes join only when Restart or Replace starts them
	Zones   int                     // node i is in zone number i modulo Zones; 0: no zones
	Dir     string                  // created for data and logs; must not exist yet
	Flags   []string                // more flags for each `serve`
	Cores   float64                 // CPU limit for each node and its children; 0: no limit
	Speeds  []float64               // factor of Cores for each node; nil: 1
	Pinned  bool                    // node i runs only on core i; needs taskset
	Memory  int64                   // memory limit in bytes for each node and its children; 0: no limit
	Prepare func(data string) error // called with each data directory before the node's first start; nil: start with an empty one
	Apart   bool                    // run each node in its own network namespace, so that it can be disconnected
	Ailing  bool                    // the binary was built by package faultinject and supports [Mesh.Ail]
	Rate    float64                 // bytes per second that each node, and a client, can send and receive; needs Apart and tc; 0: no limit
	Path    string                  // folder in which the nodes look for programs first; empty: none
	Wired   bool                    // proxy the traffic between nodes, to cut, delay or drop it; needs Linux and root

	ConvertOnly int // places for more nodes, which only convert and which Len does not count; see [Mesh.Invite]
}

// A Mesh is a group of running nodes, indexed from zero. Its methods may be called concurrently,
// but not for the same node.
type Mesh struct {
	cfg      Config
	secret   string
	nodes    []*node
	network  *network // nil if the nodes share this process's network
	wires    *wires   // nil unless their traffic is proxied
	callers  callers
	reserved ports.Set
	seeds    sync.Mutex // guards the seed of every node, and the field below
	code     string     // for convert-only nodes
}

// node is one process, or the place of one that was killed.
type node struct {
	name, host, http, gossip, peer string
	seed                           string       // gossip address that the others know
	program                        string       // that it runs from its next start on
	throttle                       throttle     // nil: none
	room                           *room        // nil: all memory of this machine
	pid                            atomic.Int64 // of its newest process

	mu   sync.Mutex       // guards proc
	proc *process.Process // nil while killed
}

// Start creates the directory and starts all nodes. It returns when all are ready and the expected
// number of them vote, so that the mesh can tolerate failures. On error, it stops all nodes and
// keeps the directory with the logs for debugging.
func Start(ctx context.Context, cfg Config) (*Mesh, error) {
	if cfg.Nodes-cfg.Later < 1 {
		return nil, fmt.Errorf("a mesh of %d nodes", cfg.Nodes-cfg.Later)
	}
	if err := os.Mkdir(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("directory of the mesh: %w", err)
	}
	var key [32]byte
	rand.Read(key[:])
	m := &Mesh{cfg: cfg, secret: hex.EncodeToString(key[:])}
	if err := m.place(); err != nil {
		return nil, err
	}
	for i, n := range m.nodes[:m.first()] {
		if cfg.Prepare != nil {
			if err := cfg.Prepare(filepath.Join(cfg.Dir, n.name)); err != nil {
				return nil, fmt.Errorf("prepare %s: %w", n.name, errors.Join(err, m.Stop()))
			}
		}
		if err := m.Restart(i); err != nil {
			return nil, errors.Join(err, m.Stop())
		}
	}
	for i := range m.first() {
		if err := m.Ready(ctx, i); err != nil {
			return nil, errors.Join(fmt.Errorf("%w; its log: %s", err, m.LogFile(i)), m.Stop())
		}
	}
	if err := m.votes(ctx); err != nil {
		return nil, errors.Join(err, m.Stop())
	}
	return m, nil
}

// first is how many nodes make the mesh.
func (m *Mesh) first() int { return m.cfg.Nodes - m.cfg.Later }

// votes waits until as many nodes vote as should.
func (m *Mesh) votes(ctx context.Context) error {
	want := []int{0, 1, 2, 3, 3, 5}[min(m.first(), 5)]
	for {
		voters, err := m.Voters(ctx, 0)
		if err == nil && voters >= want {
			return nil
		}
		if !retry.Sleep(ctx, 100*time.Millisecond) {
			return fmt.Errorf("%d of %d nodes vote: %w", voters, want, errors.Join(ctx.Err(), err))
		}
	}
}

// Get sends one request to a node, without the retries of malla's own client. The caller closes the body.
func Get(ctx context.Context, url string) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	return http.DefaultClient.Do(req)
}

// Voters asks node i how many nodes vote.
func (m *Mesh) Voters(ctx context.Context, i int) (int, error) {
	res, err := Get(ctx, m.URL(i)+"/workers/stats")
	if err != nil {
		return 0, err
	}
	defer res.Body.Close()
	var stats struct {
		Strength struct {
			Voters int `json:"voters"`
		} `json:"strength"`
	}
	err = json.NewDecoder(res.Body).Decode(&stats)
	return stats.Strength.Voters, err
}

// place gives every node its addresses and its share.
func (m *Mesh) place() error {
	for i := range m.cfg.Nodes + m.cfg.ConvertOnly {
		n := &node{name: fmt.Sprintf("node%d", i+1), host: "127.0.0.1", program: m.cfg.Program}
		if i >= m.Len() {
			n.name = fmt.Sprint("laptop", i-m.Len()+1)
		}
		m.nodes = append(m.nodes, n)
		group := "malla-" + m.secret[:8] + "-" + n.name
		if m.cfg.Memory > 0 {
			var err error
			if n.room, err = newRoom(group, m.cfg.Memory); err != nil {
				return errors.Join(err, m.Stop())
			}
		}
		if m.cfg.Cores > 0 {
			// With the second version, the name is taken where memory is bounded, since a
			// process is in one cgroup only: then it is signals.
			cores := m.cfg.Cores
			if i < len(m.cfg.Speeds) {
				cores *= m.cfg.Speeds[i]
			}
			n.throttle = newThrottle(group, cores)
		}
	}
	if m.cfg.Apart {
		var err error
		if m.network, err = newNetwork(m.machines()); err != nil {
			return errors.Join(err, m.Stop())
		}
		if err := m.limitLines(); err != nil {
			return errors.Join(err, m.Stop())
		}
		for i, n := range m.nodes {
			n.host = m.network.host(i)
			n.http, n.gossip, n.peer = n.host+":8000", n.host+":7946", n.host+":7947"
			n.seed = n.gossip
		}
		return nil
	}
	addrs, err := m.reserved.Addrs(3 * len(m.nodes))
	if err != nil {
		return errors.Join(err, m.Stop())
	}
	for i, n := range m.nodes {
		n.http, n.gossip, n.peer = addrs[3*i], addrs[3*i+1], addrs[3*i+2]
		n.seed = n.gossip
	}
	if m.cfg.Wired {
		return m.wire()
	}
	return nil
}

// wire puts us between the nodes.
func (m *Mesh) wire() (err error) {
	var ports []nodePorts
	for _, n := range m.nodes {
		gossip, peer := netip.MustParseAddrPort(n.gossip).Port(), netip.MustParseAddrPort(n.peer).Port()
		n.gossip, n.peer = inner(gossip).String(), inner(peer).String()
		ports = append(ports, nodePorts{gossip, peer})
	}
	m.wires, err = newWires(ports, m.caller)
	return err
}

// Len returns the number of nodes, running or not.
func (m *Mesh) Len() int { return m.cfg.Nodes }

// URL returns the base URL of the node's API and web page, without a trailing slash.
func (m *Mesh) URL(i int) string { return "http://" + m.nodes[i].http }

// Name is the node's name in the mesh.
func (m *Mesh) Name(i int) string { return m.nodes[i].name }

// LogFile returns the path of the file with the node's output from all its runs.
func (m *Mesh) LogFile(i int) string {
	return filepath.Join(m.cfg.Dir, m.nodes[i].name+".log")
}

var setupLink = regexp.MustCompile(`#setup=([\w-]+)`)

// SetupToken returns the token for creating the first administrator, from a node's log.
func (m *Mesh) SetupToken(ctx context.Context) (string, error) {
	found, err := m.Said(ctx, setupLink)
	if err != nil {
		return "", err
	}
	return found[1], nil
}

// Said waits until any node's log matches what, and returns the match as FindStringSubmatch does.
func (m *Mesh) Said(ctx context.Context, what *regexp.Regexp) ([]string, error) {
	for {
		for i := range m.nodes {
			log, err := os.ReadFile(m.LogFile(i))
			if err != nil && !errors.Is(err, os.ErrNotExist) { // a node may start later
				return nil, err
			}
			if found := what.FindStringSubmatch(string(log)); found != nil {
				return found, nil
			}
		}
		if !retry.Sleep(ctx, 100*time.Millisecond) {
			return nil, fmt.Errorf("no log has %s: %w", what, ctx.Err())
		}
	}
}

// Running reports whether the node's process is running.
func (m *Mesh) Running(i int) bool {
	n := m.nodes[i]
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.proc != nil && !n.proc.Exited()
}

// Crashed returns an error if a node's process has exited without being told to.
func (m *Mesh) Crashed() error {
	for i, n := range m.nodes {
		if !n.mu.TryLock() { // it is being started or stopped
			continue
		}
		p := n.proc
		n.mu.Unlock()
		if p != nil && p.Exited() {
			return fmt.Errorf("%s has exited (%s); its log: %s", n.name, p.State(), m.LogFile(i))
		}
	}
	return nil
}

// Restart starts the node with its existing data. It does nothing if the node is running.
func (m *Mesh) Restart(i int) error {
	n := m.nodes[i]
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.proc != nil && !n.proc.Exited() {
		return nil
	}
	args := append([]string{
		"serve", "--name", n.name, "--data", filepath.Join(m.cfg.Dir, n.name),
		"--http", n.http, "--gossip", n.gossip, "--peer", n.peer, "--advertise", n.host,
	}, append(m.joining(i), m.cfg.Flags...)...)
	program := n.program
	if m.cfg.Pinned {
		program, args = "taskset", append([]string{"-c", fmt.Sprint(i), program}, args...)
	}
	if m.network != nil {
		program, args = m.network.command(i, program, args)
	}
	if n.room != nil {
		program, args = n.room.command(program, args)
	}
	p, err := process.Start(program, args, m.environment(i), m.LogFile(i))
	if err != nil {
		return fmt.Errorf("start %s: %w", n.name, err)
	}
	n.proc = p
	n.pid.Store(int64(p.PID()))
	if n.throttle == nil {
		return nil
	}
	if err := n.throttle.add(p.PID()); err != nil && !p.Exited() {
		return fmt.Errorf("limit %s: %w", n.name, err)
	}
	return nil
}

// joining are the flags by which the nodes find each other. One alone makes a
// mesh of its own only if it is told of no others.
func (m *Mesh) joining(i int) []string {
	m.seeds.Lock()
	defer m.seeds.Unlock()
	if i >= m.Len() {
		return []string{"--join", m.code}
	}
	if m.Len() == 1 {
		return nil
	}
	var all []string
	for _, n := range m.nodes[:m.Len()] {
		all = append(all, n.seed)
	}
	return []string{"--bootstrap-expect", fmt.Sprint(m.first()), "--join", strings.Join(all, ",")}
}

// environment is ours without what would change a node behind our back.
func (m *Mesh) environment(i int) []string {
	env := []string{"MALLA_ALLOW_SLEEP=true"}
	for _, e := range os.Environ() {
		if !strings.HasPrefix(e, "MALLA_") {
			env = append(env, e)
		}
	}
	if m.cfg.Path != "" {
		env = append(env, "PATH="+m.cfg.Path+string(os.PathListSeparator)+os.Getenv("PATH"))
	}
	if m.cfg.Ailing {
		env = append(env, faultinject.Variable+"="+m.ailment(i))
	}
	if i >= m.Len() {
		return env
	}
	if m.cfg.Zones > 0 {
		env = append(env, fmt.Sprint("MALLA_ZONE=home", 1+i%m.cfg.Zones))
	}
	return append(env, "MALLA_SECRET="+m.secret)
}

// Kill kills the node's process and waits for it to exit. It does nothing if the node is not
// running.
func (m *Mesh) Kill(i int) error {
	n := m.nodes[i]
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.proc == nil {
		return nil
	}
	n.proc.Kill()
	n.proc = nil
	return nil
}

// endPatience is how long a node may take to end on a machine that does much else.
const endPatience = 30 * time.Second

// End shuts the node down gracefully and waits for it to exit. It does nothing if the node is not
// running.
func (m *Mesh) End(i int) error {
	n := m.nodes[i]
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.proc == nil {
		return nil
	}
	err := n.proc.Terminate(endPatience)
	n.proc = nil
	return err
}

// Replace shuts the node down gracefully and restarts it with another binary and its existing data,
// like an upgrade.
func (m *Mesh) Replace(i int, program string) error {
	if err := m.End(i); err != nil {
		return err
	}
	m.nodes[i].program = program
	return m.Restart(i)
}

// Ready waits until the node has a leader and has caught up, its process exits, or ctx is done.
func (m *Mesh) Ready(ctx context.Context, i int) error {
	for tries := 1; ; tries++ {
		reason := m.ask(ctx, i)
		if reason == nil {
			return nil
		}
		if !m.Running(i) {
			return fmt.Errorf("%s ended while it started", m.Name(i))
		}
		if !retry.Sleep(ctx, retry.Backoff{First: 20 * time.Millisecond, Max: time.Second}.After(tries)) {
			return fmt.Errorf("%s is not ready: %w (last answer: %w)", m.Name(i), ctx.Err(), reason)
		}
	}
}

// ask asks the node once whether it is ready.
func (m *Mesh) ask(ctx context.Context, i int) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	res, err := Get(ctx, m.URL(i)+"/ready")
	if err != nil {
		return err
	}
	res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("GET /ready: %s", res.Status)
	}
	return nil
}

// Close shuts down all nodes, kills those that take longer than ten seconds, and removes the
// directory.
func (m *Mesh) Close() error {
	return errors.Join(m.Stop(), os.RemoveAll(m.cfg.Dir))
}

// Stop is like Close, but keeps the directory with the logs.
func (m *Mesh) Stop() error {
	var all sync.WaitGroup
	errs := make([]error, len(m.nodes))
	for i, n := range m.nodes {
		all.Go(func() {
			n.mu.Lock()
			defer n.mu.Unlock()
			errs[i] = n.end()
		})
	}
	all.Wait()
	if m.network != nil {
		errs = append(errs, m.network.close())
	}
	if m.wires != nil {
		errs = append(errs, m.wires.close())
	}
	return errors.Join(append(errs, m.reserved.Close())...)
}

// end asks the node to end, and gives its share back. n.mu is held.
func (n *node) end() error {
	var errs []error
	if n.throttle != nil {
		n.throttle.release()
	}
	if n.proc != nil {
		process.Resume(n.proc.PID()) // a paused one would not hear it
		if err := n.proc.Terminate(endPatience); err != nil {
			errs = append(errs, fmt.Errorf("stop %s: %w", n.name, err))
		}
		n.proc = nil
	}
	if n.throttle != nil {
		errs = append(errs, n.throttle.close())
	}
	if n.room != nil {
		errs = append(errs, n.room.close())
	}
	return errors.Join(errs...)
}
