package schedule

import (
	"fmt"
	"testing"
	"time"

	"malla/cluster/state"
)

// short is two nodes, of which the memory of the first runs short.
func short() Mesh {
	return Mesh{Nodes: []Node{{ID: "n1", Slots: 2, Memory: 0.96}, {ID: "n2", Slots: 2}}}
}

func TestSaturated(t *testing.T) {
	for _, row := range []struct {
		name  string
		story func(*mesh)
		mesh  Mesh
		want  string
	}{
		{"the youngest long task leaves", func(m *mesh) {
			m.film("ana", "f", 2)
			m.quick("ana", "s", 1)
			m.assign(now, "f-1", "n1")
			m.assign(now.Add(time.Second), "f-2", "n1")
			m.assign(now.Add(2*time.Second), "s", "n1")
		}, short(), "f-2"},
		{"the only task stays", func(m *mesh) { m.film("ana", "f", 1); m.assign(now, "f-1", "n1") }, short(), ""},
		{"quick tasks stay", func(m *mesh) { m.quick("ana", "s", 1); m.quick("ana", "t", 1); m.assign(now, "s", "n1", "t", "n1") }, short(), ""},
		{"a node with memory keeps its tasks", func(m *mesh) { m.film("ana", "f", 2); m.assign(now, "f-1", "n1", "f-2", "n1") }, Mesh{Nodes: idle(2, 2)}, ""},
		{"it stays where no other node has a free slot", func(m *mesh) {
			m.film("ana", "f", 4)
			m.assign(now, "f-1", "n1", "f-2", "n1", "f-3", "n2", "f-4", "n2")
		}, short(), ""},
		{"it stays where the free node lacks the encoder", func(m *mesh) {
			m.add("ana", "j", state.NewTask{ID: "a", Kind: state.Segment, Needs: 2}, state.NewTask{ID: "b", Kind: state.Segment, Needs: 2})
			m.assign(now, "a", "n1", "b", "n1")
		}, Mesh{Nodes: []Node{{ID: "n1", Slots: 2, Memory: 0.96}, {ID: "n2", Slots: 2, Encoders: 1}}}, ""},
	} {
		m := newMesh(t)
		row.story(m)
		var r Rebalancer
		if moves := r.Releases(m.s.View(), row.mesh, now); len(moves) != 0 {
			t.Errorf("%s: at once: %v, want none", row.name, moves)
		}
		if got := names(r.Releases(m.s.View(), row.mesh, now.Add(saturatedFor))); got != row.want {
			t.Errorf("%s: %q, want %q", row.name, got, row.want)
		}
	}
}

func names(all []state.Release) string {
	text := ""
	for i, r := range all {
		if i > 0 {
			text += " "
		}
		text += string(r.Task)
	}
	return text
}

func TestReliefIsSlow(t *testing.T) {
	m := newMesh(t)
	m.film("ana", "f", 3)
	m.assign(now, "f-1", "n1", "f-2", "n1", "f-3", "n1")
	fleet := short()
	var r Rebalancer
	moved := map[time.Duration]string{}
	for at := time.Duration(0); at <= 40*time.Second; at += time.Second {
		if moves := r.Releases(m.s.View(), fleet, now.Add(at)); len(moves) > 0 {
			if moves[0].Cause != state.Moved || moves[0].Reason == "" {
				t.Errorf("%+v", moves[0])
			}
			m.do(state.ReleaseTasks{Releases: moves, At: now})
			m.assign(now, string(moves[0].Task), "n2")
			moved[at] = names(moves)
		}
		if at == 7*time.Second {
			fleet.Nodes[0].Memory = 0.5
		}
		if at == 10*time.Second {
			fleet.Nodes[0].Memory = 0.96
		}
	}
	if fmt.Sprint(moved) != "map[5s:f-1 35s:f-2]" {
		t.Errorf("moved at %v", moved)
	}
}
