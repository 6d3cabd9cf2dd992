package pipeline

import (
	"iter"
	"slices"
	"time"

	"malla/blobs/retry"
)

// A Queue holds the things that a stage has yet to handle, in the order in which they were added. One that has failed
// stays, but is not due for a while, so it does not block the others. The zero value is empty. It is not safe for
// concurrent use.
type Queue[K comparable] struct {
	order   []K       // may have keys that are done, or were added again later
	places  map[K]int // key -> its position in order
	retries map[K]failure
}

type failure struct {
	failures int
	at       time.Time
}

// Add adds a key, unless the queue has it.
func (q *Queue[K]) Add(k K) {
	if q.places == nil {
		q.places, q.retries = map[K]int{}, map[K]failure{}
	}
	if _, there := q.places[k]; !there {
		q.places[k], q.order = len(q.order), append(q.order, k)
	}
}

// Renew is like Add, but also ends the delay of a key that has failed, because its cause may be gone.
func (q *Queue[K]) Renew(k K) {
	q.Add(k)
	delete(q.retries, k)
}

// Done removes a key, if the queue has it.
func (q *Queue[K]) Done(k K) {
	delete(q.places, k)
	delete(q.retries, k)
}

// Fail delays a key, and puts it behind all others. It returns the number of its consecutive failures.
func (q *Queue[K]) Fail(k K, now time.Time, b retry.Backoff) int {
	delete(q.places, k)
	q.Add(k)
	failures := q.retries[k].failures + 1
	q.retries[k] = failure{failures, now.Add(b.After(failures))}
	return failures
}

// Failures returns how often a key has failed since it was last done.
func (q *Queue[K]) Failures(k K) int { return q.retries[k].failures }

// IsDelayed reports whether a key must still wait after a failure.
func (q *Queue[K]) IsDelayed(k K, now time.Time) bool { return now.Before(q.retries[k].at) }

// Len returns the number of keys, including those that are delayed.
func (q *Queue[K]) Len() int { return len(q.places) }

// Due yields the keys that are not delayed, oldest first. The caller may change the queue meanwhile, but must not
// start another iteration.
func (q *Queue[K]) Due(now time.Time) iter.Seq[K] { return q.due(now, slices.All) }

// Newest is like Due, in reverse order.
func (q *Queue[K]) Newest(now time.Time) iter.Seq[K] { return q.due(now, slices.Backward) }

func (q *Queue[K]) due(now time.Time, walk func([]K) iter.Seq2[int, K]) iter.Seq[K] {
	return func(yield func(K) bool) {
		q.compact()
		for i, k := range walk(q.order) {
			if at, there := q.places[k]; there && at == i && !q.IsDelayed(k, now) && !yield(k) {
				return
			}
		}
	}
}

// compact frees the space of the keys that are done, once they are a sixteenth of all. Iterations must step over them.
func (q *Queue[K]) compact() {
	if done := len(q.order) - len(q.places); done <= len(q.order)/16 {
		return
	}
	places := make(map[K]int, len(q.places)) // a map never shrinks
	var order []K
	for i, k := range q.order {
		if at, there := q.places[k]; there && at == i {
			places[k], order = len(order), append(order, k)
		}
	}
	q.order, q.places = order, places
}

// Wait returns the time until a key is due, which is 0 if one is, and at most [Idle].
func (q *Queue[K]) Wait(now time.Time) time.Duration {
	if len(q.places) > len(q.retries) {
		return 0
	}
	wait := Idle
	for _, r := range q.retries {
		wait = min(wait, max(r.at.Sub(now), 0))
	}
	return wait
}
