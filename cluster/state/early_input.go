package state

import (
	"math"
	"time"

	"malla/blobs"
)

// A temporary conversion may begin while its input is still being uploaded. The job then names the upload, and has a
// provisional blob. When the upload is imported, the job gets the real input, or is canceled.

// An EarlyInput is what is known about a film before its upload is complete. Since [FilmLevel].
type EarlyInput struct {
	Name    string     `json:"name"`
	Content Content    `json:"content"` // with a provisional blob, and an index that may be rough
	Tail    blobs.Blob `json:"tail"`    // the end of the file, which was sent ahead
}

// SetEarlyInput lets jobs use an unfinished upload as their input. It does nothing if they already can.
type SetEarlyInput struct {
	Upload string `json:"upload"`
	Owner  UserID `json:"owner"`
	EarlyInput
}

func (SetEarlyInput) level() int { return FilmLevel }

func (c SetEarlyInput) apply(t *tx) (string, error) {
	u, _ := t.view().Upload(c.Upload)
	switch {
	case u.Owner != c.Owner || u.Resumable == nil || u.Released:
		return "", errNoUpload
	case !c.Content.Blob.Ref.IsProvisional() || c.Content.Blob.Size != u.Resumable.Length || c.Tail.Ref.IsZero():
		return "", Errorf(Invalid, "an early input needs a provisional blob of the upload's size, and its end")
	case u.Early == nil:
		u.Early = &c.EarlyInput
		uploads.put(t, &u)
	}
	return c.Upload, nil
}

// EarlyInput returns the owner's unfinished upload with this ID in the form that conversions read.
func (v *View) EarlyInput(owner UserID, id MediaID) (Media, bool) {
	u, _ := v.Upload(string(id))
	if u.Early == nil || u.Owner != owner {
		return Media{}, false
	}
	return Media{ID: id, Owner: owner, Name: u.Early.Name, Content: u.Early.Content, CreatedAt: u.Begun}, true
}

// UploadOf returns the upload that is still bringing the input of a job.
func (v *View) UploadOf(j *Job) (Upload, bool) {
	if j == nil || !j.Temporary {
		return Upload{}, false
	}
	u, _ := v.Upload(string(j.Input.Media))
	return u, u.Early != nil
}

// EarlyJobs returns the unfinished jobs that have begun on an upload.
func (v *View) EarlyJobs(u *Upload) (all []*Job) {
	if u == nil || u.Early == nil {
		return nil
	}
	for j := range jobs.Each(v.records, "temporary", tempInputKey(u.Owner, u.Early.Content.Blob)) {
		if !j.Ended() {
			all = append(all, j)
		}
	}
	return all
}

// WholeInput as [Task].Awaits makes a task wait until the upload is imported.
const WholeInput = math.MaxInt64

// AwaitedUpload is the reason of an attempt that was handed back until the upload is complete. Its node is not to blame.
const AwaitedUpload = "it could not be done before the upload was complete"

// lacksBytes reports whether a task must wait for more of an upload. It gets only one attempt without the whole
// input, since that cannot show what is to blame for a failure.
func (k *Task) lacksBytes(u *Upload) bool { return k.Awaits > u.Resumable.Stored || len(k.Tries) > 0 }

// advanceEarlyJobs queues the tasks whose bytes have arrived.
func (t *tx) advanceEarlyJobs(u *Upload) {
	for _, j := range t.view().EarlyJobs(u) {
		t.openStage(j.ID)
	}
}

// completeEarlyJobs gives the jobs of an upload the file that it has become.
func (t *tx) completeEarlyJobs(u *Upload, id MediaID, content Content) {
	for _, old := range t.view().EarlyJobs(u) {
		j := *old
		j.Input.Media, j.Input.Content, j.Modified = id, &content, t.index
		jobs.put(t, &j)
		t.openStage(j.ID)
	}
}

// earlyJobsOf returns the owner's jobs that wait for an upload.
func (t *tx) earlyJobsOf(owner UserID) (all []*Job) {
	for u := range t.view().Uploads() {
		if u.Owner == owner {
			all = append(all, t.view().EarlyJobs(u)...)
		}
	}
	return all
}

// Stopped reports whether a resumable upload has stored nothing for minutes.
func (u *Upload) Stopped(now time.Time) bool { return now.Sub(u.Resumable.Updated) > 2*time.Minute }

// countStopped counts the owner's jobs whose upload has stopped. They cannot finish, so they must not keep others out.
func (t *tx) countStopped(owner UserID, now time.Time) (n int64) {
	for _, j := range t.earlyJobsOf(owner) {
		if u, _ := t.view().UploadOf(j); u.Stopped(now) {
			n++
		}
	}
	return n
}

// cancelAbandonedJobs cancels the jobs with the key of c that wait for the upload of another input.
func (t *tx) cancelAbandonedJobs(c AddJob) {
	for _, j := range t.earlyJobsOf(c.Owner) {
		if c.Key != "" && j.Key == c.Key && j.Input.Media != c.Media && c.Tasks[len(c.Tasks)-1].Kind != Estimate {
			t.endJob(j, Canceled, withdrawn("replaced by a request with another input"), c.At)
		}
	}
}

// Why jobs that began early are canceled.
const (
	uploadEnded   = "the upload of its input was not completed"
	uploadDiffers = "its input is not as it seemed during the upload, so the conversion must be requested again"
)

// dropEarlyInput cancels the jobs that still name an upload. The caller saves or drops u.
func (t *tx) dropEarlyInput(u *Upload, reason string) {
	for _, j := range t.view().EarlyJobs(u) {
		t.endJob(j, Canceled, withdrawn(reason), latest(j.CreatedAt, j.StartedAt, u.Resumable.Updated))
	}
	u.Early = nil
}

func latest(times ...time.Time) (last time.Time) {
	for _, at := range times {
		if at.After(last) {
			last = at
		}
	}
	return last
}

func (u *Upload) referencedBlobs() blobRefs {
	if u.Early == nil {
		return blobRefs{}
	}
	return blobRefs{u.Early.Tail.Ref, u.Early.Content.Index.Ref}
}
