package schedule

import (
	"math"
	"testing"
	"time"

	"malla/cluster/state"
)

func TestDelayCountsTheWorkThatComesFirst(t *testing.T) {
	running := func(m *mesh) {
		m.long("bob", "long")
		m.assign(now.Add(-40*time.Second), "long", "n1")
	}
	for name, row := range map[string]struct {
		before   func(*mesh)
		nodes    []Node
		priority state.Priority
		want     float64
	}{
		"an idle mesh":                        {func(*mesh) {}, idle(2), state.Normal, 0},
		"the owner's jobs go first":           {func(m *mesh) { m.film("ana", "a", 10) }, idle(2), state.Normal, 300},
		"other users take turns":              {func(m *mesh) { m.film("bob", "b", 10) }, idle(2), state.Normal, 15},
		"a higher priority goes first":        {func(m *mesh) { m.film("bob", "b", 10) }, idle(2), state.Low, 300},
		"a lower priority waits":              {func(m *mesh) { m.film("ana", "a", 10) }, idle(2), state.High, 0},
		"a slow node takes longer":            {func(m *mesh) { m.film("ana", "a", 10) }, []Node{{ID: "n1", Slots: 2, Pace: 2}}, state.Normal, 600},
		"a running task keeps the only slot":  {running, idle(1), state.High, 60},
		"a running task keeps one of several": {running, idle(3), state.Normal, 5},
		"no node can run the other job": {func(m *mesh) { m.add("ana", "j", state.NewTask{ID: "k", Kind: state.Convert, Cost: 100, Needs: 2}) },
			[]Node{{ID: "n1", Slots: 1, Encoders: 1}}, state.Normal, 0},
	} {
		m := newMesh(t)
		row.before(m)
		job := Newcomer{Owner: "ana", Priority: row.priority, Queue: state.LongQueue, Work: 30}
		if got := Delay(m.s.View(), row.nodes, job, now); math.Abs(got-row.want) > 0.01 {
			t.Errorf("%s: got %v s, want %v", name, got, row.want)
		}
	}
}
