package state

import (
	"cmp"
	"slices"
	"time"
)

// FailTask reports a failed attempt. Unless the input is at fault (Final), the task is queued
// again, with a longer delay after each attempt. When no attempts are left, the job fails with the
// given reason.
type FailTask struct {
	Task    TaskID    `json:"task"`
	Attempt int       `json:"attempt"`
	Cause   Cause     `json:"cause,omitempty"`
	Reason  string    `json:"reason"` // written by malla, safe to show
	Log     string    `json:"log,omitempty"`
	Final   bool      `json:"final"`
	At      time.Time `json:"at"`

	WrongPictures bool `json:"wrong_pictures,omitempty"` // the result did not look like the input, so the job avoids the node

	// Room is set if the output exceeds the owner's quota: the bytes that were left when the attempt began. Only with Final.
	Room *int64 `json:"room,omitempty"`

	Code FailureCode `json:"code,omitempty"` // since [PreserveLevel]
}

func (c FailTask) level() int {
	if c.Code != "" {
		return PreserveLevel
	}
	if c.WrongPictures || c.Room != nil {
		return FilmLevel
	}
	return 1
}

func (c FailTask) apply(t *tx) (string, error) {
	k, j, err := t.currentAttempt(c.Task, c.Attempt)
	if err != nil {
		return "", err
	}
	t.updateNode(k.Node, func(n *Node) { n.Failed++ })
	if !c.Final {
		t.recordFailure(k, c.At)
	}
	if c.Final && c.Room != nil && !k.IsDuplicated() {
		t.awaitRoom(j, *c.Room, c.At)
	}
	cause := c.Cause
	if cause == "" {
		cause = Errored
	}
	if c.WrongPictures {
		j = j.avoiding(k.Node)
	}
	t.endAttempt(k, j, attemptEnd{
		cause: cause, code: c.Code, reason: c.Reason, log: c.Log, final: c.Final, wrongPictures: c.WrongPictures,
		at: c.At, notBefore: c.At.Add(backoff(k.Attempt)),
	})
	return string(k.ID), nil
}

// avoiding returns the job with the node in Avoid.
func (j *Job) avoiding(node NodeID) *Job {
	if slices.Contains(j.Avoid, node) {
		return j
	}
	changed := *j
	changed.Avoid = append(slices.Clone(j.Avoid), node)
	return &changed
}

// backoff returns how long a task waits after its nth failure.
func backoff(n int) time.Duration { return time.Second << min(n, 6) }

// ReleaseTasks takes tasks away from nodes that are dead, stuck or overloaded, and queues them
// again. It skips tasks that have moved on to another attempt.
type ReleaseTasks struct {
	Releases []Release `json:"releases"`
	At       time.Time `json:"at"`
}

// A Release abandons one attempt.
type Release struct {
	Task    TaskID `json:"task"`
	Attempt int    `json:"attempt"`
	Cause   Cause  `json:"cause,omitempty"` // empty means Lost
	Reason  string `json:"reason"`
	Forgive bool   `json:"forgive,omitempty"` // Lost, but perhaps not because of the file: see [MaxForgiven]; since ForgiveLevel
	Blame   bool   `json:"blame,omitempty"`   // it counts as a failure of the node; since [FilmLevel]
	Avoid   bool   `json:"avoid,omitempty"`   // the job avoids the node from now on; since [PreserveLevel]
}

// ReasonNoFont is the reason of an attempt whose node would have drawn boxes instead of characters.
const ReasonNoFont = "its node has no font for some characters of the subtitles"

// ForgiveLevel is the first format level at which node crashes can be forgiven instead of being
// blamed on the file.
const ForgiveLevel = 7

func (c ReleaseTasks) level() int {
	if slices.ContainsFunc(c.Releases, func(r Release) bool { return r.Avoid }) {
		return PreserveLevel
	}
	if slices.ContainsFunc(c.Releases, func(r Release) bool { return r.Blame }) {
		return FilmLevel
	}
	if slices.ContainsFunc(c.Releases, func(r Release) bool { return r.Forgive }) {
		return ForgiveLevel
	}
	return 1
}

func (c ReleaseTasks) apply(t *tx) (string, error) {
	for _, r := range c.Releases {
		k, j, err := t.currentAttempt(r.Task, r.Attempt)
		if err != nil {
			continue
		}
		cause := r.Cause
		if cause == "" {
			cause = Lost
		}
		if r.Blame {
			t.updateNode(k.Node, func(n *Node) { n.Failed++ })
			t.recordFailure(k, c.At)
		}
		if r.Avoid {
			j = j.avoiding(k.Node)
		}
		notBefore := c.At
		if r.Forgive {
			notBefore = c.At.Add(forgivenWait(k.countForgiven(j.RetriedAt) + 1))
		}
		t.endAttempt(k, j, attemptEnd{cause: cause, reason: r.Reason, at: c.At, notBefore: notBefore, forgiven: r.Forgive})
	}
	return "", nil
}

