package state

import (
	"fmt"
	"math"
	"time"
)

// A Measurement is what a task found out by encoding. Later tasks of the job read it. The state only
// stores these numbers and never computes with them, because processors may round differently.
type Measurement struct {
	CRF     float64 `json:"crf,omitempty"`
	SSIM    float64 `json:"ssim,omitempty"`
	Bytes   int64   `json:"bytes,omitempty"`
	Frames  int64   `json:"frames,omitempty"`
	Seconds float64 `json:"seconds,omitempty"` // how long the encoding takes
}

// Measures reports whether tasks of this kind have only a [Measurement] as their result.
func (k TaskKind) Measures() bool { return k == FirstPass || k == Sample || k == Estimate }

// Completes reports whether a task of this kind is the last of its job.
func (k TaskKind) Completes() bool {
	return k != Segment && k != Audio && k != FirstPass && k != Sample
}

func (n NewTask) needsStages() bool {
	return n.Kind.Measures() || n.Stage != 0 || n.Start != 0 || n.Seconds != 0 || n.Slots != 0
}

// openStage queues the tasks of a job's earliest unfinished stage, and blocks later ones. The assembly
// waits for all other tasks. Nothing else waits for the audio.
func (t *tx) openStage(id JobID) {
	all := collect(tasks.Each(t.records, "job", key(string(id))))
	current, unfinished := math.MaxInt, false
	for _, k := range all {
		if k.Kind == Assembly || k.State == Finished || k.State == Dropped {
			continue
		}
		if unfinished = true; k.Kind != Audio {
			current = min(current, k.Stage)
		}
	}
	for _, k := range all {
		want := Waiting
		if k.Stage > current || k.Kind == Assembly && unfinished {
			want = Blocked
		}
		if k.State != want && (k.State == Blocked || k.State == Waiting) {
			tasks.put(t, k.with(func(k *Task) { k.State = want }))
		}
	}
}

// ChooseCRF records the CRF of a segment before it is encoded, so that later segments can expect its
// size. It fails with Stale if the attempt was abandoned.
type ChooseCRF struct {
	Task    TaskID  `json:"task"`
	Attempt int     `json:"attempt"`
	CRF     float64 `json:"crf"`
}

func (ChooseCRF) level() int { return DurableLevel }

func (c ChooseCRF) apply(t *tx) (string, error) {
	k, _, err := t.currentAttempt(c.Task, c.Attempt)
	if err != nil {
		return "", err
	}
	tasks.put(t, k.with(func(k *Task) { k.Measured = Measurement{CRF: c.CRF} }))
	return string(k.ID), nil
}

// RefitSegments reports that the joined segments miss the requested size. Some are encoded again, and
// the assembly waits for them. It fails with Stale if the attempt was abandoned.
type RefitSegments struct {
	Task     TaskID    `json:"task"` // the assembly
	Attempt  int       `json:"attempt"`
	Segments []Refit   `json:"segments"`
	At       time.Time `json:"at"`
}

// A Refit gives a finished segment another CRF.
type Refit struct {
	Task TaskID  `json:"task"`
	CRF  float64 `json:"crf"`
}

func (RefitSegments) level() int { return DurableLevel }

func (c RefitSegments) apply(t *tx) (string, error) {
	assembly, old, err := t.currentAttempt(c.Task, c.Attempt)
	if err != nil {
		return "", err
	}
	if assembly.Kind != Assembly {
		return "", Errorf(Invalid, "only an assembly can have segments encoded again")
	}
	for _, r := range c.Segments {
		k := tasks.Get(t.records, "id", key(string(r.Task)))
		if k == nil || k.Job != old.ID || k.Kind != Segment || k.State != Finished {
			return "", Errorf(Invalid, "task %s is not a finished segment of this job", r.Task)
		}
		tasks.put(t, k.with(func(k *Task) {
			k.State, k.Node, k.NotBefore, k.FinishedAt, k.Output, k.Measured = Waiting, "", c.At, time.Time{}, nil, Measurement{CRF: r.CRF}
		}))
	}
	j := *old
	j.Refits++
	reason := fmt.Sprintf("the result missed the requested size, so %d of its segments were queued again", len(c.Segments))
	t.endAttempt(assembly, &j, attemptEnd{cause: Moved, reason: reason, at: c.At, notBefore: c.At})
	t.openStage(j.ID)
	return string(assembly.ID), nil
}
