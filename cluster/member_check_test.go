package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// refused waits until the node says why it cannot go on.
func (n *node) refused(words ...string) {
	n.t.Helper()
	select {
	case err := <-n.c.Fatal():
		for _, w := range words {
			if !strings.Contains(err.Error(), w) {
				n.t.Errorf("%s is refused with %q, want %q", n.name, err, w)
			}
		}
	case <-time.After(time.Minute):
		n.t.Fatalf("%s was not refused", n.name)
	}
}

// split returns the leader and the others.
func (m *mesh) split(nodes []*node) (leader *node, rest []*node) {
	m.t.Helper()
	leader = m.leader(nodes...)
	for _, n := range nodes {
		if n != leader {
			rest = append(rest, n)
		}
	}
	return leader, rest
}

func (n *node) term() string { return n.c.raft.raft().Stats()["term"] }

// TestRemovedNodeComesBack with the log in which it is still a member.
func TestRemovedNodeComesBack(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		m.timing.Raft = 2 * time.Second
		leader, rest := m.split(m.up(3))
		gone, id := rest[0], rest[0].id()
		gone.mayExit()
		gone.kill()
		poll.Until(t, "it is forgotten", func() error { return rest[1].c.Remove(t.Context(), id) })
		term := leader.term()
		m.timing.Raft = fast.Raft // it loses patience long before the others
		m.start(gone)
		gone.refused("does not know this node", "empty data directory")
		if !leader.c.IsLeader() || leader.term() != term {
			t.Errorf("it disturbed the mesh: term %s became %s", term, leader.term())
		}
		if len(leader.c.raft.roles()) != 2 || len(leader.state.View().Nodes()) != 2 {
			t.Errorf("the mesh is %v", leader.c.raft.roles())
		}
		rest[1].writes("ana")
	})
}

// TestRemovedNodeIsRestarted by its supervisor: it ran when it was
// forgotten, and its log says so. Also where it had no time to write down that it
// was removed it must not become a member again.
func TestRemovedNodeIsRestarted(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		leader, rest := m.split(m.up(3))
		gone := rest[0]
		gone.mayExit()
		poll.Until(t, "it is forgotten", func() error { return rest[1].c.Remove(t.Context(), gone.id()) })
		if err := <-gone.c.Fatal(); !errors.Is(err, ErrRemoved) {
			t.Errorf("it ends with %v, want %v", err, ErrRemoved)
		}
		gone.join(leader)
		for _, what := range []string{"started again", "without the mark"} {
			gone.kill()
			err := m.tryStart(gone)
			if err == nil {
				err = <-gone.c.Fatal()
			}
			if !errors.Is(err, ErrRemoved) {
				t.Errorf("%s it ends with %v, want %v", what, err, ErrRemoved)
			}
			if err := writeJoinStatus(filepath.Join(gone.dir, "cluster"), joined); err != nil {
				t.Fatal(err)
			}
		}
		if n := len(leader.state.View().Nodes()); n != 2 || len(leader.c.raft.roles()) != 2 {
			t.Errorf("the mesh has %d nodes and is %v, want 2 nodes with 2 roles", n, leader.c.raft.roles())
		}
	})
}

func TestRemovalOfTheLeader(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		leader, rest := m.split(m.up(3))
		leader.mayExit()
		poll.Until(t, "it is removed", func() error { return rest[0].c.Remove(t.Context(), leader.id()) })
		leader.refused("does not know this node")
		for _, n := range rest {
			n.writes("by-" + n.name)
			if len(n.c.raft.roles()) != 2 || len(n.state.View().Nodes()) != 2 {
				t.Errorf("%s knows %v", n.name, n.c.raft.roles())
			}
		}
	})
}

func TestLeaveIsPermanent(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(2)
		leader, rest := m.split(nodes)
		leader.mayExit()
		poll.Until(t, "it leaves", func() error { return leader.c.Leave(t.Context()) })
		leader.stop()
		if err := m.tryStart(leader); err == nil || !strings.Contains(err.Error(), "left its mesh") || !strings.Contains(err.Error(), "empty data directory") {
			t.Errorf("it came back: %v, want an error and \"left its mesh\" in it and \"empty data directory\" in it", err)
		}
		rest[0].writes("ana")
		if err := rest[0].c.Leave(t.Context()); !errors.Is(err, state.ErrConflict) {
			t.Errorf("the last node left: %v", err)
		}
		rest[0].ready()
	})
}

