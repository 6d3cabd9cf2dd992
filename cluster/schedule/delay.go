package schedule

import (
	"cmp"
	"slices"
	"time"

	"malla/cluster/state"
)

// A Newcomer is a job that a user thinks of adding.
type Newcomer struct {
	Owner    state.UserID
	Priority state.Priority
	Queue    state.TaskQueue // of most of its work
	Work     float64         // seconds of one slot with a pace of 1
}

// Delay returns about how many seconds later a new job would end on these nodes than if they were idle. It follows the order of
// [Plan], and takes the costs of tasks as they are.
func Delay(v *state.View, nodes []Node, job Newcomer, now time.Time) float64 {
	var idle, busy []slot
	beside := 0.0 // seconds of tasks in other queues, which share the processors with the job
	for _, n := range nodes {
		speed := 1 / cmp.Or(n.Pace, 1)
		own := slices.Repeat([]slot{{speed: speed}}, n.Slots)
		idle = append(idle, own...)
		taken := 0
		for k := range v.TasksOn(n.ID) {
			if k.State != state.Assigned || k.Priority == state.Idle || n.Slots == 0 { // the tasks of rules give way
				continue
			}
			left := secondsLeft(k, speed, now)
			if k.Queue() != job.Queue {
				beside += min(left*speed, job.Work/float64(len(nodes)*n.Slots))
				continue
			}
			own[taken%n.Slots].free += left
			taken++
		}
		busy = append(busy, own...)
	}
	if len(idle) == 0 {
		return 0
	}
	work := job.Work + workAhead(v, nodes, job) + min(beside, job.Work)
	return max(0, finishTime(busy, work)-finishTime(idle, job.Work))
}

// A slot does speed seconds of work in each second, once it is free.
type slot struct{ free, speed float64 }

// finishTime returns when slots have done some work that they can share freely.
func finishTime(slots []slot, work float64) (seconds float64) {
	slices.SortFunc(slots, func(a, b slot) int { return cmp.Compare(a.free, b.free) })
	speed := 0.0
	for i, s := range slots {
		if i > 0 && s.free >= seconds {
			break
		}
		speed, work = speed+s.speed, work+s.speed*s.free
		seconds = work / speed
	}
	return seconds
}

// secondsLeft returns how long a running task still takes. One that is overdue is likely to go on for a while.
func secondsLeft(k *state.Task, speed float64, now time.Time) float64 {
	elapsed := max(0, now.Sub(k.AssignedAt).Seconds())
	return max(cost(k)/speed-elapsed, elapsed/4)
}

// workAhead returns the cost of the waiting tasks that run before a new job ends. Other users with its priority take turns with its owner.
func workAhead(v *state.View, nodes []Node, job Newcomer) (sum float64) {
	byUser := map[state.UserID]float64{}
	for k := range v.TasksWaiting() {
		if k.Priority < job.Priority {
			break
		}
		canRun := slices.ContainsFunc(nodes, func(n Node) bool { return n.Encoders == 0 || k.Needs&^n.Encoders == 0 })
		switch {
		case k.Queue() != job.Queue || !canRun:
		case k.Priority > job.Priority:
			sum += cost(k)
		default:
			byUser[k.Owner] += cost(k)
		}
	}
	for _, work := range byUser {
		sum += min(work, byUser[job.Owner]+job.Work)
	}
	return sum
}
