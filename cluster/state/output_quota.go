package state

import (
	"math"
	"time"
)

// OutputLevel is the first format level at which the output of conversions is subject to the
// owner's quota, like uploads.
const OutputLevel = 7

// reservedOutput returns the minimum total output size of the owner's jobs in state s.
func (v *View) reservedOutput(owner UserID, s JobState) int64 {
	return jobs.Sum(v.records, "least", key(string(owner), string(s)))
}

// CheckOutputQuota returns a Full error if finished output of the given size exceeds the owner's
// quota. Space reserved for unfinished jobs does not count, because finished work has priority.
func (v *View) CheckOutputQuota(owner UserID, size int64) error {
	return v.checkOutputQuota(owner, size, 0)
}

// RoomOf returns the largest output in bytes that passes [View.CheckOutputQuota].
func (v *View) RoomOf(owner UserID) int64 {
	most, limited := v.LimitsOf(owner).Bytes.Max()
	if !limited {
		return math.MaxInt64
	}
	used := v.UsedBy(owner, time.Time{})
	return max(0, most-(used.Bytes-used.Making))
}

// checkOutputQuota is like CheckOutputQuota, but counts others bytes as reserved for other jobs.
func (v *View) checkOutputQuota(owner UserID, size, others int64) error {
	most, limited := v.LimitsOf(owner).Bytes.Max()
	if v.Level() < OutputLevel || !limited || size <= 0 {
		return nil
	}
	used := v.UsedBy(owner, time.Time{})
	left := max(0, most-(used.Bytes-used.Making+others))
	if size <= left {
		return nil
	}
	const cure = "delete files and empty the trash, or ask an administrator for more, then try again"
	if left == 0 {
		return Errorf(Full, "There is no room for the output, your %s are used up: "+cure, sizeText(most))
	}
	return Errorf(Full, "The output takes %s or more, and %s of your %s are left: "+cure, sizeText(size), sizeText(left), sizeText(most))
}

// failIfNoQuota fails a queued job whose output no longer fits the owner's quota, before anything is
// encoded. It reports whether it did.
func (t *tx) failIfNoQuota(k *Task, at time.Time) bool {
	j := jobs.Get(t.records, "id", key(string(k.Job)))
	if j.State != Queued {
		return false
	}
	err := t.view().checkOutputQuota(j.Owner, max(1, j.Least), t.view().reservedOutput(j.Owner, Running))
	if err != nil {
		t.awaitRoom(j, t.view().RoomOf(j.Owner), at)
		t.endJob(j, Failed, refusedOutput(err), at)
	}
	return err != nil
}

// failIfOverQuota fails a job whose finished parts already exceed the owner's quota, so that the rest is
// not encoded. It reports whether it did.
func (t *tx) failIfOverQuota(j *Job, at time.Time) bool {
	sum := int64(0)
	for k := range tasks.Each(t.records, "job", key(string(j.ID))) {
		if k.Output != nil && !k.Kind.PreparesAudio() {
			sum += k.Output.Blob.Size
		}
	}
	err := t.view().CheckOutputQuota(j.Owner, sum)
	if err == nil {
		return false
	}
	t.awaitRoom(j, t.view().RoomOf(j.Owner), at)
	t.endJob(j, Failed, refusedOutput(err), at)
	t.dropParts(j.ID) // keeping them for a retry would exceed the quota
	return true
}
