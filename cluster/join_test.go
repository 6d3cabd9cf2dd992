package cluster

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// TestNodesStartedTogetherMakeOneMesh starts nodes with one and the same
// command line, as compose and Kubernetes do.
func TestNodesStartedTogetherMakeOneMesh(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for round := range 3 {
		t.Run(fmt.Sprint(round), func(t *testing.T) {
			t.Parallel()
			simnet.Run(t, func(t *testing.T) {
				m := newMesh(t)
				seed := m.add("n0") // its address must be known to be given to all
				expect := func(c *Config) { c.BootstrapExpect = 3 }
				seed.change = expect
				m.start(seed)
				addr := seed.c.GossipAddr()
				for i := 1; i < 3; i++ {
					n := m.add(fmt.Sprint("n", i))
					n.change = func(c *Config) { expect(c); c.Join = []string{addr} }
				}
				started := make(chan error, 2)
				for _, n := range m.nodes[1:] {
					go func() { started <- m.tryStart(n) }()
				}
				for range 2 {
					if err := <-started; err != nil {
						t.Fatal(err)
					}
				}
				m.agree(m.nodes...)
				for _, n := range m.nodes {
					if roles := n.c.raft.roles(); len(roles) != 3 {
						t.Errorf("%s knows the configuration %v, want length 3", n.name, roles)
					}
				}
				late := m.add("late") // with the same command line
				late.change = func(c *Config) { expect(c); c.Join = []string{addr} }
				m.start(late)
				m.agree(m.nodes...)
			})
		})
	}
}

func TestTooFewNodesMakeNoMesh(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		a, b := m.add("a"), m.add("b")
		a.change = func(c *Config) { c.BootstrapExpect = 3 }
		m.start(a)
		b.change = func(c *Config) { c.BootstrapExpect = 3; c.Join = []string{a.c.GossipAddr()} }
		m.start(b)
		poll.Until(t, "the two see each other", func() error {
			if a.c.gossip.table.count() < 2 || b.c.gossip.table.count() < 2 {
				return errors.New("not yet")
			}
			return nil
		})
		never(t, time.Second, "a mesh of two of three", func() bool { return a.c.isMeshMember() || b.c.isMeshMember() })
		if err := a.c.Ready(); err == nil || !strings.Contains(err.Error(), "not joined") {
			t.Errorf("ready says %v, want an error and \"not joined\" in it", err)
		}
	})
}

// TestJoinPromiseIsGivenOnce: a node that promised itself to one maker of a mesh
// is not to be had for another.
func TestJoinPromiseIsGivenOnce(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		var f bootstrapPromise
		if first, again := f.promise("a"), f.promise("a"); !first || !again {
			t.Error("refused the same node")
		}
		if f.promise("b") {
			t.Error("promised to two")
		}
		f.until = time.Now().Add(-time.Second)
		if !f.promise("b") {
			t.Error("an old promise still holds")
		}
		m := newMesh(t)
		nodes := m.up(2)
		if _, err := nodes[0].c.call(t.Context(), nodes[1].id(), pathPromise, nil); !errors.Is(err, state.ErrConflict) {
			t.Errorf("a node of a mesh promised to make another: %v", err)
		}
	})
}

func TestJoinAfterTheWholeMeshMoved(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		nodes[1].writes("ana")
		for _, n := range nodes {
			n.stop()
		}
		for i, n := range nodes { // every port is another one now
			n.change = func(*Config) {}
			if i > 0 {
				n.join(nodes[0])
			}
			m.start(n)
		}
		m.agree(nodes...)
		for _, n := range nodes {
			if !n.has("ana") || len(n.state.View().Nodes()) != 3 {
				t.Errorf("%s came back with another state", n.name)
			}
		}
		nodes[2].writes("ben")
	})
}

