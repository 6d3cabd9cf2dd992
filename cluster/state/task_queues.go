package state

import "malla/cluster/memdb"

// Cost limits of the queues for short tasks, in expected CPU seconds.
const (
	QuickCost = 3  // a song
	ShortCost = 30 // an audiobook, a clip, the audio of a film
)

// A TaskQueue is one of a node's task queues. A task waits only for tasks in its own queue, so never for
// much longer or less urgent ones. Higher values are more urgent.
type TaskQueue uint64

const (
	LongQueue  TaskQueue = iota // films, their segments, and other long tasks
	PartQueue                   // the short tasks of a film: audio and assembly
	ClipQueue                   // like ShortQueue, for videos, so that a long song does not wait for a folder of them
	ShortQueue                  // whole conversions up to ShortCost
	QuickQueue                  // whole conversions up to QuickCost

	laneCount
)

// TaskQueues lists all queues, most urgent first.
var TaskQueues = [laneCount]TaskQueue{QuickQueue, ShortQueue, ClipQueue, PartQueue, LongQueue}

// Queue returns the queue in which the task runs.
func (k *Task) Queue() TaskQueue {
	switch {
	case k.Kind == Segment || k.Kind == FirstPass || k.Kind == Sample || k.Cost > ShortCost:
		return LongQueue
	case k.Kind != Convert:
		return PartQueue
	case k.Cost > QuickCost && k.Video:
		return ClipQueue
	case k.Cost > QuickCost:
		return ShortQueue
	}
	return QuickQueue
}

// Urgent reports whether the task is a short conversion, whose user expects a quick result.
func (k *Task) Urgent() bool { return k.Queue() >= ClipQueue }

// waitingKey returns a key that sorts by priority, queue, and then parts: user, age of the job, and
// position of the task in the job.
func waitingKey(p Priority, lane TaskQueue, parts ...any) string {
	return key(append([]any{uint64(High - p), uint64(lane)}, parts...)...)
}

// TasksWaiting yields the waiting tasks, sorted by priority, queue, user, age of the job (oldest
// first), and position in the job.
func (v *View) TasksWaiting() func(yield func(*Task) bool) {
	return tasks.Each(v.records, "waiting", "")
}

// maxStepsBeforeSeek is how many of a user's tasks are skipped one by one before seeking to the next user. A
// seek costs as much as a few dozen steps.
const maxStepsBeforeSeek = 16

// FirstWaiting yields each user's first waiting task with the given priority and queue, without
// visiting all other tasks.
func (v *View) FirstWaiting(p Priority, lane TaskQueue) func(yield func(*Task) bool) {
	return func(yield func(*Task) bool) {
		next := tasks.Seek(v.records, "waiting", waitingKey(p, lane))
		steps := 0
		var last *Task
		for {
			k := next()
			switch {
			case k == nil || k.Priority != p || k.Queue() != lane:
				return
			case last == nil || k.Owner != last.Owner:
				if !yield(k) {
					return
				}
				last, steps = k, 0
			case steps == maxStepsBeforeSeek:
				next, steps = tasks.Seek(v.records, "waiting", memdb.PrefixEnd(waitingKey(p, lane, string(k.Owner)))), 0
			default:
				steps++
			}
		}
	}
}

// A TaskIterator iterates over the waiting tasks of one user, priority and [TaskQueue]: oldest job first, and
// in task order within a job. Its cost depends only on the number of tasks visited.
type TaskIterator struct {
	records *records
	like    *Task // gives the user, priority and queue
	next    func() *Task
}

// QueueOf returns an iterator that starts at the waiting task k.
func (v *View) QueueOf(k *Task) *TaskIterator {
	q := &TaskIterator{records: v.records, like: k}
	q.seek(k.Created, uint64(k.Seq))
	return q
}

func (q *TaskIterator) seek(created, seq uint64) {
	q.next = tasks.Seek(q.records, "waiting", waitingKey(q.like.Priority, q.like.Queue(), string(q.like.Owner), created, seq))
}

// Next returns the next task, or nil at the end.
func (q *TaskIterator) Next() *Task {
	k := q.next()
	if k == nil || k.Owner != q.like.Owner || k.Priority != q.like.Priority || k.Queue() != q.like.Queue() {
		return nil
	}
	return k
}

// SkipJob skips the remaining tasks of k's job.
func (q *TaskIterator) SkipJob(k *Task) { q.seek(k.Created+1, 0) }
