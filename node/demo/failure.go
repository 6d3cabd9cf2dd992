package demo

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
)

// A failure is a time during which one node was down.
type failure struct {
	node         string
	kind         condition
	leader       bool
	began, ended time.Time // ended is zero while it lasts
	written      time.Time // when the mesh confirmed its first write after began; zero until then
}

// noteFailure records that a node went down, and starts to measure. The caller holds the lock.
func (d *demo) noteFailure(ctx context.Context, n *node, kind condition) {
	if n.is == paused {
		n.is, n.failure.kind = kind, kind // to the mesh, it is the same failure
		return
	}
	lacked := d.lacksMajority()
	f := &failure{node: n.name, kind: kind, leader: n.status.Role == "leader", began: time.Now()}
	n.is, n.failure = kind, f
	n.endUp()
	if d.lacksMajority() && !lacked {
		d.log("No majority: the mesh waits until enough nodes are back")
	}
	if input := d.job.InputID; active(d.job) {
		d.failures = append(d.failures, f)
		d.tasks.Go(func() { d.timeWrite(ctx, f, input) })
	}
}

// timeWrite measures when the mesh accepts a change again, by creating a link that lasts a minute.
func (d *demo) timeWrite(ctx context.Context, f *failure, item string) {
	err := d.persist(ctx, func() error {
		// A request that was forwarded to a paused leader would outlast the election.
		limited, cancel := context.WithTimeout(ctx, time.Second+time.Since(f.began)/4)
		defer cancel()
		return d.ask(limited, &api.Client{}, d.anyNode(), func(ctx context.Context, c *api.Client) error {
			_, err := c.Share(ctx, item, 1)
			return err
		})
	})
	if now := time.Now(); err == nil {
		d.locked(func() { f.written = now })
	}
}

// A cost is what one failure did to a job.
type cost struct {
	tasks    int           // that had to start again
	work     time.Duration // that the node had spent on them
	requeued time.Time     // when the mesh took the last of them from the node
}

// costs returns the cost of each failure, and the number of lost attempts that none explains.
func costs(job api.Job, failures []*failure) (all []cost, others int) {
	all = make([]cost, len(failures))
	for _, task := range job.Tasks {
		// The successful attempt counts too: a node that restarts quickly keeps it, but starts over.
		final := api.Attempt{Node: task.Node, Began: task.AssignedAt, Ended: task.FinishedAt}
		for number, a := range append(slices.Clone(task.Attempts), final) {
			lost := number < len(task.Attempts)
			var hits []int
			for i, f := range failures {
				if f.node == a.Node && f.began.Before(a.Ended) && (f.ended.IsZero() || a.Began.Before(f.ended)) {
					hits = append(hits, i)
				}
			}
			if lost && len(hits) == 0 {
				others++
			}
			var work time.Duration
			since := cmp.Or(a.Began, a.Ended)
			for _, i := range hits {
				f, c := failures[i], &all[i]
				work += max(0, f.began.Sub(since))
				since = f.ended
				requeued := lost && i == hits[len(hits)-1]
				if requeued || f.kind != paused && work > 0 {
					c.tasks, c.work, work = c.tasks+1, c.work+work, 0
				}
				if requeued && a.Ended.After(c.requeued) {
					c.requeued = a.Ended
				}
			}
		}
	}
	return all, others
}

// summary describes a finished job, and what each failure cost.
func summary(job api.Job, failures []*failure) (lines []string) {
	if job.Status == api.Completed {
		var workers []string
		for _, t := range job.Tasks {
			if t.State == "finished" && !slices.Contains(workers, t.Node) {
				workers = append(workers, t.Node)
			}
		}
		lines = append(lines, fmt.Sprintf("Converted %s in %s: %s on %s, %s.", screen.Printable(job.InputFile), between(job.CreatedAt, job.CompletedAt),
			screen.Count(max(1, job.Segments), "segment"), screen.Count(len(workers), "node"), screen.Count(len(failures), "failure")))
	}
	const row = "%-22s %7s %8s %11s %9s %7s %9s"
	if len(failures) > 0 {
		lines = append(lines, fmt.Sprintf(row, "FAILURE", "AT", "DOWN", "NEXT WRITE", "REQUEUED", "REDONE", "WORK LOST"))
	}
	all, others := costs(job, failures)
	for i, f := range failures {
		name := fmt.Sprint(f.node, " ", f.kind)
		if f.leader {
			name += " (leader)"
		}
		lines = append(lines, fmt.Sprintf(row, name, between(job.CreatedAt, f.began), between(f.began, cmp.Or(f.ended, time.Now())),
			between(f.began, f.written), between(f.began, all[i].requeued), screen.Count(all[i].tasks, "task"), seconds(all[i].work.Seconds())))
	}
	if others > 0 {
		lines = append(lines, fmt.Sprintf("The mesh also repeated %s of nodes that were up.", screen.Count(others, "task")))
	}
	return lines
}
