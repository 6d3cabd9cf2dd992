package schedule

import (
	"testing"
	"time"

	"malla/cluster/state"
)

// TestClocksThatAreAhead hold up no task: the leader's clock counts, and times in
// the state come from others.
func TestClocksThatAreAhead(t *testing.T) {
	ahead := now.Add(5 * time.Minute)
	fails := func(m *mesh, at time.Time) {
		m.assign(now, "t", "n1")
		m.do(state.FailTask{Task: "t", Attempt: 1, Reason: "boom", At: at})
	}
	for _, row := range []struct {
		name  string
		story func(*mesh)
		want  string
	}{
		{"a job that was asked for at a node that is ahead", func(m *mesh) { m.at = ahead; m.long("ana", "t") }, "t>n1"},
		{"a task that was taken from its node by a leader that was ahead", func(m *mesh) {
			m.long("ana", "t")
			m.assign(now, "t", "n1")
			m.do(state.ReleaseTasks{Releases: []state.Release{{Task: "t", Attempt: 1}}, At: ahead})
		}, "t>n1"},
		{"a task that failed a moment ago waits", func(m *mesh) { m.long("ana", "t"); fails(m, now) }, ""},
		{"so it does where the clocks differ a little", func(m *mesh) { m.long("ana", "t"); fails(m, now.Add(5*time.Second)) }, ""},
		{"a task that failed on a node that is ahead", func(m *mesh) { m.long("ana", "t"); fails(m, ahead) }, "t>n1"},
		{"a job that somebody tries again at a node that is ahead", func(m *mesh) {
			m.long("ana", "t")
			m.assign(now, "t", "n1")
			m.do(state.FailTask{Task: "t", Attempt: 1, Reason: "boom", Final: true, At: now.Add(-time.Hour)})
			m.do(state.RetryJob{ID: "job-t", Owner: "ana", At: ahead})
		}, "t>n1"},
	} {
		t.Run(row.name, func(t *testing.T) {
			m := newMesh(t)
			row.story(m)
			if got := written(Plan(m.s.View(), Mesh{Nodes: idle(1)}, now)); got != row.want {
				t.Errorf("got %q, want %q", got, row.want)
			}
		})
	}
}

func TestSuspensionLastsAtMostAnHour(t *testing.T) {
	for until, want := range map[time.Duration]bool{-time.Second: false, time.Minute: true, time.Hour: true, 8 * 24 * time.Hour: false} {
		if got := isExcluded(state.Node{AsideUntil: now.Add(until)}, now); got != want {
			t.Errorf("aside for another %v: %v, want %v", until, got, want)
		}
	}
}
