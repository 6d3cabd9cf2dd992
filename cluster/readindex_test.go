package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// TestReadIndexIsConfirmedOnlyByVoters cuts the leader of four nodes off with the one
// that has no vote. Raft's VerifyLeader takes that one's answer for a majority.
func TestReadIndexIsConfirmedOnlyByVoters(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(4)
		leader := m.leader(nodes...)
		var others []*node
		for _, n := range nodes {
			if n != leader && leader.c.raft.roles()[n.id()] == Voter {
				others = append(others, n)
			}
		}
		if len(others) != 2 {
			t.Fatalf("%d other voters, want 2", len(others))
		}
		term, number := leader.c.lead.ownTermNumber()
		if err := leader.c.raft.confirmLeadership(t.Context(), number, ""); err != nil {
			t.Fatalf("with everybody: %v", err)
		}
		m.net.split([]*node{leader}, others)
		asked := make(chan error, 1)
		go func() { asked <- leader.c.raft.raft().VerifyLeader().Error() }()
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		defer context.AfterFunc(term, cancel)() // it gives up by itself
		if err := leader.c.raft.confirmLeadership(ctx, number, ""); err == nil {
			t.Error("confirmed without a majority")
		}
		t.Logf("raft says: %v", <-asked)
	})
}

// A lateLine writes down who takes this node for the leader, as raftTransport
// does, and may bring answers late.
type lateLine struct {
	*slowLine
	acks *acks
	late atomic.Bool
	came chan struct{} // has a token when an answer waits
	let  chan struct{}
}

func (l *lateLine) AppendEntries(id raft.ServerID, target raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	sent := l.acks.nextSeq()
	err := l.slowLine.AppendEntries(id, target, req, resp)
	if err == nil && l.late.Load() {
		select {
		case l.came <- struct{}{}:
		default:
		}
		<-l.let
	}
	if err == nil && resp.Success {
		l.acks.record(state.NodeID(id), req.Term, sent)
	}
	return err
}

// TestVerifyLeaderBelievesTooMuch cuts a leader off from the other voter, b, who
// may elect another one from then on. Raft's VerifyLeader says that it leads
// where c answers, which has no vote, and where an answer of b arrives that was
// given before.
func TestVerifyLeaderBelievesTooMuch(t *testing.T) {
	for name, cut := range map[string]func(*lateLine){
		"a node without a vote": func(l *lateLine) { l.Disconnect("b") },
		"an old answer": func(l *lateLine) {
			l.Disconnect("c")
			l.late.Store(true)
			<-l.came
			l.Disconnect("b")
		},
	} {
		simnet.Run(t, func(t *testing.T) {
			servers := []raft.Server{{ID: "a", Address: "a"}, {ID: "b", Address: "b"}, {ID: "c", Address: "c", Suffrage: raft.Nonvoter}}
			_, near := raft.NewInmemTransport("a")
			for _, id := range []raft.ServerAddress{"b", "c"} {
				_, far := raft.NewInmemTransport(id)
				near.Connect(id, far)
				bareRaft(t, string(id), noElection, raft.NewInmemStore(), raft.NewInmemStore(), far, servers...)
			}
			line := &lateLine{slowLine: &slowLine{InmemTransport: near}, acks: newAcks(), came: make(chan struct{}, 1), let: make(chan struct{})}
			leader := bareRaft(t, "a", 200*time.Millisecond, raft.NewInmemStore(), raft.NewInmemStore(), line, servers...)
			if !<-leader.LeaderCh() || leader.Barrier(0).Error() != nil {
				t.Fatal("it does not lead at first")
			}
			cut(line)
			asked := leader.VerifyLeader()
			ours := &raftNode{id: "a", acks: line.acks, pacer: unpaced()}
			ours.current.Store(leader)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute) // of the bubble's clock
			defer cancel()
			confirmed := make(chan error, 1)
			go func() { confirmed <- ours.confirmLeadership(ctx, leader.CurrentTerm(), "") }()
			synctest.Wait() // both have asked
			close(line.let)
			if err := asked.Error(); err != nil {
				t.Errorf("%s does not convince raft any more, and acks may go: %v", name, err)
			}
			if <-confirmed == nil {
				t.Errorf("%s confirms a leader", name)
			}
		})
	}
}

