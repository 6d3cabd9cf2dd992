package schedule

import (
	"testing"

	"malla/cluster/state"
)

func TestPreemptTakesSlotsOnlyFromRulesAndOnlyIfThatHelps(t *testing.T) {
	for name, row := range map[string]struct {
		needs uint64
		nodes []Node
		want  int
	}{
		"a conversion waits":       {0, idle(1), 1},
		"no node has its encoder":  {2, []Node{{ID: "n1", Slots: 1, Encoders: 1}}, 0},
		"another node has a place": {0, idle(0, 1), 0},
	} {
		m := newMesh(t)
		m.do(state.RegisterNode{ID: "n1", Name: "one", Level: state.Level, At: now})
		m.do(state.RaiseLevel{To: state.Level})
		m.do(state.AddRule{Rule: state.ConversionRule{ID: "r", Owner: "ana", Folder: state.Root, Preset: state.Preset{Name: "car"}}})
		m.do(state.AddJob{ID: "j", Owner: "ana", Media: "of-ana", Format: "mp3", Rule: "r", Tasks: []state.NewTask{{ID: "idle", Kind: state.Convert, Cost: 100}}, At: now})
		m.assign(now, "idle", "n1")
		m.do(state.AddJob{ID: "k", Owner: "bob", Media: "of-bob", Format: "mp3", Priority: state.Low, Tasks: []state.NewTask{{ID: "asked", Kind: state.Convert, Cost: 100, Needs: row.needs}}, At: now})
		released := Preempt(m.s.View(), Mesh{Nodes: row.nodes}, now)
		if len(released) != row.want {
			t.Fatalf("%s: got %+v, want length %v", name, released, row.want)
		}
		if row.want == 0 {
			continue
		}
		m.do(state.ReleaseTasks{Releases: released, At: now})
		if plan := Plan(m.s.View(), Mesh{Nodes: row.nodes}, now); len(plan) != 1 || plan[0].Task != "asked" {
			t.Errorf("%s: then got %+v, want length 1 and plan[0].Task \"asked\"", name, plan)
		}
	}
}
