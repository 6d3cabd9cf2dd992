package worker

import (
	"maps"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Short tasks run ahead of video conversions. A user who converts a thousand songs would delay
// videos for hours, so this priority has a budget. Work beyond it shares the CPUs with the videos.
const (
	cpuBudget    = 2 * time.Minute  // budget of CPU time
	budgetRefill = 20 * time.Minute // time for the budget to refill completely
)

// batchJobs is the number of unfinished jobs from which a user is not waiting for any one video.
const batchJobs = 3

// urgency returns the priority of a task. A short video in a batch counts as a film, because its
// many threads would crowd out songs.
func (w *Worker) urgency(t *taskRun) ffmpeg.Urgency {
	view, owner := w.cfg.State.View(), t.task.Owner
	asked := view.CountJobs(owner, state.Queued) + view.CountJobs(owner, state.Running) - view.CountRuleJobs(owner)
	if t.task.Urgent() && t.plan.Format.Kind != media.Audio && asked >= batchJobs && t.task.Priority != state.Idle {
		return ffmpeg.Film
	}
	return w.budgets.urgency(&t.task, time.Now())
}

// cpuBudgets tracks how much CPU time each user recently spent on short tasks on this node.
type cpuBudgets struct {
	mu   sync.Mutex // guards the field below
	used map[state.UserID]cpuUsage
}

type cpuUsage struct {
	time time.Duration // CPU time
	at   time.Time     // when it was last updated
}

// left returns how much of the used time still counts at now.
func (u cpuUsage) left(now time.Time) time.Duration {
	return max(0, u.time-now.Sub(u.at)/(budgetRefill/cpuBudget))
}

// urgency returns the priority of a task relative to the others on this node.
func (c *cpuBudgets) urgency(k *state.Task, now time.Time) ffmpeg.Urgency {
	c.mu.Lock()
	defer c.mu.Unlock()
	if k.Priority == state.Idle {
		return ffmpeg.Background
	}
	if k.Urgent() && c.used[k.Owner].left(now) < cpuBudget {
		return ffmpeg.Quick
	}
	return ffmpeg.Film
}

// spend charges the CPU time of a task to its owner.
func (c *cpuBudgets) spend(k *state.Task, took time.Duration, now time.Time) {
	if !k.Urgent() || k.Priority == state.Idle {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.used == nil {
		c.used = map[state.UserID]cpuUsage{}
	}
	maps.DeleteFunc(c.used, func(_ state.UserID, u cpuUsage) bool { return u.left(now) == 0 })
	c.used[k.Owner] = cpuUsage{min(cpuBudget, c.used[k.Owner].left(now)+took), now}
}
