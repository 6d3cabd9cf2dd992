package state

import (
	"fmt"
	"math"
	"slices"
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
	Score   float64 `json:"score,omitempty"`   // VMAF or XPSNR, if the job has such a target; since [FilmLevel]
}

// A Scene is a part of a segment that has its own CRF.
type Scene struct {
	Start  float64 `json:"start"` // seconds of the output
	Frames int64   `json:"frames"`
	CRF    float64 `json:"crf"`
	Bytes  int64   `json:"bytes"`
	Score  float64 `json:"score"` // in the metric of the job's target
}

// Measures reports whether tasks of this kind have only a [Measurement] as their result.
func (k TaskKind) Measures() bool { return k == FirstPass || k == Sample || k == Estimate }

// Completes reports whether a task of this kind is the last of its job.
func (k TaskKind) Completes() bool {
	return k != Segment && k != FirstPass && k != Sample && k.audioStep() == 0
}

// audioStep returns the place of a kind among the tasks that make everything but the video, from 1. It is 0 for others.
func (k TaskKind) audioStep() int { return 1 + slices.Index([]TaskKind{Extract, AudioPiece, Audio}, k) }

// PreparesAudio reports whether only the [Audio] task uses the output of this kind.
func (k TaskKind) PreparesAudio() bool { return k == Extract || k == AudioPiece }

func (n NewTask) needsStages() bool {
	return n.Kind.Measures() || n.Stage != 0 || n.Start != 0 || n.Seconds != 0 || n.Slots != 0
}

// openStage queues the tasks of a job's earliest unfinished stage, and blocks later ones. The assembly
// waits for all other tasks. The audio has steps of its own, for which no other task waits.
func (t *tx) openStage(id JobID) {
	all := collect(tasks.Each(t.records, "job", key(string(id))))
	current, step, unfinished := math.MaxInt, math.MaxInt, false
	for _, k := range all {
		if k.Kind == Assembly || k.State == Finished || k.State == Dropped {
			continue
		}
		if unfinished = true; k.Kind.audioStep() == 0 {
			current = min(current, k.Stage)
		} else {
			step = min(step, k.Kind.audioStep())
		}
	}
	upload, arriving := t.view().UploadOf(jobs.Get(t.records, "id", key(string(id))))
	for _, k := range all {
		want := Waiting
		follows := arriving && k.Kind == AudioPiece // it reads the extract while that is made
		if k.Stage > current || k.Kind.audioStep() > step && !follows || k.Kind == Assembly && unfinished || arriving && k.lacksBytes(&upload) {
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

// HoldsExtract reports whether the task has left the extract on its node, instead of storing it. Since [PreserveLevel].
func (k *Task) HoldsExtract() bool {
	return k.Kind == Extract && k.Output != nil && k.Output.Blob.Size == 0
}
