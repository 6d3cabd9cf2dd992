package state

import (
	"fmt"
	"strings"
	"testing"
)

// limitedTo is a mesh in which each user may have so many bytes, and u1 has a file of 10.
func limitedTo(t *testing.T, st *story, most int64) *story {
	t.Helper()
	all := usual
	all.Limits = Limits{Bytes: AtMost(most)}
	st.ok(SetSettings{Settings: all, At: now})
	file := song("m1", "a.mp3", "a")
	file.Content.Blob.Size = 10
	st.ok(file)
	return st
}

func (st *story) queue(id string, least int64, kinds ...TaskKind) {
	st.t.Helper()
	add := AddJob{ID: JobID(id), Owner: "u1", Media: "m1", Format: "wav", Recipe: id, Output: MediaID("new " + id), Least: least, At: now}
	for i, kind := range append(kinds, Convert)[:max(1, len(kinds))] {
		add.Tasks = append(add.Tasks, NewTask{ID: TaskID(fmt.Sprint(id, "-", i)), Kind: kind})
	}
	st.ok(add)
}

func (st *story) assign(task string) {
	st.t.Helper()
	st.ok(AssignTasks{Assignments: []Assignment{{Task: TaskID(task), Node: "n1"}}, At: now})
}

// makes has a task make something of that size.
func (st *story) makes(task string, size int64) {
	st.t.Helper()
	made := song("x", "x", task).Content
	made.Blob.Size = size
	st.assign(task)
	st.ok(FinishTask{Task: TaskID(task), Attempt: 1, Output: made, Media: MediaID("of " + task), At: now})
}

func (st *story) isNow(id string, want JobState) {
	st.t.Helper()
	j, _ := st.s.View().Job(JobID(id))
	if j.State != want || want == Failed && (!strings.Contains(j.Error, "your 100 bytes are ") || !strings.Contains(j.Error, ": delete files")) {
		st.t.Errorf("job %s is %s: %q, want %s", id, j.State, j.Error, want)
	}
}

func TestOutputQuotaLimitsConversions(t *testing.T) {
	st := limitedTo(t, upgraded(t), 100)
	for _, id := range []string{"a", "b", "c", "d"} { // each fits alone
		st.queue(id, 0)
	}
	st.makes("a-0", 40)
	st.makes("b-0", 51) // known only when it is done
	st.isNow("a", Done)
	st.isNow("b", Failed)
	st.makes("c-0", 50)
	st.isNow("c", Done)
	st.assign("d-0")
	st.isNow("d", Failed) // before anything is encoded
	if k, _ := st.s.View().Task("d-0"); k.Attempt != 0 {
		t.Errorf("it was tried %d times, want 0", k.Attempt)
	}
	if used := st.s.View().UsedBy("u1", now).Bytes; used != 100 {
		t.Errorf("%d bytes are taken, want 100", used)
	}
	st.refused(RetryJob{ID: "d", Owner: "u1", At: now}, Full)
	st.ok(RemoveMedia{ID: "of a-0", Owner: "u1", At: now})
	st.ok(RetryJob{ID: "d", Owner: "u1", At: now})
	st.makes("d-0", 40)
	st.isNow("d", Done)
}

func TestOutputQuotaCountsPendingConversions(t *testing.T) {
	st := limitedTo(t, upgraded(t), 100)
	st.queue("a", 50)
	st.queue("b", 40)
	many := AddJob{ID: "c", Owner: "u1", Media: "m1", Format: "wav", Least: 1, Tasks: []NewTask{{ID: "c", Kind: Convert}}, At: now}
	st.refused(many, Full)
	st.refused(BeginUpload{ID: "u", Owner: "u1", Size: 1, At: now}, Full)
	st.ok(CancelJob{ID: "b", Owner: "u1", At: now})
	st.queue("d", 40)
	st.makes("a-0", 60) // more than was thought; what is done goes first
	st.isNow("a", Done)
	st.assign("d-0")
	st.isNow("d", Failed)
}

func (st *story) partsOf(id string) { st.queue(id, 0, Audio, Segment, Segment, Assembly) }

func TestOutputQuotaStopsAFilmThatOutgrowsIt(t *testing.T) {
	st := limitedTo(t, upgraded(t), 100)
	st.partsOf("a")
	st.makes("a-0", 50)
	st.isNow("a", Running)
	st.makes("a-1", 41)
	st.isNow("a", Failed)
	if k, _ := st.s.View().Task("a-2"); k.State != GivenUp {
		t.Errorf("the next segment is %s, want %q", k.State, GivenUp)
	}
	for k := range st.s.View().TasksOf("a") {
		if k.Output != nil {
			t.Errorf("the mesh keeps what task %s made", k.ID)
		}
	}
}

func TestOlderMeshesTakeWhatConversionsMake(t *testing.T) {
	st := begin(t)
	for _, node := range []string{"n1", "n2"} {
		st.ok(RegisterNode{ID: NodeID(node), Name: "node" + node[1:], Level: OutputLevel - 1, At: now})
	}
	st.ok(RaiseLevel{To: OutputLevel - 1})
	limitedTo(t, st, 100)
	st.queue("a", 0)
	st.queue("b", 0)
	st.makes("a-0", 200)
	st.makes("b-0", 200)
	st.isNow("a", Done)
	st.isNow("b", Done)
}
