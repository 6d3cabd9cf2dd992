package state

import (
	"fmt"
	"slices"
	"testing"
)

// duplicated begins a story in which n1 runs attempt 1 of j1-1, and n2 attempt 2.
func duplicated(t *testing.T) *story {
	st := withFilmJob(t)
	st.beginAttempt("j1-1", now)
	st.ok(AssignTasks{Assignments: []Assignment{{Task: "j1-1", Node: "n2", Beside: 1}}, At: now})
	return st
}

// attempts returns the running attempts, as each node sees them.
func (st *story) attempts() string {
	var all []string
	for _, node := range []NodeID{"n1", "n2"} {
		for k := range st.s.View().TasksOn(node) {
			all = append(all, fmt.Sprint(k.Node, ":", k.Attempt))
		}
	}
	if count := len(slices.Collect(st.s.View().TasksAssigned())); count != len(all) {
		st.t.Errorf("%d attempts are assigned, but the nodes have %v", count, all)
	}
	return fmt.Sprint(all)
}

func TestDuplicateFirstResultCounts(t *testing.T) {
	for first, want := range map[int]struct {
		node  NodeID
		tries int
	}{1: {"n1", 0}, 2: {"n2", 1}} {
		st := duplicated(t)
		st.ok(FinishTask{Task: "j1-1", Attempt: first, Output: content("first"), At: now})
		st.refused(FinishTask{Task: "j1-1", Attempt: 3 - first, Output: content("second"), At: now}, Stale)
		k := st.task("j1-1")
		if k.Node != want.node || len(k.Tries) != want.tries || k.Output.Blob != content("first").Blob || st.attempts() != "[]" {
			t.Errorf("attempt %d is first: got %+v, and %s run", first, k, st.attempts())
		}
	}
}

func TestDuplicateOutlivesTheOtherAttempt(t *testing.T) {
	for name, c := range map[string]struct {
		end  Command
		want string
	}{
		"the first is lost":         {ReleaseTasks{Releases: []Release{{Task: "j1-1", Attempt: 1}}, At: now}, "[n2:2]"},
		"the second is lost":        {ReleaseTasks{Releases: []Release{{Task: "j1-1", Attempt: 2}}, At: now}, "[n1:1]"},
		"the second blames a file":  {FailTask{Task: "j1-1", Attempt: 2, Final: true, Reason: "damaged", At: now}, "[n1:1]"},
		"the second's node is gone": {RemoveNode{ID: "n2", At: now}, "[n1:1]"},
	} {
		st := duplicated(t)
		st.ok(c.end)
		if got := st.attempts(); got != c.want || st.job("j1").State != Running {
			t.Errorf("%s: got %s in a job that is %s, want %s", name, got, st.job("j1").State, c.want)
		}
		st.ok(ReleaseTasks{Releases: []Release{{Task: "j1-1", Attempt: st.task("j1-1").Attempt}}, At: now})
		if got := st.beginAttempt("j1-1", now); got != 3 {
			t.Errorf("%s: the next attempt is %d, want an unused number", name, got)
		}
	}
}

func TestDuplicateEndsWithItsJob(t *testing.T) {
	st := duplicated(t)
	st.ok(CancelJob{ID: "j1", Owner: "u1", At: now})
	if got := st.attempts(); got != "[]" {
		t.Errorf("got %s, want none", got)
	}
}

func TestDuplicateOfAnOutdatedPlanIsSkipped(t *testing.T) {
	st := withFilmJob(t)
	st.beginAttempt("j1-1", now)
	st.ok(AssignTasks{At: now, Assignments: []Assignment{
		{Task: "j1-1", Node: "n2", Beside: 7}, {Task: "j1-1", Node: "n1", Beside: 1}, {Task: "j1-2", Node: "n2", Beside: 1},
	}})
	if got := st.attempts(); got != "[n1:1]" {
		t.Errorf("got %s, want only the first attempt", got)
	}
}

func TestDuplicatesAndPacesNeedTheirLevel(t *testing.T) {
	for _, c := range []Command{
		AssignTasks{Assignments: []Assignment{{Task: "t", Node: "n2", Beside: 1}}}, RecordPaces{},
		ReleaseTasks{Releases: []Release{{Avoid: true}}}, AddJob{Tasks: []NewTask{{Reads: 1}}},
	} {
		if got := c.(interface{ level() int }).level(); got != PreserveLevel {
			t.Errorf("%T: got level %d", c, got)
		}
	}
}