// TestKnownPeersAreEnough: a node that comes back needs no seed.
func TestKnownPeersAreEnough(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		back := nodes[2]
		back.kill()
		back.change = func(*Config) {}
		m.start(back)
		m.agree(nodes...)
		for _, n := range nodes {
			if got := len(n.state.View().Nodes()); got != 3 {
				t.Errorf("%s has %d nodes in its state, want 3", n.name, got)
			}
		}
	})
}

func TestJoinCreatesNoSecondMeshByAccident(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(2)
		for _, n := range nodes {
			n.stop()
		}
		n := nodes[1]

		n.change = func(*Config) {} // as if it were started for the first time, alone
		m.start(n)
		never(t, time.Second, "one of two leads", func() bool { return n.c.IsLeader() })
		n.stop()

		log := filepath.Join(n.dir, "cluster", "raft")
		if err := os.RemoveAll(log); err != nil {
			t.Fatal(err)
		}
		if err := m.tryStart(n); err == nil || !strings.Contains(err.Error(), log) || !strings.Contains(err.Error(), "--rejoin") {
			t.Errorf("a node whose log is gone: %v, want an error and %q in it and \"--rejoin\" in it", err, log)
		}

		if err := writeJoinStatus(filepath.Join(n.dir, "cluster"), joining); err != nil {
			t.Fatal(err)
		}
		if err := os.RemoveAll(log); err != nil {
			t.Fatal(err)
		}
		m.start(n)
		never(t, time.Second, "a node that was joining makes a mesh", func() bool { return n.c.isMeshMember() })
	})
}

func TestAnotherSecretIsKeptOut(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(1)
		arrive := func(name string, secret transport.Secret) *node {
			n := m.add(name)
			n.secret = secret
			n.join(nodes[0])
			m.start(n)
			// The label is sent in the clear. With a label of its own, a stranger's key would never be checked.
			if err := n.c.gossip.restart(func() { n.c.gossip.label = nodes[0].c.gossip.label }); err != nil {
				t.Fatal(err)
			}
			return n
		}
		stranger := arrive("stranger", transport.Generate())
		never(t, time.Second, "a stranger gets in", func() bool {
			return stranger.c.isMeshMember() || len(nodes[0].c.Members()) > 1 || len(stranger.c.Members()) > 1
		})
		friend := arrive("friend", m.secret)
		<-time.After(time.Second) // simulated
		if got := len(nodes[0].c.Members()); got != 2 || !friend.c.isMeshMember() {
			t.Errorf("with the secret: got %d members and joined %t, want 2 and true", got, friend.c.isMeshMember())
		}
		nodes[0].writes("ana")
	})
}

func TestJoinWithATakenName(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(2)
		twin := m.add(nodes[1].name)
		twin.mayExit()
		twin.join(nodes[1])
		m.start(twin)
		select {
		case err := <-twin.c.Fatal():
			if !errors.Is(err, state.ErrConflict) || !strings.Contains(err.Error(), "--name") {
				t.Errorf("refused with %v", err)
			}
		case <-time.After(20 * time.Second):
			t.Fatal("a second node of the same name was not refused")
		}
		if got := len(nodes[0].c.raft.roles()); got != 2 {
			t.Errorf("it is in the configuration all the same: %d, want 2", got)
		}
	})
}

func TestDataDirectoryRefusesASecondNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		first := m.up(1)[0]
		second := m.add("n1")
		second.dir = first.dir
		err := m.tryStart(second)
		if err == nil || !strings.Contains(err.Error(), "another node is running") {
			t.Errorf("started with the data of a running node: %v, want an error and \"another node is running\" in it", err)
		}
	})
}

