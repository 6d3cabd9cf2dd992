package cluster

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/node/nodetest/logfile"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/ramdir"
	"malla/node/nodetest/simnet"
)

// fast are waits for tests. Simulated seconds cost CPU time, so they are shorter than the defaults.
var fast = Timing{
	Raft: 600 * time.Millisecond, Probe: 250 * time.Millisecond, Report: 200 * time.Millisecond,
	Meet: 200 * time.Millisecond, Join: 50 * time.Millisecond, Overlap: time.Second,
	Vote: 200 * time.Millisecond, Stable: 500 * time.Millisecond, Lost: 2 * time.Second,
}

// A node is a node of a test's mesh: its directory stays, the rest comes and
// goes with start and stop.
type node struct {
	t      testing.TB
	name   string
	dir    string
	secret transport.Secret
	change func(*Config) // of the configuration at the next start
	peer   func() string // returns the address of its link
	log    logfile.File
	guard  *poll.Node

	state  *state.State
	link   *transport.Link
	c      *Cluster
	served chan error
}

// A mesh is the nodes of one test. Inside [simnet.Run] they follow the clock of [synctest.Test], and
// can be cut apart. Elsewhere they use real sockets and real time.
type mesh struct {
	t      testing.TB
	secret transport.Secret
	nodes  []*node
	net    network
	timing Timing

	prepare func(*node) // before a node is started; nil: nothing
}

func newMesh(t testing.TB) *mesh {
	return &mesh{t: t, secret: transport.Generate(), net: network{simnet.Of(t)}, timing: fast}
}

// add makes a node without starting it.
func (m *mesh) add(name string) *node {
	n := &node{t: m.t, name: name, dir: ramdir.New(m.t), secret: m.secret, log: logfile.New(m.t, name), guard: poll.GuardNode(m.t, name)}
	n.change, n.peer = func(*Config) {}, func() string { return "127.0.0.1:0" }
	m.nodes = append(m.nodes, n)
	m.t.Cleanup(n.stop)
	return n
}

// up starts n nodes that join the first, and waits until they agree and vote.
func (m *mesh) up(n int) []*node {
	m.t.Helper()
	for i := range n {
		node := m.add(fmt.Sprintf("n%d", i))
		if i > 0 {
			node.join(m.nodes[0])
		}
		m.start(node)
		if i == 0 {
			node.ready()
		}
	}
	m.agree(m.nodes...)
	m.settled(m.nodes...)
	return m.nodes
}

func (n *node) join(others ...*node) {
	var addrs []string
	for _, o := range others {
		addrs = append(addrs, o.c.GossipAddr())
	}
	n.change = func(c *Config) { c.Join = addrs }
}

func (m *mesh) start(n *node) {
	m.t.Helper()
	if err := m.tryStart(n); err != nil {
		m.t.Fatalf("start %s: %v", n.name, err)
	}
}

func (m *mesh) tryStart(n *node) error {
	id, err := LoadOrCreateID(n.dir)
	if err != nil {
		return err
	}
	key, err := transport.LoadOrCreateKey(filepath.Join(n.dir, "node-key"))
	if err != nil {
		return err
	}
	secrets, _, err := transport.OpenKeyring(n.dir, n.secret)
	if err != nil {
		return err
	}
	log := n.log.Logger()
	link, err := transport.Listen(transport.Config{
		Secret: secrets.Current(), Accept: secrets.Accepted()[1:], NodeID: string(id), Key: key, Listen: n.peer(), Logger: log,
		Sockets: m.net.sockets(n.name),
	})
	if err != nil {
		return err
	}
	st := state.New()
	cfg := Config{
		ID: id, Name: n.name, Version: "test", Dir: filepath.Join(n.dir, "cluster"), Secrets: secrets,
		Gossip: "127.0.0.1:0", HTTP: "127.0.0.1:8000", Link: link, State: st,
		Work:   func() Work { return Work{Tasks: 1, Slots: len(n.name)} },
		Logger: log, Timing: m.timing,
		Sockets: m.net.sockets(gossipOf(n)),
		Reserve: 8 << 20, // keeps the log's ballast small
	}
	if m.net.Network != nil {
		cfg.FixedLoad = &Load{MemoryUsed: 1 << 30, MemoryTotal: 4 << 30}
	}
	n.change(&cfg)
	c, err := New(cfg)
	if err != nil {
		return errors.Join(err, link.Close())
	}
	n.guard.Started(c.Fatal())
	n.state, n.link, n.c, n.served = st, link, c, make(chan error, 1)
	go func() { n.served <- link.Serve(context.Background()) }()
	if m.prepare != nil {
		m.prepare(n)
	}
	if err := c.Start(); err != nil {
		n.stop()
		return err
	}
	return nil
}

