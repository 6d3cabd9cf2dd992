package state

import "testing"

func stagedJob(t *testing.T, tasks ...NewTask) *story {
	st := agreed(t)
	st.ok(song("m1", "a.mp3", "one"))
	job := convert("j1")
	job.Tasks = tasks
	st.ok(job)
	return st
}

func stagedFilm(t *testing.T) *story {
	return stagedJob(t, NewTask{ID: "audio", Kind: Audio}, NewTask{ID: "first", Kind: Sample}, NewTask{ID: "second", Kind: Sample, Stage: 1},
		NewTask{ID: "segment", Kind: Segment, Stage: 2}, NewTask{ID: "join", Kind: Assembly, Stage: 2})
}

// startAttempt assigns a task, and returns the number of the attempt.
func (st *story) startAttempt(id TaskID) int {
	st.ok(AssignTasks{Assignments: []Assignment{{Task: id, Node: "n1"}}, At: now})
	return st.task(string(id)).Attempt
}

func TestStagesOpenInOrderAndSurviveARetry(t *testing.T) {
	st := stagedFilm(t)
	st.wantTaskStates(Waiting, Waiting, Blocked, Blocked, Blocked)
	st.ok(FinishTask{Task: "first", Attempt: st.startAttempt("first"), Measured: Measurement{Bytes: 7}, At: now})
	st.ok(FailTask{Task: "second", Attempt: st.startAttempt("second"), Final: true, At: now})
	st.ok(RetryJob{ID: "j1", Owner: "u1", At: now})
	st.wantTaskStates(Waiting, Finished, Waiting, Blocked, Blocked)
	if k := st.task("first"); k.Measured.Bytes != 7 || k.Output != nil {
		t.Errorf("got %+v, want Measured.Bytes 7 and Output nil", k)
	}
	st.finish("second", "n1", "")
	st.ok(ChooseCRF{Task: "segment", Attempt: st.startAttempt("segment"), CRF: 20.5})
	st.ok(ReleaseTasks{Releases: []Release{{Task: "segment", Attempt: 1}}, At: now})
	st.refused(ChooseCRF{Task: "segment", Attempt: 1, CRF: 30}, Stale)
	st.finish("segment", "n2", "video")
	st.wantTaskStates(Waiting, Finished, Finished, Finished, Blocked)
}

func TestStagesRepeatSegmentsThatMissTheSize(t *testing.T) {
	st := stagedFilm(t)
	for _, id := range []string{"audio", "first", "second"} {
		st.finish(id, "n1", id)
	}
	for range MaxAttempts { // they are no failures
		st.finish("segment", "n1", "video")
		attempt := st.startAttempt("join")
		st.refused(RefitSegments{Task: "join", Attempt: attempt, Segments: []Refit{{"audio", 25}}, At: now}, Invalid)
		st.ok(RefitSegments{Task: "join", Attempt: attempt, Segments: []Refit{{"segment", 25}}, At: now})
		st.wantTaskStates(Finished, Finished, Finished, Waiting, Blocked)
	}
	if k := st.task("segment"); k.Output != nil || k.Measured.CRF != 25 || st.job("j1").Refits != MaxAttempts {
		t.Errorf("got %+v of %+v", k, st.job("j1"))
	}
}

func TestStagesKeepSamplesForAWholeConversion(t *testing.T) {
	st := stagedFilm(t)
	st.finish("first", "n1", "")
	st.ok(ConvertWhole{Task: "audio", Attempt: st.startAttempt("audio"), New: NewTask{ID: "whole", Kind: Convert, Stage: 2}, At: now})
	st.wantTaskStates(Dropped, Finished, Waiting, Dropped, Dropped, Blocked)
	st.finish("second", "n1", "")
	st.wantTaskStates(Dropped, Finished, Finished, Dropped, Dropped, Waiting)
}

func TestStagesEndAnEstimateWithoutOutput(t *testing.T) {
	st := stagedJob(t, NewTask{ID: "last", Kind: Estimate})
	st.ok(FinishTask{Task: "last", Attempt: st.startAttempt("last"), Media: "out", Measured: Measurement{Bytes: 7}, At: now})
	if j := st.job("j1"); j.State != Done || !j.Estimate || j.Output != "" || j.Measured.Bytes != 7 {
		t.Errorf("got %+v", j)
	}
}
