package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/raftlog"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"

	"github.com/hashicorp/raft"
)

// flip changes one bit wherever the file has that text: bolt keeps old pages.
func flip(t *testing.T, file, text string) {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	other := []byte(text)
	other[0] ^= 1
	if !bytes.Contains(data, []byte(text)) {
		t.Fatalf("%s does not contain %q", file, text)
	}
	if err := os.WriteFile(file, bytes.ReplaceAll(data, []byte(text), other), 0o600); err != nil {
		t.Fatal(err)
	}
}

// asides are the logs that a node put aside.
func asides(t *testing.T, n *node) []string {
	t.Helper()
	all, err := filepath.Glob(filepath.Join(n.dir, "cluster", "raft.damaged-*"))
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// TestRejoinOfADamagedVoter flips a bit in the log of one of three voters.
func TestRejoinOfADamagedVoter(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		sick := nodes[2]
		poll.Until(t, "three nodes vote", func() error {
			if n := nodes[0].c.Strength().Voters; n != 3 {
				return fmt.Errorf("%d vote", n)
			}
			return nil
		})
		for i := range 20 {
			nodes[i%3].writes(fmt.Sprint("user", i))
		}
		sick.stop()
		log := raftlog.File(filepath.Join(sick.dir, "cluster"))
		flip(t, log, "id-user7")
		err := m.tryStart(sick)
		if !errors.Is(err, raftlog.ErrDamaged) || !strings.Contains(err.Error(), log) || !strings.Contains(err.Error(), "--rejoin") {
			t.Fatalf("started with a damaged log: %v, want %v and %q in it and \"--rejoin\" in it", err, raftlog.ErrDamaged, log)
		}
		nodes[0].writes("meanwhile")

		sick.join(nodes[0], nodes[1])
		again := sick.change
		sick.change = func(c *Config) { again(c); c.Rejoin = true }
		m.start(sick)
		poll.Until(t, "the node took its part again", func() error {
			if mark, err := readJoinStatus(sick.c.cfg.Dir); err != nil || mark != rejoined {
				return fmt.Errorf("mark %q, %v", mark, err)
			}
			return sick.c.Ready()
		})
		if all := asides(t, sick); len(all) != 1 {
			t.Errorf("put aside: %v, want length 1", all)
		}
		for i := range 20 {
			if !sick.has(fmt.Sprint("user", i)) {
				t.Errorf("user%d was not got back", i)
			}
		}
		if !sick.has("meanwhile") {
			t.Error("what was agreed on without the node was not got")
		}
		m.agree(nodes...)

		// The flag left in a script costs nothing; without it the next start is an
		// ordinary one.
		for _, flag := range []bool{true, false} {
			sick.stop()
			sick.change = func(c *Config) { again(c); c.Rejoin = flag }
			m.start(sick)
			m.agree(nodes...)
			if all := asides(t, sick); len(all) != 1 {
				t.Errorf("started again with --rejoin %v: put aside %v, want length 1", flag, all)
			}
		}
		if mark, err := readJoinStatus(sick.c.cfg.Dir); err != nil || mark != joined {
			t.Errorf("mark %q, %v, want mark %q", mark, err, joined)
		}
	})
}

// TestRejoinDoesNotVoteTwice: two of three lost their logs, which is no
// majority that knows what was agreed on.
func TestRejoinDoesNotVoteTwice(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		poll.Until(t, "three nodes vote", func() error {
			if n := nodes[0].c.Strength().Voters; n != 3 {
				return fmt.Errorf("%d vote", n)
			}
			return nil
		})
		for _, n := range nodes {
			n.stop()
		}
		for i, n := range nodes {
			if i > 0 {
				if err := os.RemoveAll(filepath.Join(n.dir, "cluster", "raft")); err != nil {
					t.Fatal(err)
				}
				n.join(nodes[0])
				n.rejoins()
			}
			m.start(n)
		}
		asked := func(n *node) error {
			for _, other := range nodes {
				if p, _ := n.c.gossip.table.get(other.id()); p.state != Alive {
					return fmt.Errorf("%s does not see %s", n.name, other.name)
				}
			}
			return nil
		}
		for _, n := range nodes {
			poll.Until(t, "the nodes see each other", func() error { return asked(n) })
		}
		// The one with a log asks for votes all the time from here on.
		poll.Until(t, "an election was tried", func() error {
			if s := nodes[0].c.raft.raft().State(); s != raft.Candidate {
				return fmt.Errorf("it is %v", s)
			}
			return nil
		})
		never(t, 2*time.Second, "a node leads with votes of those that lost their logs", func() bool {
			return slices.ContainsFunc(nodes, func(n *node) bool { return n.c.raft.raft().State() == raft.Leader })
		})
	})
}

