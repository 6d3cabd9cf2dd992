package state

import "time"

// A task that would end late runs on a second node too, and the first result counts. Both attempts are equal: every command
// sees the task with its own attempt in front, and the other as the Duplicate.

// A Duplicate is the second attempt of an assigned task. Since [PreserveLevel].
type Duplicate struct {
	Attempt    int       `json:"attempt"`
	Node       NodeID    `json:"node,omitempty"` // empty once the attempt has ended; its number is not used again
	AssignedAt time.Time `json:"assigned_at,omitzero"`
}

// ReasonOvertaken is the reason of an attempt whose duplicate was faster.
const ReasonOvertaken = "another node was faster"

// IsDuplicated reports whether two nodes run the task.
func (k *Task) IsDuplicated() bool {
	return k.State == Assigned && k.Duplicate != nil && k.Duplicate.Node != ""
}

// Other returns a duplicated task as its other attempt sees it.
func (k *Task) Other() *Task {
	return k.with(func(o *Task) {
		o.Attempt, o.Node, o.AssignedAt = k.Duplicate.Attempt, k.Duplicate.Node, k.Duplicate.AssignedAt
		o.Duplicate = &Duplicate{k.Attempt, k.Node, k.AssignedAt}
	})
}

// AsAttempt returns the task as the attempt with that number sees it.
func (k *Task) AsAttempt(number int) *Task {
	if k.IsDuplicated() && k.Duplicate.Attempt == number {
		return k.Other()
	}
	return k
}

// nextAttempt returns a number that no attempt of the task has had.
func (k *Task) nextAttempt() int {
	if k.Duplicate == nil {
		return k.Attempt + 1
	}
	return max(k.Attempt, k.Duplicate.Attempt) + 1
}

// duplicate starts a second attempt, unless the task has changed since that was planned.
func (t *tx) duplicate(k *Task, a Assignment, at time.Time) {
	if k.State == Assigned && k.Attempt == a.Beside && k.Node != a.Node && !k.IsDuplicated() {
		tasks.put(t, k.with(func(d *Task) { d.Duplicate = &Duplicate{k.nextAttempt(), a.Node, at} }))
	}
}

// endDuplicate ends the other attempt of a task whose result has arrived. Only an overtaken one is worth a record.
func (t *tx) endDuplicate(k *Task, at time.Time) {
	if !k.IsDuplicated() {
		return
	}
	d := k.Duplicate
	if k.Duplicate = (&Duplicate{Attempt: d.Attempt}); d.Attempt < k.Attempt {
		k.Tries = k.appendAttempt(Attempt{
			Number: d.Attempt, Node: d.Node, Cause: Moved, Reason: ReasonOvertaken, Began: d.AssignedAt, Ended: at,
		})
	}
}

// attemptsOf yields the attempts of the nodes whose key has that prefix.
func (v *View) attemptsOf(prefix string) func(yield func(*Task) bool) {
	return func(yield func(*Task) bool) {
		for k := range tasks.Each(v.records, "node", prefix) {
			if !yield(k) {
				return
			}
		}
		for k := range tasks.Each(v.records, "duplicate", prefix) {
			if !yield(k.Other()) {
				return
			}
		}
	}
}
