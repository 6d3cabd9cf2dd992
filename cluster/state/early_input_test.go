package state

import (
	"slices"
	"strings"
	"testing"
	"time"

	"malla/blobs"
)

var earlyBlob = blobs.Provisional([]byte("up"), 10*blobs.ChunkSize)

// storedUpTo records that the upload has n chunks, of which keep were recorded before.
func storedUpTo(keep, n int) SaveUpload {
	return SaveUpload{ID: "up", Owner: "u1", Begun: now, Keep: keep, Resumable: Resumable{
		Node: "n1", Generation: 1, Updated: now, Length: earlyBlob.Size, Chunks: make([]blobs.Ref, n-keep), Stored: int64(n) * blobs.ChunkSize,
	}}
}

// withEarlyJob returns a story with a job whose upload has two of ten chunks.
func withEarlyJob(t *testing.T) *story {
	st := agreed(t)
	st.ok(storedUpTo(0, 2))
	st.ok(SetEarlyInput{Upload: "up", Owner: "u1", EarlyInput: EarlyInput{Name: "a.mkv", Content: Content{Blob: earlyBlob}, Tail: content("tail").Blob}})
	job := tempJob("j")
	job.Media, job.Home, job.KeepsParts, job.Key = "up", "n1", true, "destination"
	job.Tasks = []NewTask{
		{ID: "extract", Kind: Extract}, {ID: "piece", Kind: AudioPiece, Awaits: WholeInput}, {ID: "audio", Kind: Audio, Awaits: WholeInput},
		{ID: "first", Kind: Segment, Awaits: 2 * blobs.ChunkSize}, {ID: "last", Kind: Segment, Awaits: 5 * blobs.ChunkSize}, {ID: "join", Kind: Assembly},
	}
	st.ok(job)
	return st
}

func (st *story) wantDue(ids string) {
	st.t.Helper()
	var got []string
	for k := range st.s.View().TasksWaiting() {
		got = append(got, string(k.ID))
	}
	if slices.Sort(got); strings.Join(got, " ") != ids {
		st.t.Errorf("got the waiting tasks %q, want %q", got, ids)
	}
}

func imported(confirms blobs.Ref) AddTempFile {
	return AddTempFile{ID: "in", Owner: "u1", Name: "a.mkv", Content: content("input"), Uploads: []string{"up"}, Confirms: confirms, At: now}
}

func TestEarlyTasksWaitForTheirBytesAndGetOneAttempt(t *testing.T) {
	st := withEarlyJob(t)
	st.wantDue("extract first")
	st.ok(AssignTasks{Assignments: []Assignment{{Task: "first", Node: "n1"}}, At: now})
	st.ok(ReleaseTasks{Releases: []Release{{Task: "first", Attempt: 1, Cause: Moved}}, At: now})
	st.finishTask("extract", "extracted", now)
	st.ok(storedUpTo(2, 5))
	st.wantDue("last")
	if !named(st.s.View(), content("tail").Blob.Ref) || named(st.s.View(), earlyBlob.Ref) {
		t.Error("got other blobs, want the tail kept, and no copies of a provisional blob")
	}
	st.ok(imported(earlyBlob.Ref))
	st.wantDue("first last piece")
	st.finishTask("piece", "encoded", now)
	st.wantDue("audio first last")
	again := tempJob("again")
	again.Key = "destination"
	if got := st.ok(again); got != "j" || named(st.s.View(), content("tail").Blob.Ref) {
		t.Errorf("got the job %s, want the early one, without its tail", got)
	}
}

func TestEarlyJobEndsWithItsUpload(t *testing.T) {
	for name, cmd := range map[string]Command{
		"it was not confirmed":  imported(blobs.Ref{}),
		"it was canceled":       RemoveUpload{ID: "up", Node: "n1", Generation: 1},
		"it was refused":        EndUploads{IDs: []string{"up"}},
		"a chunk is sent again": storedUpTo(1, 3),
	} {
		st := withEarlyJob(t)
		st.ok(cmd)
		if j, _ := st.s.View().Job("j"); j.State != Canceled || named(st.s.View(), content("tail").Blob.Ref) {
			t.Errorf("%s: got a job that is %s, want it canceled, and the tail released", name, j.State)
		}
	}
}