// TestRejoinTakesNoLogFromAStrayMesh: a node that lost its log must not take the empty state of
// another mesh for that of its own.
func TestRejoinTakesNoLogFromAStrayMesh(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		sick, rest := nodes[2], nodes[:2]
		for _, n := range nodes {
			n.stop()
		}
		stray := m.add("stray")
		stray.mayExit()
		m.start(stray)
		stray.ready()
		sick.join(stray)
		sick.rejoins()
		m.start(sick)
		poll.Until(t, "it is sent away", func() error {
			if !sick.logged("this mesh has no node " + string(sick.id())) {
				return errors.New("it says nothing")
			}
			return nil
		})
		if roles := stray.c.raft.roles(); len(roles) != 1 {
			t.Errorf("the stray mesh has %v, want length 1", roles)
		}
		for _, n := range rest {
			n.join(sick)
			m.start(n)
		}
		m.agree(nodes...)
		sick.writes("ana")
	})
}

// TestRejoinOfANodeThatWasNeverLetIn is an ordinary start.
func TestRejoinOfANodeThatWasNeverLetIn(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		first := m.up(1)[0]
		late := m.add("late")
		late.change = func(c *Config) { c.Join = []string{"127.0.0.1:1"} } // nobody is there
		m.start(late)
		late.stop()
		if err := writeJoinStatus(filepath.Join(late.dir, "cluster"), joining); err != nil {
			t.Fatal(err)
		}
		late.join(first)
		late.rejoins()
		m.start(late)
		m.agree(first, late)
		if all := asides(t, late); len(all) > 0 {
			t.Errorf("put aside: %v, want none", all)
		}
	})
}

func TestRejoinGate(t *testing.T) {
	header := func(addr string) raft.RPCHeader { return raft.RPCHeader{Addr: []byte(addr)} }
	const id = "0123456789abcdef0123456789abcdef"
	for _, c := range []struct {
		name       string
		open       int32
		generation uint64
		command    any
		want       error
	}{
		{"a vote of the first generation", allowAll, 0, &raft.RequestVoteRequest{RPCHeader: header(id)}, nil},
		{"entries of the first generation after a recovery", allowAll, 7, &raft.AppendEntriesRequest{RPCHeader: header(id)}, errGeneration},
		{"entries of the own generation", allowAll, 7, &raft.AppendEntriesRequest{RPCHeader: header(id + ".0000000000000007")}, nil},
		{"entries of a later generation", allowAll, 0, &raft.AppendEntriesRequest{RPCHeader: header(id + ".0000000000000007")}, errGeneration},
		{"entries to a node that follows", allowLogs, 0, &raft.AppendEntriesRequest{RPCHeader: header(id)}, nil},
		{"a snapshot to a node that follows", allowLogs, 0, &raft.InstallSnapshotRequest{RPCHeader: header(id)}, nil},
		{"a vote of a node that follows", allowLogs, 0, &raft.RequestVoteRequest{RPCHeader: header(id)}, errRejoining},
		{"a pre-vote of a node that follows", allowLogs, 0, &raft.RequestPreVoteRequest{RPCHeader: header(id)}, errRejoining},
		{"leadership for a node that follows", allowLogs, 0, &raft.TimeoutNowRequest{RPCHeader: header(id)}, errRejoining},
		{"entries to a deaf node", allowNone, 0, &raft.AppendEntriesRequest{RPCHeader: header(id)}, errRejoining},
	} {
		t.Run(c.name, func(t *testing.T) {
			var g raftFilter
			a := raftNode{}
			a.generation.Store(c.generation)
			g.generation = &a.generation
			g.open.Store(c.open)
			if err := g.check(c.command); !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
		})
	}
	a := raftNode{}
	g := raftFilter{generation: &a.generation}
	for _, generation := range []uint64{0, 1, 1 << 63} {
		a.generation.Store(generation)
		text := g.EncodePeer("", id)
		if _, got := cutGeneration(text); got != generation || g.DecodePeer(text) != id {
			t.Errorf("%q is generation %d of %s, want %v of %q", text, got, g.DecodePeer(text), generation, id)
		}
	}
}
