package state

import (
	"iter"
	"time"
)

// A BatchID is a client's name for jobs that belong together. Each user has their own.
type BatchID string

func (j *Job) batchKey() string {
	if j.Batch == "" {
		return ""
	}
	return key(string(j.Owner), string(j.Batch), j.Created)
}

// BatchJobs yields the jobs of one of the owner's batches, oldest first.
func (v *View) BatchJobs(owner UserID, batch BatchID) iter.Seq[*Job] {
	return jobs.Each(v.records, "batch", key(string(owner), string(batch)))
}

// BatchedJobs is like [View.BatchJobs] for all the owner's batches, one after the other.
func (v *View) BatchedJobs(owner UserID) iter.Seq[*Job] {
	return jobs.Each(v.records, "batch", key(string(owner)))
}

// CancelBatch cancels the jobs of a batch that have not ended.
type CancelBatch struct {
	Batch BatchID   `json:"batch"`
	Owner UserID    `json:"owner"`
	At    time.Time `json:"at"`
}

func (CancelBatch) level() int { return FilmLevel }

func (c CancelBatch) apply(t *tx) (string, error) {
	for _, j := range collect(t.view().BatchJobs(c.Owner, c.Batch)) {
		if !j.Ended() {
			t.endJob(j, Canceled, canceledByUser, c.At)
		}
	}
	return "", nil
}
