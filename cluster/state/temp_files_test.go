package state

import (
	"testing"
	"time"
)

func withTempFile(t *testing.T) *story {
	st := agreed(t)
	st.ok(AddTempFile{ID: "in", Owner: "u1", Name: "film.mkv", Content: content("input"), At: now})
	return st
}

func tempJob(id string) AddJob {
	job := convert(id)
	job.Media, job.Temporary = "in", true
	return job
}

func (st *story) finishTask(id TaskID, output string, at time.Time) {
	st.ok(AssignTasks{Assignments: []Assignment{{Task: id, Node: "n1"}}, At: at})
	st.ok(FinishTask{Task: id, Attempt: 1, Output: content(output), Media: MediaID(output), At: at})
}

func TestTempFilesCountUntilTheyExpire(t *testing.T) {
	library := agreed(t).s.View()
	st := withTempFile(t)
	st.ok(tempJob("j"))
	st.finishTask("j-t", "output", now.Add(time.Hour))
	for _, c := range []struct {
		hours time.Duration
		bytes int64
	}{{25, 11}, {26, 0}} {
		st.ok(Sweep{Limit: 10, At: now.Add(c.hours * time.Hour)})
		v := st.s.View()
		if got := v.UsedBy("u1", now).Bytes - library.UsedBy("u1", now).Bytes; got != c.bytes || v.CountMedia("u1", "") != library.CountMedia("u1", "") {
			t.Errorf("after %d h: %d bytes and %d items", c.hours, got, v.CountMedia("u1", ""))
		}
		for _, file := range []string{"input", "output"} {
			if kept := named(v, content(file).Blob.Ref); kept != (c.bytes > 0) {
				t.Errorf("after %d h, the %s is kept: %t, want %v", c.hours, file, kept, (c.bytes > 0))
			}
		}
	}
}

func TestTempFileIsOnlyForTemporaryJobsOfItsOwner(t *testing.T) {
	st := withTempFile(t)
	other, lasting := tempJob("a"), tempJob("b")
	other.Owner, lasting.Temporary = "u2", false
	st.refused(other, NotFound)
	st.refused(lasting, NotFound)
	st.ok(RemoveTempFiles{Owner: "u2", IDs: []MediaID{"in"}})
	st.ok(tempJob("c"))
}

func TestTempJobIsResumed(t *testing.T) {
	st := withTempFile(t)
	want := func(job AddJob, id string) {
		t.Helper()
		if got := st.ok(job); got != id {
			t.Errorf("got job %s, want %s", got, id)
		}
	}
	keyed, other := tempJob("keyed"), tempJob("other")
	keyed.Key, other.Recipe = "k", "mp3"
	want(tempJob("a"), "a")
	want(tempJob("b"), "a")
	want(keyed, "keyed")
	want(other, "other")
	st.finishTask("a-t", "output", now)
	want(tempJob("c"), "a")
	st.ok(RemoveTempFiles{Owner: "u1", IDs: []MediaID{"output"}})
	want(tempJob("d"), "d")
	st.ok(CancelJob{ID: "d", Owner: "u1", At: now})
	want(tempJob("e"), "e")
}

func TestTempJobKeepsItsSegmentsAsLongAsItsInput(t *testing.T) {
	st := withTempFile(t)
	job := tempJob("a")
	job.Tasks = []NewTask{{ID: "s1", Kind: Segment}, {ID: "s2", Kind: Segment}, {ID: "join", Kind: Assembly}}
	st.ok(job)
	st.finishTask("s1", "segment", now)
	fail := func(attempt int) {
		st.ok(AssignTasks{Assignments: []Assignment{{Task: "s2", Node: "n1"}}, At: now})
		st.ok(FailTask{Task: "s2", Attempt: attempt, Reason: "broken", Final: true, At: now})
	}
	fail(1)
	id := st.ok(tempJob("b"))
	if k, _ := st.s.View().Task("s1"); id != "a" || k.Output == nil {
		t.Errorf("job %s, first segment %+v, want id \"a\"", id, k)
	}
	fail(2)
	st.ok(RemoveTempFiles{Owner: "u1", IDs: []MediaID{"in"}})
	st.refused(RetryJob{ID: "a", Owner: "u1", At: now}, Conflict)
	if named(st.s.View(), content("segment").Blob.Ref) {
		t.Error("the segment is still kept")
	}
}