// TestReadIndexIsThatOfACommand: the log ends with entries of raft's own, of
// which the state never hears.
func TestReadIndexIsThatOfACommand(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		n := newMesh(t).up(1)[0]
		n.writes("ana")
		poll.Until(t, "it is that of the last command", func() error { // a new node writes by itself, too
			if err := n.c.raft.raft().Barrier(0).Error(); err != nil {
				return err
			}
			want := n.state.Index()
			if last := n.c.raft.raft().CommitIndex(); last <= want {
				return fmt.Errorf("the log ends at %d, the state at %d", last, want)
			}
			for _, applied := range []uint64{0, want - 1, want} {
				if got, err := n.c.raft.lastCommittedCommand(applied); err != nil || got != want {
					return fmt.Errorf("where %d is applied: %d, %v, want %d", applied, got, err, want)
				}
			}
			return nil
		})
	})
}

func TestAcks(t *testing.T) {
	a := newAcks()
	before := a.nextSeq()
	a.record("early", 7, before)
	since := a.nextSeq()
	late := a.nextSeq()
	a.record("late", 7, late)
	a.record("late", 7, before) // an answer that was long on its way
	a.record("old term", 6, a.nextSeq())
	a.record("early", 7, since) // sent before the question, answered after it
	got := a.after(7, since)
	if len(got) != 1 || !got["late"] {
		t.Errorf("they say so: %v", got)
	}
}

func TestMajority(t *testing.T) {
	servers := func(voters, nonvoters string) (all []raft.Server) {
		for _, id := range voters {
			all = append(all, raft.Server{ID: raft.ServerID(id), Suffrage: raft.Voter})
		}
		for _, id := range nonvoters {
			all = append(all, raft.Server{ID: raft.ServerID(id), Suffrage: raft.Nonvoter})
		}
		return all
	}
	for _, row := range []struct {
		what              string
		voters, nonvoters string
		said              string
		want              bool
	}{
		{"alone", "a", "", "", true},
		{"one of two", "ab", "", "", false},
		{"two of two", "ab", "", "b", true},
		{"one of three, and nodes without a vote", "abc", "de", "de", false},
		{"two of three", "abc", "de", "c", true},
		{"half of four", "abcd", "", "b", false},
		{"who asks has no vote", "bc", "a", "b", false},
		{"nor needs one", "bcd", "a", "bc", true},
	} {
		said := map[state.NodeID]bool{}
		for _, id := range row.said {
			said[state.NodeID(id)] = true
		}
		if got := majority(servers(row.voters, row.nonvoters), "a", "", said); got != row.want {
			t.Errorf("%s: %v, want %v", row.what, got, row.want)
		}
	}
	if said := map[state.NodeID]bool{"c": true}; majority(servers("abc", ""), "a", "c", said) || !majority(servers("abc", ""), "a", "b", said) {
		t.Error("one that is left aside counts")
	}
}

// BenchmarkReadIndex is a strong read's part of the agreement, asked for on the
// leader and on a follower.
func BenchmarkReadIndex(b *testing.B) {
	m := newMesh(b)
	nodes := m.up(3)
	leader := m.leader(nodes...)
	for name, n := range map[string]*node{"leader": leader, "follower": nodes[(slices.Index(nodes, leader)+1)%3]} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				ctx, cancel := context.WithTimeout(b.Context(), 10*time.Second)
				if _, err := n.c.ReadIndex(ctx); err != nil {
					b.Fatal(err)
				}
				cancel()
			}
		})
	}
}