// TestRemovalRefusesIndispensableNodes: three vote, one is dead. Without another one nothing
// could be agreed on any more, not even that.
func TestRemovalRefusesIndispensableNodes(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		leader, rest := m.split(m.up(3))
		rest[1].mayExit()
		dead := rest[0].id()
		poll.Until(t, "three nodes vote", func() error {
			if n := leader.c.Strength().Voters; n != 3 {
				return fmt.Errorf("%d vote", n)
			}
			return nil
		})
		rest[0].kill()
		// The gossip may not have noticed yet.
		poll.Until(t, "that nobody else can be spared is said", func() error {
			switch err := leader.c.Remove(t.Context(), rest[1].id()); {
			case err == nil:
				t.Fatalf("%s was removed", rest[1].name)
			case !errors.Is(err, state.ErrConflict):
				return err
			}
			return nil
		})
		poll.Until(t, "the dead one is known to be", func() error {
			if s := leader.c.Strength(); s.Alive != 2 {
				return fmt.Errorf("%+v", s)
			}
			return nil
		})
		for _, n := range []*node{leader, rest[1]} {
			if err := leader.c.Remove(t.Context(), n.id()); !errors.Is(err, state.ErrConflict) || !strings.Contains(err.Error(), "1 of 2") {
				t.Errorf("%s was removed: %v", n.name, err)
			}
		}
		if err := leader.c.Remove(t.Context(), dead); err != nil {
			t.Error(err)
		}
		if err := leader.c.Remove(t.Context(), rest[1].id()); err != nil {
			t.Error(err)
		}
	})
}

// TestMemberOfAnotherMesh: it is started with the addresses of this one. It says so, and
// waits for its own.
func TestMemberOfAnotherMesh(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ours, theirs := newMesh(t), newMesh(t)
		theirs.secret = ours.secret
		leader := ours.up(1)[0]
		theirs.up(2)
		for _, n := range theirs.nodes {
			n.stop()
		}
		stray := theirs.nodes[1]
		stray.join(leader)
		theirs.start(stray)
		stray.told("belongs to another mesh", "node "+leader.name, "empty data directory")
		poll.Until(t, "its log says so, too", func() error {
			if !stray.logged("belongs to another mesh") {
				return errors.New("it does not")
			}
			return nil
		})
		leader.writes("ana")
		if n := len(leader.state.View().Nodes()); n != 1 {
			t.Errorf("the mesh has %d nodes, want 1", n)
		}
		theirs.nodes[0].join(stray)
		theirs.start(theirs.nodes[0])
		theirs.agree(theirs.nodes...)
		stray.writes("ben")
	})
}

// stray starts a node with an empty data directory and without anybody to join: it is
// a mesh by itself, knows nobody, and is all that n sees.
func (m *mesh) stray(n *node) *node {
	m.t.Helper()
	s := m.add("stray")
	s.mayExit()
	m.start(s)
	s.ready()
	if n.c == nil {
		n.join(s)
		m.start(n)
	} else if _, err := s.c.gossip.list().Join([]string{n.c.GossipAddr()}); err != nil {
		m.t.Fatal(err)
	}
	n.told("node stray, which it does not know")
	return s
}

// TestStrayMeshRemovesNoNode that has lost its leader.
func TestStrayMeshRemovesNoNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		leader, rest := m.split(m.up(3))
		leader.kill()
		rest[0].kill()
		m.stray(rest[1])
		m.start(leader)
		m.agree(leader, rest[1])
		rest[1].writes("ana")
		select {
		case err := <-rest[1].c.Fatal():
			t.Errorf("it ends: %v", err)
		default:
		}
	})
}

// TestStrayMeshAdmitsNoNode that was removed from another one, and had no time to
// write that down.
func TestStrayMeshAdmitsNoNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		leader, rest := m.split(m.up(3))
		gone := rest[0]
		gone.mayExit()
		poll.Until(t, "it is forgotten", func() error { return leader.c.Remove(t.Context(), gone.id()) })
		gone.refused("does not know this node")
		for _, n := range m.nodes {
			n.kill()
		}
		if err := writeJoinStatus(filepath.Join(gone.dir, "cluster"), joined); err != nil {
			t.Fatal(err)
		}
		if s := m.stray(gone); len(s.c.raft.roles()) != 1 {
			t.Errorf("it is let in: %v, want 1 member", s.c.raft.roles())
		}
	})
}

