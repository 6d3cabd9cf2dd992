package cluster

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// TestBootstrapWithOneNode uses real sockets and real time.
func TestBootstrapWithOneNode(t *testing.T) {
	t.Parallel()
	m := newMesh(t)
	n := m.up(1)[0]
	n.writes("ana")
	if !n.c.IsLeader() {
		t.Error("the only node does not lead")
	}
	members := n.c.Members()
	if len(members) != 1 || members[0].Role != Leader || members[0].State != Alive || members[0].HTTP != "127.0.0.1:8000" {
		t.Errorf("members: %+v", members)
	}
	if load := members[0].Load; load.MemoryUsed == 0 || load.MemoryUsed > load.MemoryTotal {
		t.Errorf("got the load %+v, want this machine's memory", load)
	}
	n.stop()
	m.start(n)
	n.ready()
	if !n.has("ana") {
		t.Error("the state did not survive a restart")
	}
}

// TestJoinFormsAMeshOfThree is what an ordinary day looks like.
func TestJoinFormsAMeshOfThree(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		{ // any node takes a write
			for i, n := range nodes {
				n.writes(fmt.Sprint("user", i))
			}
			for _, n := range nodes {
				if got := len(n.c.Members()); got != 3 {
					t.Errorf("%s sees %d members, want 3", n.name, got)
				}
			}
			if err := nodes[2].addUser("USER0"); !errors.Is(err, state.ErrConflict) || !strings.Contains(err.Error(), "USER0") {
				t.Errorf("a refusal by the leader came as %v", err)
			}
		}
		{ // a request is applied once
			entry, err := state.Encode("request-1", user("ana"))
			if err != nil {
				t.Fatal(err)
			}
			var results []state.Result
			for _, n := range nodes { // as if each answer but the last were lost
				result, err := n.c.atLeader(t.Context(), pathPropose, entry, n.c.raft.apply)
				if err != nil {
					t.Fatalf("through %s: %v", n.name, err)
				}
				results = append(results, result)
			}
			if results[0].ID != "id-ana" || results[1].ID != results[0].ID || results[2].ID != results[0].ID {
				t.Errorf("the retries were answered %v", results)
			}
		}
		{ // what is too large is refused
			n := nodes[1]
			big := user("ana")
			big.Password = strings.Repeat("x", maxEntry)
			if _, err := n.c.Propose(t.Context(), big); !errors.Is(err, state.ErrInvalid) {
				t.Errorf("want Invalid, got %v", err)
			}
		}
		{ // who is refused sees why
			for i := range 20 {
				name := fmt.Sprint("taken", i)
				nodes[i%3].writes(name)
				other := nodes[(i+1)%3]
				if _, err := other.c.Propose(t.Context(), user(name)); !errors.Is(err, state.ErrConflict) || !other.has(name) {
					t.Fatalf("%v, and the node shows it: %v", err, other.has(name))
				}
			}
		}
		{ // strong reads are not stale
			for i := range 20 {
				w, r := nodes[i%3], nodes[(i+1)%3]
				result, err := w.c.Propose(t.Context(), user(fmt.Sprint("reader", i)))
				if err != nil {
					t.Fatal(err)
				}
				index, err := r.c.ReadIndex(t.Context())
				if err != nil || index < result.Index || !r.has(fmt.Sprint("reader", i)) {
					t.Fatalf("read %d: index %d, written at %d: %v", i, index, result.Index, err)
				}
			}
		}
	})
}

func TestProposeEndsWithItsContext(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(2)
		nodes[0].kill()
		n := nodes[1]
		ctx, cancel := context.WithTimeout(t.Context(), 700*time.Millisecond)
		defer cancel()
		if _, err := n.c.Propose(ctx, user("ana")); !errors.Is(err, state.ErrNoLeader) {
			t.Errorf("without a quorum: want NoLeader, got %v", err)
		}
		ctx, cancel = context.WithCancel(t.Context())
		cancel()
		if _, err := n.c.Propose(ctx, user("ana")); !errors.Is(err, context.Canceled) {
			t.Errorf("canceled: %v, want %v", err, context.Canceled)
		}
		poll.Until(t, "a node without a leader is not ready", func() error {
			if err := n.c.Ready(); !errors.Is(err, state.ErrNoLeader) {
				return fmt.Errorf("ready says %v", err)
			}
			return nil
		})
	})
}

