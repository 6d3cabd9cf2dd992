package schedule

import (
	"cmp"
	"container/heap"
	"math"
	"time"

	"malla/cluster/state"
)

// Usage tracks each user's recent usage of the mesh, so that users competing for a single free slot
// get it in turn. The zero value is ready to use. A new leader starts from zero, which costs a user
// one turn.
type Usage struct {
	used map[state.UserID]float64 // user -> expected CPU seconds, decaying
	at   time.Time                // when the decay was last applied
}

// usageHalfLife is the half-life of recorded usage.
const usageHalfLife = 10 * time.Minute

// Record adds the assignments of a plan to the users' usage.
func (t *Usage) Record(v *state.View, plan []state.Assignment, now time.Time) {
	if t.used == nil {
		t.used, t.at = map[state.UserID]float64{}, now
	}
	fade := math.Exp2(-float64(now.Sub(t.at)) / float64(usageHalfLife))
	t.at = now
	for u := range t.used {
		if t.used[u] *= fade; t.used[u] < 0.01 {
			delete(t.used, u)
		}
	}
	for _, a := range plan {
		if k, ok := v.Task(a.Task); ok {
			t.used[k.Owner] += cost(&k)
		}
	}
}

func (t *Usage) of(u state.UserID) float64 {
	if t == nil {
		return 0
	}
	return t.used[u]
}

// Costs in CPU seconds: the defaults for tasks without an estimate, and a minimum that accounts for
// committing the task.
const (
	unknownQuick = 1
	unknownLong  = 10
	minCost      = 0.1
)

// cost returns a task's expected CPU seconds.
func cost(k *state.Task) float64 {
	switch {
	case k.Cost > 0:
		return max(k.Cost, minCost)
	case k.Queue() == state.LongQueue:
		return unknownLong
	}
	return unknownQuick
}

// weight returns how much an assigned task counts when users are compared. A long task counts as
// one slot. A quick task counts by its cost, because many are queued on a node and few of them run.
func weight(k *state.Task) float64 {
	if k.Queue() == state.LongQueue {
		return 1
	}
	return cost(k)
}

// Limits on how many unplaceable tasks are examined.
const (
	missesOfJob  = 32  // in a row; then the rest of the job is skipped
	missesOfUser = 512 // then the user is skipped until the next plan
)

// A waitingUser is the state of a waiting user during planning.
type waitingUser struct {
	view   *state.View
	head   *state.Task // the user's next task; nil at the end
	queue  *state.TaskIterator
	busy   float64 // weight of the user's tasks in progress in this queue
	used   float64
	misses int
	inJob  int // misses in this job since the last placed task
}

// waitingUsers returns a heap of the users who have tasks waiting with that priority in that queue.
func (p *planner) waitingUsers(priority state.Priority, lane state.TaskQueue) userHeap {
	var all userHeap
	for k := range p.view.FirstWaiting(priority, lane) {
		all = append(all, waitingUser{view: p.view, head: k, busy: p.busy[lane][k.Owner], used: p.mesh.Turns.of(k.Owner)})
	}
	heap.Init(&all)
	return all
}

// took advances past a task that was assigned.
func (t *waitingUser) took() {
	t.busy += weight(t.head)
	t.used += cost(t.head)
	t.inJob = 0
	t.next()
}

// miss advances past a task that could not be assigned.
func (t *waitingUser) miss() {
	job := t.head.Job
	t.misses++
	t.inJob++
	if t.misses == missesOfUser {
		t.head = nil
		return
	}
	if t.inJob == missesOfJob {
		t.open()
		t.queue.SkipJob(t.head)
	}
	t.next()
	if t.head != nil && t.head.Job != job {
		t.inJob = 0
	}
}

// leave advances past a task that is left to a busy node. The job's later tasks may suit a free one.
func (t *waitingUser) leave() {
	t.inJob = 0
	t.miss()
}

// skipJob advances past a job that no node can run. That is no miss, or enough of them would block
// the user's other jobs for ever.
func (t *waitingUser) skipJob() {
	t.open()
	t.queue.SkipJob(t.head)
	t.inJob = 0
	t.next()
}

func (t *waitingUser) open() {
	if t.queue == nil {
		t.queue = t.view.QueueOf(t.head)
		t.queue.Next() // skip the head
	}
}

func (t *waitingUser) next() {
	t.open()
	t.head = t.queue.Next()
}

// userHeap is a heap of users: the one whose turn it is comes first.
type userHeap []waitingUser

func (h userHeap) Len() int      { return len(h) }
func (h userHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h userHeap) Less(i, j int) bool {
	a, b := &h[i], &h[j]
	return cmp.Or(cmp.Compare(a.busy, b.busy), cmp.Compare(a.used, b.used),
		cmp.Compare(a.head.Created, b.head.Created), cmp.Compare(a.head.Owner, b.head.Owner)) < 0
}
func (h *userHeap) Push(x any) { *h = append(*h, x.(waitingUser)) }
func (h *userHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