// forgivenWait returns how long a task waits after the nth node died while running it. Nodes mostly
// die for unrelated reasons, so the first two retries start at once. After that the delay grows, so
// that the mesh can recover if the file is the cause.
func forgivenWait(n int) time.Duration {
	if n < 3 {
		return 0
	}
	return 10 * time.Second << min(n-3, MaxForgiven)
}

// countForgiven counts the forgiven attempts that began at or after since, when the job was last
// retried.
func (k *Task) countForgiven(since time.Time) int {
	n := 0
	for _, a := range k.Tries {
		if a.Forgiven && !a.Began.Before(since) {
			n++
		}
	}
	return n
}

// attemptEnd describes how an attempt ended without a result.
type attemptEnd struct {
	cause     Cause
	code      FailureCode // if empty, that of the cause
	reason    string
	log       string
	at        time.Time
	notBefore time.Time // earliest start of the next attempt
	final     bool      // do not retry
	forgiven  bool      // see [MaxForgiven]

	wrongPictures bool
}

// endAttempt queues the task for another attempt, or fails its job. If the task is duplicated, the other attempt decides that.
func (t *tx) endAttempt(k *Task, j *Job, e attemptEnd) {
	code := t.storableCode(cmp.Or(e.code, causeCodes[e.cause]))
	ended := k.with(func(k *Task) {
		k.Tries = k.appendAttempt(Attempt{k.Attempt, k.Node, e.cause, e.reason, e.log, k.AssignedAt, e.at, e.forgiven, e.wrongPictures, code})
		k.State, k.Node, k.NotBefore = Waiting, "", e.notBefore
	})
	if k.IsDuplicated() {
		other, changed := k.Other(), *j
		other.Tries, other.Duplicate = ended.Tries, &Duplicate{Attempt: k.Attempt}
		changed.Assigned, changed.Modified = other.Node, t.index
		tasks.put(t, other)
		jobs.put(t, &changed)
		return
	}
	tasks.put(t, ended)
	if why := ended.exhausted(j.RetriedAt); why.reason != "" {
		t.endJob(j, Failed, why, e.at)
		return
	}
	if e.final {
		t.endJob(j, Failed, failure{code, e.reason}, e.at)
		return
	}
	changed := *j
	changed.Modified = t.index
	jobs.put(t, &changed)
	if _, arriving := t.view().UploadOf(j); arriving {
		t.openStage(j.ID)
	}
}

// keepLogs is how many attempts of a task keep their FFmpeg output.
const keepLogs = 10

// appendAttempt returns a copy of the task's attempts with a appended.
func (k *Task) appendAttempt(a Attempt) []Attempt {
	tries := append(append([]Attempt(nil), k.Tries...), a)
	for i := range tries[:max(0, len(tries)-keepLogs)] {
		tries[i].Log = ""
	}
	return tries
}

// Failures returns the attempts that count towards the task's limits. since is when the job was last retried.
func (k *Task) Failures(since time.Time) []Attempt {
	return slices.DeleteFunc(slices.Clone(k.Tries), func(a Attempt) bool { return a.Began.Before(since) || a.Cause == Moved || a.Forgiven })
}

// Defeated reports whether the task has failed more than once on a node, and was not finished there. A single
// failure may be chance.
func (k *Task) Defeated(node NodeID) bool {
	failures := slices.DeleteFunc(k.Failures(time.Time{}), func(a Attempt) bool { return a.Node != node })
	return len(failures) > 1 && (k.State != Finished || k.Node != node)
}

// exhausted returns why the task must not be tried again, or a zero failure. Only attempts since the
// job was last retried count.
func (k *Task) exhausted(since time.Time) failure {
	all, crashed, lost := 0, 0, 0
	var last failure
	for _, a := range k.Failures(since) {
		all++
		last = failure{a.Code, a.Reason}
		switch a.Cause {
		case Crashed:
			crashed++
		case Lost:
			lost++
		}
	}
	switch {
	case crashed >= MaxCrashes:
		return failure{FailedCrashed, "the converter crashed on this file more than once, so it is not tried on the other nodes: " + last.reason}
	case lost >= MaxLost, k.countForgiven(since) >= MaxForgiven:
		return failure{FailedNodeOffline, "several nodes died while they worked on this file, so it is not tried on the others"}
	case all >= MaxAttempts:
		return last
	}
	return failure{}
}