func TestTempJobIsReplacedByOtherOptions(t *testing.T) {
	st := withTempFile(t)
	for _, c := range [][3]string{{"old", "k", "av1"}, {"elsewhere", "k2", "av1"}, {"new", "k", "h264"}, {"estimate", "k", "vp9"}} {
		job := tempJob(c[0])
		if job.Key, job.Recipe = c[1], c[2]; c[0] == "estimate" {
			job.Tasks[0].Kind = Estimate
		}
		st.ok(job)
	}
	for id, want := range map[JobID]JobState{"old": Canceled, "elsewhere": Queued, "new": Queued} {
		if j, _ := st.s.View().Job(id); j.State != want {
			t.Errorf("job %s is %s, want %s", id, j.State, want)
		}
	}
	st.finishTask("new-t", "output", now)
	last := tempJob("last")
	last.Key = "k"
	if st.ok(last); named(st.s.View(), content("output").Blob.Ref) {
		t.Error("the replaced result is still kept")
	}
}

func TestTempDataIsNotInABackup(t *testing.T) {
	st := withTempFile(t)
	job := tempJob("a")
	job.Tasks = []NewTask{{ID: "s1", Kind: Segment}, {ID: "join", Kind: Assembly}}
	st.ok(job)
	st.finishTask("s1", "segment", now)
	backup := st.s.View().Backup().view
	for _, file := range []string{"input", "segment"} {
		if ref := content(file).Blob.Ref; named(backup, ref) || !named(st.s.View(), ref) {
			t.Errorf("the %s is in the backup, or no longer in the state", file)
		}
	}
}

func TestTempJobThatReplacesEndsWithAnObjectionAndNoOutput(t *testing.T) {
	const why = OriginalKept + "it would grow."
	st := withTempFile(t)
	job, ofLibrary := tempJob("j"), convert("k")
	job.Replacement, ofLibrary.Replacement = &Replacement{MaxPercent: 80}, &Replacement{}
	st.ok(AddMedia{ID: "m1", Owner: "u1", Name: "a.mkv", Content: content("a"), At: now})
	st.refused(ofLibrary, Invalid)
	st.ok(job)
	st.ok(AssignTasks{Assignments: []Assignment{{Task: "j-t", Node: "n1"}}, At: now})
	st.ok(KeepOriginal{Task: "j-t", Attempt: 1, Objection: why, At: now})
	if j, _ := st.s.View().Job("j"); j.State != Done || j.Output != "" || j.Objection() != why || job.level() != PreserveLevel {
		t.Errorf("got %+v, want a completed job with the objection", j)
	}
}

func TestTempJobIsFoundWhileARequestWouldContinueIt(t *testing.T) {
	st, job := withTempFile(t), tempJob("j")
	has := func(key string) bool { return st.s.View().HasTempJob("u1", content("input").Blob, key, job.Recipe) }
	st.ok(job)
	if !has("") || has("another destination") {
		t.Errorf("got %t, and %t with another key, want only the first", has(""), has("another destination"))
	}
	st.ok(CancelJob{ID: "j", Owner: "u1", At: now})
	if has("") {
		t.Error("got a canceled job, want none")
	}
}

func TestTempJobWithOtherOptionsFreesThePartsAndTheResult(t *testing.T) {
	st, job := withTempFile(t), tempJob("j")
	job.Key, job.Tasks = "k", []NewTask{{ID: "s1", Kind: Segment}, {ID: "join", Kind: Assembly}}
	freed := func(key, recipe string) int {
		return int(st.s.View().ReplacedBytes("u1", content("input").Blob, key, recipe))
	}
	st.ok(job)
	st.finishTask("s1", "segment", now)
	if got, want := [3]int{freed("k", "av1"), freed("k", job.Recipe), freed("elsewhere", "av1")}, [3]int{len("segment")}; got != want {
		t.Errorf("other options, the same, and another destination: got %v bytes, want %v", got, want)
	}
	st.finishTask("join", "the result", now)
	if got := freed("k", "av1"); got != len("the result") {
		t.Errorf("got %d bytes, want those of the result", got)
	}
}
