package state

import (
	"testing"
	"time"
)

func TestTempFileThatIsKeptBecomesAnItem(t *testing.T) {
	st := agreed(t)
	st.ok(AddTempFile{ID: "in", Owner: "u1", Name: "film.mkv", Content: content("input"), Written: 7, At: now})
	st.ok(tempJob("j"))
	st.finishTask("j-t", "output", now)
	used := st.s.View().UsedBy("u1", now).Bytes
	st.refused(KeepTempFile{ID: "output", Owner: "u2", At: now}, NotFound)
	st.ok(KeepTempFile{ID: "output", Owner: "u1", At: now})
	st.ok(KeepTempFile{ID: "in", Owner: "u1", At: now})
	st.ok(Sweep{Limit: 10, At: now.Add(2 * TempFileRetention)})
	v := st.s.View()
	if got := v.UsedBy("u1", now).Bytes; got != used {
		t.Errorf("got %d bytes in use, want %d as before", got, used)
	}
	if m, ok := v.Media("output"); !ok || m.Original != "in" || m.From != "j" || m.Written != 7 {
		t.Errorf("got the result %+v, want a version of the input with its date", m)
	}
	if j, _ := v.Job("j"); !j.Kept || j.Output != "output" {
		t.Errorf("got the job %+v, want it to name the item", j)
	}
	for blob, copies := range v.Blobs() {
		if copies.Temporary {
			t.Errorf("%s is still temporary", blob.Ref.Short())
		}
	}
}

func TestTempFileThatIsKeptIsNamedLikeAnUpload(t *testing.T) {
	for _, c := range []struct{ there, id, name string }{{"input", "old", "film.mkv"}, {"other", "in", "film (2).mkv"}} {
		st := withTempFile(t)
		st.ok(AddMedia{ID: "old", Owner: "u1", Name: "film.mkv", Content: content(c.there), At: now})
		st.ok(tempJob("j"))
		st.ok(CancelJob{ID: "j", Owner: "u1", At: now})
		st.ok(KeepTempFile{ID: "in", Owner: "u1", At: now})
		j, _ := st.s.View().Job("j")
		if m, _ := st.s.View().Media(j.Input.Media); string(m.ID) != c.id || m.Name != c.name {
			t.Errorf("beside %q: got %s named %q, want %s named %q", c.there, m.ID, m.Name, c.id, c.name)
		}
		st.ok(RetryJob{ID: "j", Owner: "u1", At: now})
	}
}

func TestBatchIsCanceledWithoutOtherJobs(t *testing.T) {
	st := withTempFile(t)
	for id, batch := range map[string]BatchID{"done": "b", "queued": "b", "other": "b2"} {
		job := tempJob(id)
		job.Batch, job.Key = batch, id
		st.ok(job)
	}
	st.finishTask("done-t", "output", now)
	st.ok(CancelBatch{Batch: "b2", Owner: "u2", At: now})
	st.ok(CancelBatch{Batch: "b", Owner: "u1", At: now.Add(time.Second)})
	for id, want := range map[JobID]JobState{"done": Done, "queued": Canceled, "other": Queued} {
		if j, _ := st.s.View().Job(id); j.State != want {
			t.Errorf("%s: got %s, want %s", id, j.State, want)
		}
	}
}
