package worker

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"malla/cluster/state"
	"malla/node/convert/plan"
)

// slots holds the places in which a node runs encoders.
type slots struct {
	queues    taskQueues
	followers chan struct{} // holds a value for each encoder that follows an upload
}

func newSlots(n int) *slots {
	return &slots{newTaskQueues(n), make(chan struct{}, max(plan.MaxFollowers, n))}
}

// taskQueues limits the number of concurrent converters on this node. Each queue has its own slots, so
// that a song never waits for a video.
type taskQueues map[state.TaskQueue]*taskQueue

func newTaskQueues(slots int) taskQueues {
	all := taskQueues{}
	for _, l := range state.TaskQueues {
		all[l] = &taskQueue{free: max(1, slots), running: map[state.UserID]int{}}
	}
	return all
}

// acquire waits for a slot, which the returned function releases. It fails only if ctx ends.
func (l taskQueues) acquire(ctx context.Context, k state.Task) (leave func(), err error) {
	return l[k.Queue()].acquire(ctx, k)
}

// A taskQueue admits tasks by priority, then by which user has the fewest running here, then in order of
// arrival. Quick tasks are assigned in advance, and a user who submitted a hundred must not block
// one who comes later.
type taskQueue struct {
	mu      sync.Mutex // guards the fields below
	free    int
	running map[state.UserID]int
	waiting []*waiter // in order of arrival
}

type waiter struct {
	task state.Task
	turn chan struct{} // closed when the task may start
}

func (l *taskQueue) acquire(ctx context.Context, k state.Task) (leave func(), err error) {
	w := &waiter{task: k, turn: make(chan struct{})}
	l.mu.Lock()
	l.waiting = append(l.waiting, w)
	l.admit()
	l.mu.Unlock()
	select {
	case <-w.turn:
		return func() { l.release(w) }, nil
	case <-ctx.Done():
		l.giveUp(w)
		return nil, ctx.Err()
	}
}

// admit assigns the free slots to waiters. l.mu must be held.
func (l *taskQueue) admit() {
	for l.free > 0 && len(l.waiting) > 0 {
		next := slices.MinFunc(l.waiting, func(a, b *waiter) int {
			return cmp.Or(cmp.Compare(b.task.Priority, a.task.Priority), cmp.Compare(l.running[a.task.Owner], l.running[b.task.Owner]))
		})
		l.waiting = slices.DeleteFunc(l.waiting, func(w *waiter) bool { return w == next })
		l.free--
		l.running[next.task.Owner]++
		close(next.turn)
	}
}

func (l *taskQueue) release(w *waiter) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.free++
	l.running[w.task.Owner]--
	if l.running[w.task.Owner] == 0 {
		delete(l.running, w.task.Owner)
	}
	l.admit()
}

// giveUp removes a waiter from the queue, or releases the slot that it has just been given.
func (l *taskQueue) giveUp(w *waiter) {
	l.mu.Lock()
	n := len(l.waiting)
	l.waiting = slices.DeleteFunc(l.waiting, func(o *waiter) bool { return o == w })
	admitted := len(l.waiting) == n
	l.mu.Unlock()
	if admitted {
		l.release(w)
	}
}
