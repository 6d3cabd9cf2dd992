package state

import (
	"slices"
	"time"
)

// RedoParts reports that an assembly cannot use some outputs of its job's other tasks. These run again, and the
// assembly waits for them. It fails with Stale if the attempt was abandoned.
type RedoParts struct {
	Task    TaskID    `json:"task"` // the assembly
	Attempt int       `json:"attempt"`
	Parts   []TaskID  `json:"parts"`
	Avoid   []NodeID  `json:"avoid,omitempty"` // replaces that of the [Job]
	Reason  string    `json:"reason"`          // written by malla, safe to show
	At      time.Time `json:"at"`
}

func (RedoParts) level() int { return FilmLevel }

func (c RedoParts) apply(t *tx) (string, error) {
	assembly, old, err := t.currentAttempt(c.Task, c.Attempt)
	if err != nil {
		return "", err
	}
	j := *old
	j.Avoid = c.Avoid
	if assembly.Kind != Assembly || !t.redoParts(&j, func(k *Task) bool { return slices.Contains(c.Parts, k.ID) }, c.Reason, c.At) {
		return "", Errorf(Invalid, "only an assembly can have parts made again, and they must be finished")
	}
	return string(assembly.ID), nil
}

// redoParts drops the outputs of some tasks and queues them again. It reports whether there were any.
func (t *tx) redoParts(j *Job, chosen func(*Task) bool, reason string, at time.Time) (found bool) {
	all := collect(tasks.Each(t.records, "job", key(string(j.ID))))
	end := attemptEnd{cause: Moved, reason: reason, at: at, notBefore: at}
	for _, k := range all {
		if k.State == Finished && k.Output != nil && chosen(k) {
			found = true
			t.endAttempt(k.with(func(k *Task) { k.FinishedAt, k.Output, k.Measured = time.Time{}, nil, Measurement{CRF: k.Measured.CRF} }), j, end)
		}
	}
	for _, k := range all {
		if found && k.Kind == Assembly && k.State == Assigned {
			t.endAttempt(k, j, end)
		}
	}
	t.openStage(j.ID)
	return found
}

// pauseFaultyNode pauses a node, and has others repeat its share of all unfinished jobs, because only some
// of those pictures were checked.
func (t *tx) pauseFaultyNode(id NodeID, at time.Time) {
	const reason = "a node made wrong pictures, so its work is repeated"
	if n, _ := t.view().Worker(id); n.Faulty {
		return
	}
	t.updateNode(id, func(n *Node) { n.Paused, n.Faulty = true, true })
	for _, k := range collect(t.view().TasksOn(id)) {
		t.endAttempt(k, jobs.Get(t.records, "id", key(string(k.Job))), attemptEnd{cause: Moved, reason: reason, at: at, notBefore: at})
	}
	for _, k := range collect(tasks.Each(t.records, "output", "")) {
		if k.Node != id || tasks.Get(t.records, "id", key(string(k.ID))).Output == nil {
			continue
		}
		if j := jobs.Get(t.records, "id", key(string(k.Job))); j != nil && !j.Ended() {
			t.redoParts(j, func(k *Task) bool { return k.Node == id }, reason, at)
		} else { // a retry of the failed job repeats it
			tasks.put(t, k.with(func(k *Task) { k.Output = nil }))
		}
	}
}