// TestProposalMayCommitAfterItsCallerGaveUp cuts the only follower off, so that the leader's log
// takes what cannot be agreed on, and gives up waiting.
func TestProposalMayCommitAfterItsCallerGaveUp(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(2)
		poll.Until(t, "a command is in the log of a leader that is alone", func() error {
			m.net.Heal()
			leader := m.leader(nodes...)
			log := leader.c.raft.raft()
			appended := log.LastIndex()
			m.net.split([]*node{leader}, except(nodes, leader))
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			proposed := make(chan error, 1)
			go func() {
				_, err := leader.c.Propose(ctx, user("ana"))
				proposed <- err
			}()
			for log.LastIndex() == appended {
				select {
				case <-time.After(time.Millisecond):
				case err := <-proposed:
					return fmt.Errorf("it does not lead any more: %w", err)
				}
			}
			cancel()
			err := <-proposed
			var refusal *state.Error
			if !errors.Is(err, context.Canceled) || !errors.As(err, &refusal) || !refusal.Unsure {
				t.Errorf("canceled, and perhaps done: %v", err)
			}
			return nil
		})
	})
}

// TestProposalThatIsDoneShowsToACallerThatGaveUp has a follower hear that its command was
// agreed on, and not yet the entry itself, when the caller gives up. If Propose says that
// the command is done, the node's state must show it: the caller looks there next.
func TestProposalThatIsDoneShowsToACallerThatGaveUp(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		tries := 0
		poll.Until(t, "a command is agreed on while its node hears nothing of the log", func() error {
			m.net.Heal()
			m.agree(nodes...)
			leader := m.leader(nodes...)
			follower := except(nodes, leader)[0]
			m.net.deafen(leader, follower)
			tries++
			name := fmt.Sprint("ana", tries)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			proposed := make(chan error, 1)
			go func() {
				_, err := follower.c.Propose(ctx, user(name))
				proposed <- err
			}()
			for !leader.has(name) {
				select {
				case <-time.After(time.Millisecond):
				case err := <-proposed:
					return fmt.Errorf("not proposed: %w", err)
				}
			}
			heal := time.AfterFunc(50*time.Millisecond, func() {
				cancel()
				m.net.Heal()
			})
			defer heal.Stop()
			if err := <-proposed; err != nil {
				return fmt.Errorf("not told in time: %w", err)
			}
			if !follower.has(name) {
				t.Error("the node says that it is done, and does not show it")
			}
			return nil
		})
	})
}

// TestLeaderLoss checks the promise that users notice most.
func TestLeaderLoss(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		for round := range 2 {
			lost := m.leader(nodes...)
			lost.kill()
			for _, n := range except(nodes, lost) {
				began := time.Now()
				n.writes(fmt.Sprintf("user%d-%s", round, n.name))
				if took := time.Since(began); took > 5*time.Second {
					t.Errorf("round %d: %s took a write after %v, want at most %v", round, n.name, took, 5*time.Second)
				}
			}
			m.start(lost)
			m.agree(nodes...)
			for _, n := range nodes {
				if !lost.has(fmt.Sprintf("user%d-%s", round, n.name)) && n != lost {
					t.Errorf("round %d: %s came back without what happened meanwhile", round, lost.name)
				}
			}
		}
	})
}

func TestLeadershipIsHandedOver(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		old := m.leader(nodes...)
		began := time.Now()
		old.stop()
		if took := time.Since(began); took > 5*time.Second {
			t.Errorf("closing took %v, want at most %v", took, 5*time.Second)
		}
		for _, n := range nodes {
			if n == old {
				continue
			}
			n.writes("after-" + n.name)
			poll.Until(t, "the node that went is known to have left", func() error {
				for _, other := range n.c.Members() {
					if other.Name == old.name && other.State != Left {
						return fmt.Errorf("it is %s", other.State)
					}
				}
				return nil
			})
		}
	})
}

func TestPartition(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		alone := m.leader(nodes...)
		var rest []*node
		for _, n := range nodes {
			if n != alone {
				rest = append(rest, n)
			}
		}
		m.net.split([]*node{alone}, rest)
		rest[0].writes("ana")
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := alone.c.Propose(ctx, user("ben")); !errors.Is(err, state.ErrNoLeader) {
			t.Errorf("the minority: want NoLeader, got %v", err)
		}
		if alone.c.IsLeader() {
			t.Error("the old leader still believes to lead")
		}
		if _, err := alone.c.ReadIndex(ctx); !errors.Is(err, state.ErrNoLeader) {
			t.Errorf("a strong read at the minority: want NoLeader, got %v", err)
		}
		poll.Until(t, "the node says why it cannot agree", func() error {
			ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
			defer cancel()
			_, err := alone.c.Propose(ctx, user("cleo"))
			var refusal *state.Error
			if !errors.As(err, &refusal) || refusal.Kind != state.NoLeader || refusal.Unsure {
				return fmt.Errorf("it says %#v", err)
			}
			if !strings.Contains(refusal.Msg, "reaches 1 of the 3 voting nodes, and 2 are needed") {
				return err
			}
			return nil
		})
		poll.Until(t, "the majority gives the node up", func() error {
			for _, other := range rest[0].c.Members() {
				if other.ID == alone.id() && other.State != Dead {
					return fmt.Errorf("it is %s", other.State)
				}
			}
			return nil
		})
		m.net.Heal()
		m.agree(nodes...)
		if !alone.has("ana") || alone.has("ben") {
			t.Error("the node that was cut off has another state")
		}
	})
}

