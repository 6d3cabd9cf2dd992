package state

import (
	"time"

	"malla/blobs"
)

// Temporary data stays on the node that received or made it, and parts of a film also go to the node that will join
// them. So no node sends a byte twice.

// tempCopies returns the copies of temporary data that these nodes have stored. Either may be empty.
func tempCopies(maker, home NodeID) blobs.Copies {
	return blobs.Copies{Temporary: true, First: [2]string{string(maker), string(home)}}
}

func (f *TempFile) copies() blobs.Copies {
	c := tempCopies(f.Node, f.Home)
	c.Single = f.Single
	return c
}

// outputCopies returns the copies of a task's output.
func (j *Job) outputCopies(k *Task) blobs.Copies {
	if j.Home == "" {
		return blobs.Copies{Temporary: j.Temporary}
	}
	return tempCopies(k.Node, j.Home)
}

// HasSingleCopy reports whether one copy of a task's output is enough, because it can be joined again.
func (j *Job) HasSingleCopy(k *Task) bool { return j.KeepsParts && k.Kind == Assembly }

// placeResult records where a job's last task has stored its result, and drops the parts unless they stand in for
// a second copy.
func (t *tx) placeResult(j *Job, k *Task, id MediaID) {
	f, ok := t.view().TempFile(j.Owner, id)
	if ok && j.Home != "" {
		f.Node, f.Home, f.Single = k.Node, j.Home, j.HasSingleCopy(k)
		tempFiles.put(t, &f)
	}
	for _, part := range collect(tasks.Each(t.records, "job", key(string(j.ID)))) {
		if part.Output != nil && (!f.Single || part.Kind.PreparesAudio()) {
			tasks.put(t, part.with(func(k *Task) { k.Output = nil }))
		}
	}
}

// reopen drops the result of a finished job that has kept its parts, and returns the job as if its assembly had
// failed. It returns any other job as it is.
func (t *tx) reopen(old *Job) *Job {
	f, _ := t.view().TempFile(old.Owner, old.Output)
	if old.State != Done || !f.Single {
		return old
	}
	tempFiles.drop(t, &f)
	j := *old
	j.State, j.Output, j.OutputName, j.OutputSize, j.OutputRef, j.FinishedAt = Failed, "", "", 0, blobs.Ref{}, time.Time{}
	return &j
}

// tempBlobs yields the blobs of temporary files and early inputs. It returns false if yield did.
func (v *View) tempBlobs(yield func(blobs.Blob, blobs.Copies) bool) bool {
	for f := range tempFiles.Each(v.records, "id", "") {
		if !f.Content.yieldBlobs(f.copies(), yield) {
			return false
		}
	}
	for u := range v.Uploads() {
		if u.Early == nil {
			continue
		}
		if copies := tempCopies(u.Resumable.Node, ""); !yield(u.Early.Tail, copies) || !u.Early.Content.yieldBlobs(copies, yield) {
			return false
		}
	}
	return true
}
