package state

import (
	"slices"
	"time"
)

// ReasonCardFailed is the reason of an attempt whose node could not encode on its graphics card.
const ReasonCardFailed = "the graphics card of its node could not encode it"

// An EncoderChange records that a job has left an encoder.
type EncoderChange struct {
	From   string    `json:"from"`
	Failed bool      `json:"failed,omitempty"` // so the job does not return to it
	Reason string    `json:"reason"`           // written by malla, safe to show
	Log    string    `json:"log,omitempty"`    // FFmpeg's last lines, for the owner
	At     time.Time `json:"at"`
}

// FailedOn reports whether an encoder has failed at the job since it was last retried.
func (j *Job) FailedOn(encoder string) bool {
	return slices.ContainsFunc(j.EncoderChanges, func(c EncoderChange) bool { return c.Failed && c.From == encoder && !c.At.Before(j.RetriedAt) })
}

// ChangeEncoder starts a job over with another encoder, because segments of two encoders cannot be joined. It replaces all tasks. It
// fails with Stale if that has happened since Seen was read, or if the job has ended.
type ChangeEncoder struct {
	Job    JobID         `json:"job"`
	Seen   int           `json:"seen"` // number of the job's earlier changes
	To     string        `json:"to"`
	Change EncoderChange `json:"change"`

	Tasks       []NewTask `json:"tasks"`
	Whole       string    `json:"whole,omitempty"`        // as in [Job]
	NoteDetails []Note    `json:"note_details,omitempty"` // that it gains
}

func (ChangeEncoder) level() int { return PreserveLevel }

func (c ChangeEncoder) apply(t *tx) (string, error) {
	old := jobs.Get(t.records, "id", key(string(c.Job)))
	switch {
	case old == nil:
		return "", Errorf(NotFound, "no such job")
	case old.Ended() || len(old.EncoderChanges) != c.Seen:
		return "", Errorf(Stale, "the job has ended, or has another encoder already")
	case old.Encoder == "" || c.To == "" || len(c.Tasks) == 0:
		return "", Errorf(Invalid, "only a job that allows graphics cards can change its encoder, and it needs tasks")
	}

	j := *old
	j.Encoder, j.EncoderChanges = c.To, append(slices.Clip(j.EncoderChanges), c.Change)
	j.Whole, j.Avoid, j.Redone, j.Refits, j.Modified = c.Whole, nil, "", 0, t.index
	for _, n := range c.NoteDetails {
		j.addNotes([]string{n.Text}, []Note{n})
	}
	jobs.put(t, &j)
	for _, k := range collect(tasks.Each(t.records, "job", key(string(j.ID)))) {
		tasks.drop(t, k)
	}
	t.addTasks(&j, c.Tasks, c.Change.At)
	t.openStage(j.ID)
	return string(j.ID), nil
}
