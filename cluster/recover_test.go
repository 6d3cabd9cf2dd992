package cluster

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func (n *node) recovery() Recovery {
	id, err := LoadOrCreateID(n.dir)
	if err != nil {
		n.t.Fatal(err)
	}
	return Recovery{ID: id, Dir: filepath.Join(n.dir, "cluster")}
}

// TestRecoverComparesLogs: a long log may consist of entries that no majority ever had.
func TestRecoverComparesLogs(t *testing.T) {
	rising := []logPosition{
		{Generation: 1, Term: 3, Index: 10},
		{Generation: 1, Term: 3, Index: 20},
		{Generation: 1, Term: 5, Index: 10},
		{Generation: 2, Term: 1, Index: 1},
	}
	for i, a := range rising {
		for j, b := range rising {
			of, with := RecoveryInfo{Generation: a.Generation, Term: a.Term, Index: a.Index}, RecoveryInfo{Generation: b.Generation, Term: b.Term, Index: b.Index}
			if want := cmp.Compare(i, j); of.compare(&with) != want || a.compare(b) != want {
				t.Errorf("%+v compared with %+v: %d of survivors, %d of what returns, want %d", a, b, of.compare(&with), a.compare(b), want)
			}
		}
	}
}

// TestRecoveredMeshIsNotOutvoted makes a mesh of one of three nodes, while the
// other two go on as the majority of the old one, and then meet it.
func TestRecoveredMeshIsNotOutvoted(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		left, others := nodes[0], nodes[1:]
		for i := range 30 {
			nodes[i%3].writes(fmt.Sprint("user", i))
		}
		m.agree(nodes...)
		if err := left.state.WaitIndex(t.Context(), others[0].state.Index()); err != nil {
			t.Fatal(err)
		}
		left.stop()
		before, err := left.recovery().Inspect()
		if err != nil || before.Index < left.state.Index() || before.Term == 0 || !slices.Equal(before.Voters, []string{"n0", "n1", "n2"}) {
			t.Fatalf("survey: %+v, %v", before, err)
		}
		r := left.recovery()
		r.Force = true
		got, err := r.Recover()
		if err != nil || got.Index != before.Index {
			t.Fatalf("recover: %+v, %v", got, err)
		}
		m.net.split([]*node{left}, others)
		left.change = func(*Config) {}
		m.start(left)
		left.ready()
		for i := range 30 {
			if !left.has(fmt.Sprint("user", i)) {
				t.Fatalf("user%d is lost", i)
			}
		}
		if names := left.state.View().Nodes(); len(names) != 1 || names[0].Name != "n0" {
			t.Errorf("nodes on record: %v, want length 1 and names[0].Name \"n0\"", names)
		}
		left.writes("new")
		others[1].writes("old")
		for _, n := range others {
			n.mayExit()
		}

		m.net.Heal()
		left.stop()
		left.join(others...) // as its command line still says
		m.start(left)
		for _, n := range others {
			select {
			case err := <-n.c.Fatal():
				if want := "--rejoin"; !strings.Contains(err.Error(), want) {
					t.Errorf("%s: %v, want %q in it", n.name, err, want)
				}
			case <-time.After(time.Minute):
				t.Fatalf("%s goes on beside the recovered mesh", n.name)
			}
			n.stop()
		}
		left.ready()
		if left.has("old") || !left.has("new") {
			t.Fatal("the old majority has a say in the recovered mesh")
		}
		for _, n := range others {
			n.join(left)
			with := n.change
			n.change = func(c *Config) { with(c); c.Rejoin = true }
			m.start(n)
		}
		fresh := m.add("n3")
		fresh.join(left)
		m.start(fresh)
		m.agree(append(nodes, fresh)...)
		for _, n := range append(others, fresh) {
			if n.has("old") || !n.has("new") {
				t.Errorf("%s is not of the recovered mesh", n.name)
			}
			n.writes("by-" + n.name)
		}
	})
}

func TestRecoverRefusesWhatIsNoSurvivor(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		n := m.add("n0")
		if _, err := n.recovery().Recover(); err == nil || !strings.Contains(err.Error(), "never in a mesh") {
			t.Errorf("of a node that was never started: %v, want an error and \"never in a mesh\" in it", err)
		}
		m.start(n)
		n.ready()
		if _, err := n.recovery().Recover(); err == nil || !strings.Contains(err.Error(), "another node is running") {
			t.Errorf("of a running node: %v, want an error and \"another node is running\" in it", err)
		}
	})
}

// TestRefound gives a new node the state of another mesh.
func TestRefound(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		old := newMesh(t)
		nodes := old.up(2)
		for i := range 3 {
			nodes[1].writes(fmt.Sprint("user", i))
		}
		var text strings.Builder
		if err := nodes[1].state.Snapshot().Write(&text); err != nil {
			t.Fatal(err)
		}
		st := state.New()
		if err := st.Restore(strings.NewReader(text.String())); err != nil {
			t.Fatal(err)
		}
		m := newMesh(t)
		n := m.add("again")
		r := n.recovery()
		founding, err := BeginRestore(r.Dir, r.ID)
		if err != nil {
			t.Fatal(err)
		}
		if err := m.tryStart(n); err == nil || !strings.Contains(err.Error(), "is gone") {
			t.Fatalf("started with half a mesh: %v, want an error and \"is gone\" in it", err)
		}
		if err := founding.Finish(st); err != nil {
			t.Fatal(err)
		}
		if _, err := BeginRestore(r.Dir, r.ID); err == nil {
			t.Error("founded twice")
		}
		m.start(n)
		n.ready()
		if !n.has("user0") || !n.has("user2") || n.state.Index() < nodes[1].state.Index()+indexGap {
			t.Errorf("state at %d lacks what the old one had at %d", n.state.Index(), nodes[1].state.Index())
		}
		second := m.add("second")
		second.join(n)
		m.start(second)
		m.agree(n, second)
		if !second.has("user1") {
			t.Error("a node that joined has not got the state")
		}
		if all := n.state.View().Nodes(); len(all) != 2 {
			t.Errorf("nodes on record: %v, want length 2", all)
		}
	})
}