// stop ends a node the ordinary way.
func (n *node) stop() { n.end(func() { n.c.Close() }) }

// kill ends a node as a crash would.
func (n *node) kill() { n.end(func() { n.c.Kill() }) }

func (n *node) end(how func()) {
	if n.c == nil {
		return
	}
	n.guard.Stopping()
	how()
	n.link.Close()
	if err := <-n.served; err != nil {
		n.t.Errorf("serve %s: %v", n.name, err)
	}
	n.c, n.link = nil, nil
}

// mayExit lets the node report fatal errors from now on. Otherwise they fail the test.
func (n *node) mayExit() { n.guard.Allow() }

func (n *node) id() state.NodeID { return n.c.cfg.ID }

func (n *node) ready() {
	n.t.Helper()
	poll.Until(n.t, n.name+" is ready", func() error { return n.c.Ready() })
}

// agree waits until the nodes are ready, see each other, and each one's record
// is in the state of all.
func (m *mesh) agree(nodes ...*node) {
	m.t.Helper()
	poll.Until(m.t, "all nodes agree", func() error {
		for _, n := range nodes {
			if err := n.c.Ready(); err != nil {
				return fmt.Errorf("%s: %w", n.name, err)
			}
			for _, other := range nodes {
				if p, _ := n.c.gossip.table.get(other.id()); p.state != Alive || !p.meta.joined {
					return fmt.Errorf("%s does not see %s in the mesh", n.name, other.name)
				}
				rec, ok := n.state.View().Node(other.id())
				if want := other.c.joiner.record(); !ok || rec.Peer != want.Peer || rec.Gossip != want.Gossip {
					return fmt.Errorf("%s has no right record of %s", n.name, other.name)
				}
			}
		}
		return nil
	})
}

// leader waits for the node that all these agree to be led by.
func (m *mesh) leader(nodes ...*node) *node {
	m.t.Helper()
	var found *node
	poll.Until(m.t, "one node leads", func() error {
		found = nil
		for _, n := range nodes {
			id, ok := n.c.Leader()
			if !ok {
				return fmt.Errorf("%s knows no leader", n.name)
			}
			for _, o := range nodes {
				if o.id() == id {
					if found != nil && found != o {
						return errors.New("they follow different leaders")
					}
					found = o
				}
			}
		}
		if found == nil || !found.c.IsLeader() {
			return errors.New("the leader is not one of them")
		}
		return nil
	})
	return found
}

// except returns the nodes but one.
func except(nodes []*node, one *node) []*node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool { return n == one })
}

// addUser proposes once through n, as any command would be.
func (n *node) addUser(name string) error {
	_, err := n.c.Propose(context.Background(), user(name))
	if err == nil && !n.has(name) {
		return fmt.Errorf("%s does not see what it proposed", n.name)
	}
	return err
}

// writes has a user added through n. It waits for an election, but fails on a refusal.
func (n *node) writes(name string) {
	n.t.Helper()
	tried := false
	poll.Until(n.t, n.name+" writes "+name, func() error {
		err := n.addUser(name)
		if errors.Is(err, state.ErrNoLeader) {
			tried = true
			return err
		}
		if err != nil && !(tried && errors.Is(err, state.ErrConflict)) { // an earlier try may have been agreed on
			n.t.Errorf("through %s: %v", n.name, err)
		}
		return nil
	})
}

func user(name string) state.AddUser {
	return state.AddUser{ID: state.UserID("id-" + name), Name: name, Password: "$argon2id$v=19$m=1,t=1,p=1$YWJj$ZGVm", At: time.Now().UTC()}
}

func (n *node) has(name string) bool {
	_, ok := n.state.View().UserByName(name)
	return ok
}

// A network carries the traffic of a test's nodes. Each node is two hosts: one for its link and one
// for its gossip. The zero value is the real network, which cannot be cut.
type network struct{ *simnet.Network }

func gossipOf(n *node) string { return n.name + "'s gossip" }

func (w network) sockets(host string) transport.Sockets {
	if w.Network == nil {
		return nil
	}
	return w.Host(host)
}

// split cuts all traffic between two groups of nodes.
func (w network) split(a, b []*node) {
	for _, x := range a {
		for _, y := range b {
			w.deafen(x, y)
			w.deafen(y, x)
		}
	}
}

// deafen cuts what one node sends to another: it can still ask, and be answered.
func (w network) deafen(from, to *node) {
	w.Cut(from.name, to.name)
	w.Cut(gossipOf(from), gossipOf(to))
}