// TestJoinRefusesANodeWithAMeshOfItsOwn: who forgot --join once must not end up with
// two meshes under one secret.
func TestJoinRefusesANodeWithAMeshOfItsOwn(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(2)
		stray := m.add("stray")
		stray.mayExit()
		m.start(stray)
		stray.ready()
		stray.stop()
		stray.join(nodes[0])
		m.start(stray)
		select {
		case err := <-stray.c.Fatal():
			if !strings.Contains(err.Error(), "has its own mesh") || !strings.Contains(err.Error(), "empty data directory") {
				t.Errorf("refused with %v, want \"has its own mesh\" and \"empty data directory\" in it", err)
			}
		case <-time.After(20 * time.Second):
			t.Fatal("it was not refused")
		}
	})
}

func TestJoinChoosesVoters(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		for nodes, want := range []string{"", "1+0", "2+0", "3+0", "3+1", "5+0", "5+1"} {
			if nodes == 0 {
				continue
			}
			n := m.add(fmt.Sprint("n", nodes))
			if nodes > 1 {
				n.join(m.nodes[0])
			}
			m.start(n)
			n.ready()
			poll.Until(t, fmt.Sprintf("%d nodes vote as %s", nodes, want), func() error {
				roles := m.nodes[0].c.Roles()
				voters := 0
				for _, role := range roles {
					if role != Nonvoter {
						voters++
					}
				}
				if got := fmt.Sprintf("%d+%d", voters, len(roles)-voters); got != want {
					return fmt.Errorf("as %s", got)
				}
				return nil
			})
		}
		for _, n := range m.nodes {
			n.writes("by-" + n.name)
		}
	})
}

// TestJoiningAfterASnapshot: the log that a new node would need is gone.
func TestJoiningAfterASnapshot(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		few := func(c *Config) { c.Limits.Trailing = 1 }
		first := m.add("n0")
		first.change = few
		m.start(first)
		first.ready()
		for i := range 20 {
			first.writes(fmt.Sprint("user", i))
		}
		if err := first.c.raft.raft().Snapshot().Error(); err != nil {
			t.Fatal(err)
		}
		if index, err := first.c.raft.log.FirstIndex(); err != nil || index < 20 {
			t.Fatalf("the log still begins at %d: %v, want index at least 20", index, err)
		}
		first.writes("after")
		second := m.add("n1")
		second.join(first)
		m.start(second)
		m.agree(first, second)
		if !second.has("user0") || !second.has("after") {
			t.Error("the new node lacks users")
		}
		second.kill()
		second.change = few
		m.start(second)
		m.agree(first, second)
		if !second.has("user0") || !second.has("after") {
			t.Error("after a restart the new node lacks users")
		}
	})
}

func TestRemovingANode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		leader := m.leader(nodes...)
		var gone, rest *node
		for _, n := range nodes {
			switch {
			case n == leader:
			case gone == nil:
				gone = n
			default:
				rest = n
			}
		}
		id := gone.id()
		gone.kill()
		if err := rest.c.Remove(t.Context(), id); err != nil {
			t.Fatal(err)
		}
		if _, there := rest.state.View().Node(id); there {
			t.Error("the state still has the node")
		}
		if roles := leader.c.raft.roles(); len(roles) != 2 {
			t.Errorf("the configuration is %v, want length 2", roles)
		}
		if err := rest.c.Remove(t.Context(), id); !errors.Is(err, state.ErrNotFound) {
			t.Errorf("removed twice: %v", err)
		}
		// The leader of two: it gives up its vote first, since it cannot remove itself.
		id = leader.id()
		leader.mayExit()
		if err := rest.c.Remove(t.Context(), id); err != nil {
			t.Fatal(err)
		}
		if roles := rest.c.raft.roles(); len(roles) != 1 || roles[rest.id()] != Voter {
			t.Errorf("without the leader the configuration is %v, want the other node alone, as %q", roles, Voter)
		}
		rest.writes("after")
	})
}

// never watches for a while that something does not come about.
func never(t *testing.T, patience time.Duration, what string, happened func() bool) {
	t.Helper()
	end := time.After(patience)
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		if happened() {
			t.Fatal(what)
		}
		select {
		case <-tick.C:
		case <-end:
			return
		}
	}
}
