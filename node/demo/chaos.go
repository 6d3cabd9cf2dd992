package demo

import (
	"context"
	"math/rand/v2"
	"time"

	"malla/blobs/retry"
)

// downtime is the longest that the demo leaves a node down by itself.
const downtime = 15 * time.Second

// causeChaos kills a worker, kills the leader and pauses a worker, as long as the job runs. Each
// node comes back after the mesh has requeued its tasks, and before the next one fails.
func (d *demo) causeChaos(ctx context.Context) {
	for _, plan := range []struct {
		progress float64 // of the job, in percent
		leader   bool
		to       condition
	}{{0, false, killed}, {25, true, killed}, {45, false, paused}} {
		var victim *node
		err := d.until(ctx, func() bool {
			if !active(d.job) {
				return true
			}
			if d.job.Progress < plan.progress || d.first(starting) != nil {
				return false
			}
			for _, i := range rand.Perm(len(d.nodes)) {
				n := d.nodes[i]
				tasks := d.tasksOf(n)
				leads := n.status.Role == "leader"
				works := len(tasks) > 0 && time.Since(tasks[0].AssignedAt) > time.Second && (!leads || d.job.Segments == 0 || len(d.nodes) == 1)
				if n.is == running && (plan.leader && leads || !plan.leader && works) {
					victim = n
					d.strike(ctx, n, plan.to)
					return true
				}
			}
			return false
		})
		if err != nil || victim == nil || !retry.Sleep(ctx, 3*time.Second) {
			return
		}
		d.until(ctx, func() bool {
			if len(d.tasksOf(victim)) > 0 && !d.lacksMajority() && time.Since(victim.failure.began) < downtime {
				return false
			}
			d.revive(ctx, victim)
			return true
		})
	}
}
