package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// TestAnotherRecoveryWaitsForAllOfBefore: also for those that had not returned to the mesh when it
// was recovered again.
func TestAnotherRecoveryWaitsForAllOfBefore(t *testing.T) {
	st, at := state.New(), time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	waits := func(but state.NodeID, keep time.Duration, want ...string) {
		t.Helper()
		if err := beginRecovery(st, but, logPosition{}, at, keep); err != nil {
			t.Fatal(err)
		}
		var names []string
		r, _ := st.View().Recovery()
		for _, a := range r.Away {
			names = append(names, a.Name)
		}
		if slices.Sort(names); !slices.Equal(names, want) {
			t.Errorf("it waits for %v, want %v", names, want)
		}
	}
	registers := func(ids ...state.NodeID) {
		t.Helper()
		for _, id := range ids {
			if err := applyOffline(st, state.RegisterNode{ID: id, Name: "node-" + string(id), Level: state.Level, At: at}); err != nil {
				t.Fatal(err)
			}
		}
	}
	registers("a", "b", "c")
	waits("a", time.Hour, "node-b", "node-c")
	registers("b")
	if err := applyOffline(st, state.EndAbsence{ID: "b"}); err != nil {
		t.Fatal(err)
	}
	waits("b", time.Hour, "node-a", "node-c")
	registers("d")
	at = at.Add(2 * time.Hour)
	waits("", time.Hour, "node-b", "node-d") // as for a backup; the time of the others is over
}

// TestRecoveredMeshHearsFromNodesThatKnewMore: while some node may bring names that the mesh lacks,
// it says so. Once all are back, and none had more, it waits for nobody.
func TestRecoveredMeshHearsFromNodesThatKnewMore(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for _, row := range []struct {
		name string
		take func(a, b *RecoveryInfo) int
		why  string
	}{
		{"of the node that has most", (*RecoveryInfo).compare, ""},
		{"of one that was away", func(a, b *RecoveryInfo) int { return b.compare(a) }, "had newer changes"},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			simnet.Run(t, func(t *testing.T) {
				m := newMesh(t)
				nodes := m.up(3)
				nodes[2].stop()
				nodes[0].writes("late")
				nodes[1].stop()
				nodes[0].stop()
				has := map[*node]*RecoveryInfo{}
				for _, n := range nodes {
					s, err := n.recovery().Inspect()
					if err != nil {
						t.Fatal(err)
					}
					has[n] = s
				}
				first := slices.MaxFunc(nodes, func(a, b *node) int { return row.take(has[a], has[b]) })
				if _, err := first.recovery().Recover(); err != nil {
					t.Fatal(err)
				}
				first.change = func(*Config) {}
				m.start(first)
				first.ready()
				if r, _ := first.state.View().Recovery(); len(r.Away) != 2 || !r.Awaits(time.Now()) {
					t.Errorf("it waits for %+v", r)
				}
				for _, n := range except(nodes, first) {
					n.join(first)
					n.rejoins()
					m.start(n)
				}
				m.agree(nodes...)
				poll.Until(t, "the mesh knows what the others had", func() error {
					r, _ := first.state.View().Recovery()
					why := r.Reason()
					if strings.Contains(why, "not back") || !strings.Contains(why, row.why) || (row.why == "") != (why == "") {
						return fmt.Errorf("it waits, since %q", why)
					}
					return nil
				})
				if first.has("late") == (row.why != "") {
					t.Fatal("the recovered state is another one than the test wants")
				}
				if row.why == "" {
					return
				}
				// What the mesh lacks is brought back from the log that was put aside.
				best := nodes[0]
				for _, n := range nodes {
					n.stop()
				}
				r := best.recovery()
				r.Aside, r.Force = asides(t, best)[0], true
				if _, err := r.Recover(); err != nil {
					t.Fatal(err)
				}
				best.change = func(*Config) {}
				m.start(best)
				best.ready()
				if !best.has("late") {
					t.Error("what was agreed on is lost")
				}
			})
		})
	}
}