// logged reports whether the node's log has the words, from any of its runs.
func (n *node) logged(words string) bool { return len(n.infos(words)) > 0 }

// TestMemberCheckWithTwoMeshesUnderOneSecret see each other, which somebody should know.
func TestMemberCheckWithTwoMeshesUnderOneSecret(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ours, theirs := newMesh(t), newMesh(t)
		theirs.secret = ours.secret
		n := ours.add("ours")
		n.mayExit()
		ours.start(n)
		n.ready()
		other := theirs.up(1)[0]
		other.mayExit()
		if _, err := n.c.gossip.list().Join([]string{other.c.GossipAddr()}); err != nil {
			t.Fatal(err)
		}
		poll.Until(t, "it warns of the stranger", func() error {
			if !n.logged("belongs to another mesh") || !n.logged("stranger="+other.name) {
				return errors.New("it says nothing")
			}
			return nil
		})
	})
}

// TestMemberWithACopiedDataDirectory: it runs under one id in two places. The copy ends, and
// what it said of itself does no harm.
func TestMemberWithACopiedDataDirectory(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		leader, rest := m.split(m.up(3))
		first := rest[0]
		dir := t.TempDir()
		copied := m.add("copy")
		copied.mayExit()
		first.stop() // the files are copied while nobody writes, as it happens to images of machines
		if err := os.CopyFS(filepath.Join(dir, "d"), os.DirFS(first.dir)); err != nil {
			t.Fatal(err)
		}
		copied.dir = filepath.Join(dir, "d")
		if err := os.Chmod(filepath.Join(copied.dir, "node-key"), 0o600); err != nil {
			t.Fatal(err)
		}
		m.start(first)
		m.agree(m.nodes[:3]...)
		copied.join(leader)
		rename := copied.change
		copied.change = func(c *Config) { rename(c); c.Name = first.name }
		m.start(copied)
		copied.refused("another process runs with this node's id", first.c.GossipAddr(), "empty data directory")
		copied.stop()
		poll.Until(t, "the first one tells of it", func() error {
			if !first.logged("another process was started with this node's id") {
				return errors.New("it says nothing")
			}
			return nil
		})
		m.agree(m.nodes[:3]...)
		poll.Until(t, "its reports count", func() error {
			for _, p := range leader.c.Members() {
				if p.ID == first.id() && (p.State != Alive || p.Gossip != first.c.GossipAddr() || p.Load.Tasks != 1) {
					return fmt.Errorf("it is %+v", p)
				}
			}
			return nil
		})
		first.writes("ana")
		select {
		case err := <-first.c.Fatal():
			t.Errorf("the first one ended, too: %v", err)
		default:
		}
	})
}

func TestMemberWithAWrongClock(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(2)
		leader, rest := m.split(nodes)
		{ // it is not let in
			for _, off := range []time.Duration{time.Hour, -time.Hour} {
				n := rest[0].c.joiner.record()
				n.Name, n.At = "late", n.At.Add(off)
				body, err := json.Marshal(n)
				if err != nil {
					t.Fatal(err)
				}
				_, err = rest[0].c.call(t.Context(), leader.id(), pathJoin, body)
				if !errors.Is(err, state.ErrConflict) || !strings.Contains(err.Error(), "clock of node late") || !strings.Contains(err.Error(), "NTP") {
					t.Errorf("%v off: %v", off, err)
				}
			}
		}
		{ // everybody sees it
			// As if the other one led with its clock an hour off.
			stop := make(chan struct{})
			var wg sync.WaitGroup
			wg.Go(func() {
				for {
					req, _ := http.NewRequest(http.MethodGet, pathStanding+"?clock="+strconv.FormatInt(time.Now().Add(time.Hour).UnixNano(), 10), nil)
					if resp, err := rest[0].c.cfg.Link.Do(context.Background(), string(leader.id()), req); err == nil {
						resp.Body.Close()
					}
					select {
					case <-stop:
						return
					case <-time.After(10 * time.Millisecond):
					}
				}
			})
			defer wg.Wait()
			defer close(stop)
			poll.Until(t, "the others see it", func() error {
				for _, p := range rest[0].c.Members() {
					if p.ID == leader.id() && !p.Load.ClockOff {
						return errors.New("not yet")
					}
				}
				return nil
			})
		}
		if s, want := formatSkew(-3*time.Hour), "3h0m0s behind"; s != want {
			t.Errorf("got %q, want %q", s, want)
		}
	})
}