func TestEarlyJobWithoutItsClientKeepsNoOtherOut(t *testing.T) {
	st := withEarlyJob(t)
	at := &tx{records: st.s.View().records}
	if soon, late := at.countStopped("u1", now), at.countStopped("u1", now.Add(time.Hour)); soon != 0 || late != 1 {
		t.Errorf("got %d stopped jobs at once and %d after an hour, want 0 and 1", soon, late)
	}
	st.ok(AddTempFile{ID: "in", Owner: "u1", Name: "a.mkv", Content: content("another version"), At: now})
	again := tempJob("again")
	again.Key = "destination"
	st.ok(again)
	if j, _ := st.s.View().Job("j"); j.State != Canceled {
		t.Errorf("got a job that is %s, want it canceled by the one with its key", j.State)
	}
}

func TestEarlyInputIsOnlyForTemporaryJobsOfItsOwner(t *testing.T) {
	st := withEarlyJob(t)
	other, lasting := tempJob("a"), tempJob("b")
	other.Media, other.Owner, lasting.Media, lasting.Temporary = "up", "u2", "up", false
	st.refused(other, NotFound)
	st.refused(lasting, NotFound)
	st.refused(SetEarlyInput{Upload: "up", Owner: "u2"}, NotFound)
}

func TestTempResultWithOneCopyKeepsItsParts(t *testing.T) {
	st := withEarlyJob(t)
	st.ok(imported(earlyBlob.Ref))
	for _, id := range []TaskID{"extract", "piece", "audio", "first", "last", "join"} {
		st.finishTask(id, "of "+string(id), now)
	}
	part := content("of last").Blob.Ref
	if f, _ := st.s.View().TempFile("u1", "of join"); !f.copies().Single || !named(st.s.View(), part) || named(st.s.View(), content("of piece").Blob.Ref) {
		t.Errorf("got %+v, want one copy, and only the parts that are joined", f)
	}
	st.ok(RetryJob{ID: "j", Owner: "u1", At: now})
	st.wantDue("join")
	st.ok(AssignTasks{Assignments: []Assignment{{Task: "join", Node: "n1"}}, At: now})
	st.ok(FinishTask{Task: "join", Attempt: 2, Output: content("again"), Media: "again", At: now})
	st.ok(RemoveTempFiles{Owner: "u1", IDs: []MediaID{"again"}})
	if v := st.s.View(); named(v, part) || named(v, content("of join").Blob.Ref) {
		t.Error("got a part or the first result, want them released")
	}
	st.refused(RetryJob{ID: "j", Owner: "u1", At: now}, Conflict)
}

func TestAudioInputsAreDroppedOnceTheAudioIsFinished(t *testing.T) {
	st := withEarlyJob(t)
	st.ok(imported(earlyBlob.Ref))
	st.finishTask("extract", "extracted", now)
	st.finishTask("piece", "encoded", now)
	st.finishTask("audio", "rest", now)
	for output, want := range map[string]bool{"extracted": false, "encoded": false, "rest": true} {
		if got := named(st.s.View(), content(output).Blob.Ref); got != want {
			t.Errorf("%s is kept: got %t, want %t", output, got, want)
		}
	}

	st.ok(AssignTasks{Assignments: []Assignment{{Task: "first", Node: "n1"}}, At: now})
	st.ok(FailTask{Task: "first", Attempt: 1, Cause: Errored, Reason: "it broke", Final: true, At: now})
	st.ok(RetryJob{ID: "j", Owner: "u1", At: now})
	st.wantDue("first last")
}