// TestDutiesOfTheLeader moves leadership around and watches who works.
func TestDutiesOfTheLeader(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		type event struct {
			node   *node
			begins bool
		}
		events := make(chan event, 100)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		ended := make(chan struct{}, 3)
		for _, n := range nodes {
			c := n.c
			go func() {
				c.RunAsLeader(ctx, func(ctx context.Context) {
					events <- event{n, true}
					<-ctx.Done()
					events <- event{n, false}
				})
				ended <- struct{}{}
			}()
		}
		working := map[*node]bool{}
		next := func(what string) event {
			t.Helper()
			select {
			case e := <-events:
				if working[e.node] == e.begins {
					t.Fatalf("%s: duties of %s overlap", what, e.node.name)
				}
				working[e.node] = e.begins
				return e
			case <-time.After(20 * time.Second):
				t.Fatalf("%s: nothing happens", what)
				return event{}
			}
		}
		if e := next("at first"); !e.begins || e.node != m.leader(nodes...) {
			t.Fatalf("%s works first", e.node.name)
		}
		first := m.leader(nodes...)
		if err := first.c.raft.raft().LeadershipTransfer().Error(); err != nil {
			t.Fatal(err)
		}
		for range 2 { // one ends, another begins
			next("after the transfer")
		}
		second := m.leader(nodes...)
		if working[first] || !working[second] || second == first {
			t.Error("after the transfer the wrong node works")
		}
		cancel()
		next("at the end")
		for range 3 {
			select {
			case <-ended:
			case <-time.After(10 * time.Second):
				t.Fatal("Leading did not end with its context")
			}
		}
	})
}

func TestLoadsAreKnownToAll(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		late := m.add("late-one")
		late.join(nodes[1])
		m.start(late)
		nodes = append(nodes, late)
		poll.Until(t, "everybody knows everybody's load", func() error {
			for _, n := range nodes {
				members := n.c.Members()
				if len(members) != 4 {
					return fmt.Errorf("%s sees %d members", n.name, len(members))
				}
				for _, other := range members {
					l := other.Load
					if other.State != Alive || l.Tasks != 1 || l.Slots != len(other.Name) || l.MemoryTotal == 0 || l.DiskTotal == 0 || l.DiskFree > l.DiskTotal {
						return fmt.Errorf("%s sees %s %s with %+v", n.name, other.State, other.Name, l)
					}
				}
			}
			return nil
		})
	})
}

func TestCloseLeavesNothingRunning(t *testing.T) {
	m := newMesh(t)
	nodes := m.up(3)
	nodes[0].kill()
	nodes[1].stop()
	nodes[2].stop()
	var left []string
	poll.Until(t, "all goroutines end", func() error {
		left = left[:0]
		buf := make([]byte, 4<<20)
		for _, g := range strings.Split(string(buf[:runtime.Stack(buf, true)]), "\n\n") {
			if strings.Contains(g, "hashicorp/") || strings.Contains(g, "cluster.(*") || strings.Contains(g, "transport.(*") || strings.Contains(g, "bbolt") {
				left = append(left, g)
			}
		}
		if len(left) > 0 {
			return fmt.Errorf("%d still run:\n%s", len(left), strings.Join(left, "\n\n"))
		}
		return nil
	})
}

// TestReadyNodeHasAState to show, with the mesh or without. Who was started
// without the mesh has none until it has loaded its log.
func TestReadyNodeHasAState(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(2)
		nodes[0].kill()
		left := nodes[1]
		poll.Until(t, "it is not ready", func() error {
			if left.c.Ready() == nil {
				return errors.New("it is")
			}
			return nil
		})
		if err := left.c.Begun(); err != nil {
			t.Errorf("it was ready, but says: %v", err)
		}
		left.stop()
		m.start(left)
		if left.c.Begun() == nil {
			t.Error("alone after a start it takes its state for that of the mesh")
		}
	})
}
