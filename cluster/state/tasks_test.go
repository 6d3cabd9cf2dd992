package state

import (
	"slices"
	"testing"
	"time"
)

// withFilmJob begins a story with the segmented job j1.
func withFilmJob(t *testing.T) *story {
	st := agreed(t)
	st.ok(song("m1", "a.mp3", "one"))
	st.film("j1")
	return st
}

// beginAttempt assigns a task to n1 and returns the number of the attempt.
func (st *story) beginAttempt(task string, at time.Time) int {
	st.t.Helper()
	st.ok(AssignTasks{Assignments: []Assignment{{Task: TaskID(task), Node: "n1"}}, At: at})
	return st.task(task).Attempt
}

// wantTaskStates checks the tasks of j1, in their order.
func (st *story) wantTaskStates(want ...TaskState) {
	st.t.Helper()
	var got []TaskState
	for k := range st.s.View().TasksOf("j1") {
		got = append(got, k.State)
	}
	if !slices.Equal(got, want) {
		st.t.Errorf("got tasks %v, want %v", got, want)
	}
}

func TestTaskOfAssemblyWaitsForEveryRunningPart(t *testing.T) {
	parts := []string{"j1-1", "j1-2", "j1-a"}
	for i, last := range parts {
		st := withFilmJob(t)
		st.film("j2")
		st.beginAttempt(last, now)
		st.finish(parts[(i+1)%3], "n2", "a")
		st.finish(parts[(i+2)%3], "n2", "b")
		if got := st.task("j1-j").State; got != Blocked {
			t.Errorf("while %s runs: got %s, want blocked", last, got)
		}
		st.ok(FinishTask{Task: TaskID(last), Attempt: 1, Output: content("c"), Notes: []string{"note"}, At: now})
		st.wantTaskStates(Finished, Finished, Finished, Waiting)
		if j := st.job("j1"); !slices.Equal(j.Notes, []string{"note"}) || j.Modified != st.index {
			t.Errorf("got notes %q at index %d, want the part's note at %d", j.Notes, j.Modified, st.index)
		}
	}
}

func TestTasksOfADoneJobHoldNoOutput(t *testing.T) {
	st := withFilmJob(t)
	st.film("j2")
	for _, task := range []string{"j2-1", "j1-1", "j1-2", "j1-a", "j1-j"} {
		st.finish(task, "n1", task)
	}
	st.wantTaskStates(Finished, Finished, Finished, Finished)
	for k := range st.s.View().TasksOf("j1") {
		if k.Output != nil {
			t.Errorf("%s: got output %+v, want none", k.ID, k.Output)
		}
	}
	if !named(st.s.View(), content("j2-1").Blob.Ref) {
		t.Error("got no reference to the part of another job, want one")
	}
}

func TestTasksThatWereDroppedStayDropped(t *testing.T) {
	st := withFilmJob(t)
	st.finish("j1-a", "n2", "sound")
	st.beginAttempt("j1-1", now)
	later := now.Add(time.Minute)
	redo := ConvertWhole{Task: "j1-2", Attempt: st.beginAttempt("j1-2", now), Reason: "why", Log: "log",
		New: NewTask{Kind: Convert}, At: later}
	st.refused(redo, Invalid)
	redo.New.ID = "a-whole"
	st.ok(redo)
	st.wantTaskStates(Dropped, Dropped, Dropped, Dropped, Waiting)
	want := []Attempt{{1, "n1", Errored, "why", "log", now, later, false, false, FailedOther}}
	if got, other := st.task("j1-2").Tries, st.task("j1-1").Tries; !slices.Equal(got, want) || len(other) > 0 {
		t.Errorf("got attempts %+v and %+v, want %+v and none", got, other, want)
	}
	if j, kept := st.job("j1"), named(st.s.View(), content("sound").Blob.Ref); j.Whole != "why" || kept {
		t.Errorf("got reason %q and audio kept %t, want why and false", j.Whole, kept)
	}
	st.refused(FinishTask{Task: "j1-1", Attempt: 1, Output: content("late"), At: later}, Stale)
	st.ok(CancelJob{ID: "j1", Owner: "u1", At: later})
	st.ok(RetryJob{ID: "j1", Owner: "u1", At: later})
	st.wantTaskStates(Dropped, Dropped, Dropped, Dropped, Waiting)
}

func TestTasksThatMovedOnAreSkipped(t *testing.T) {
	st := withFilmJob(t)
	st.ok(FailTask{Task: "j1-1", Attempt: st.beginAttempt("j1-1", now), At: now})
	st.beginAttempt("j1-1", now)
	st.finish("j1-a", "n1", "sound")
	assignments := []Assignment{{Task: "gone", Node: "n2"}, {Task: "j1-1", Node: "n2"}, {Task: "j1-a", Node: "n2"}, {Task: "j1-2", Node: "n2"}}
	st.ok(AssignTasks{Assignments: assignments, At: now.Add(time.Hour)})
	st.wantTaskStates(Assigned, Assigned, Finished, Blocked)
	if j, k := st.job("j1"), st.task("j1-1"); k.Node != "n1" || j.Assigned != "n2" || !j.StartedAt.Equal(now) {
		t.Errorf("got the task on %s and the job on %s since %v, want n1, n2 and %v", k.Node, j.Assigned, j.StartedAt, now)
	}
	for _, other := range []int{1, 3} {
		st.refused(FinishTask{Task: "j1-1", Attempt: other, Output: content("late"), At: now}, Stale)
	}
	st.ok(ReleaseTasks{Releases: []Release{{Task: "j1-1", Attempt: 1}, {Task: "j1-a", Attempt: 1}, {Task: "j1-2", Attempt: 1}}, At: now})
	st.wantTaskStates(Assigned, Waiting, Finished, Blocked)
}
