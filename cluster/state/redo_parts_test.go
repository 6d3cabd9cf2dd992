package state

import "testing"

func TestFaultyNodeIsPausedAndOnlyItsPartsAreRepeated(t *testing.T) {
	st := stagedJob(t, NewTask{ID: "passed", Kind: Segment}, NewTask{ID: "running", Kind: Segment}, NewTask{ID: "wrong", Kind: Segment},
		NewTask{ID: "join", Kind: Assembly})
	st.ok(FinishTask{Task: "passed", Attempt: st.startAttempt("passed"), At: now})
	st.startAttempt("running")
	st.ok(FailTask{Task: "wrong", Attempt: st.startAttempt("wrong"), WrongPictures: true, At: now})
	st.ok(AssignTasks{Assignments: []Assignment{{Task: "wrong", Node: "n2"}}, At: now})
	st.ok(FinishTask{Task: "wrong", Attempt: 2, Faulty: []NodeID{"n1"}, At: now})
	st.wantTaskStates(Waiting, Waiting, Finished, Blocked)
	st.refused(FinishTask{Task: "running", Attempt: 1, At: now}, Stale)
	st.refused(RedoParts{Task: "passed", Attempt: st.startAttempt("passed"), Parts: []TaskID{"wrong"}, At: now}, Invalid)
}
