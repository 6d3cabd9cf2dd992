package node

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/cluster"
	"malla/cluster/schedule"
	"malla/cluster/state"
	"malla/httpapi"
)

// release takes tasks back from nodes that were stopped or paused, or are dead and have not answered
// for the grace period.
func (l *leader) release(ctx context.Context) {
	nodes := map[state.NodeID]schedule.Presence{}
	for _, k := range l.peers.workerInfos() {
		nodes[k.record.ID] = presences[k.member.State]
		if k.helper && k.member.State == cluster.Dead {
			nodes[k.record.ID] = schedule.Calling
		}
		if k.member.CutOff && k.alive() {
			nodes[k.record.ID] = schedule.CutOff
		}
		if k.record.Paused {
			nodes[k.record.ID] = schedule.Paused
		}
	}
	if silent := l.silent.Load(); silent != nil {
		for _, id := range *silent {
			if nodes[id] == schedule.Present {
				nodes[id] = schedule.Silent
			}
		}
	}
	l.proposeReleases(ctx, "reassigning tasks of offline or paused nodes", l.absence.Lost(l.state.View(), nodes, l.grace, time.Now()))
}

// proposeReleases proposes the releases in small batches.
func (l *leader) proposeReleases(ctx context.Context, why string, all []state.Release) {
	for some := range slices.Chunk(all, schedule.MaxAssignments) {
		l.log.Log(ctx, releaseLevel(l.state.View(), some), why, "tasks", len(some), "task", some[0].Task, "cause", some[0].Cause, "reason", some[0].Reason)
		c := state.ReleaseTasks{Releases: some, At: time.Now().UTC()}
		if !l.propose(ctx, c) {
			return
		}
		l.countReleased(c)
	}
}

// releaseLevel returns the log level for releases. Those of paused, convert-only and slow nodes are normal, and so is that a rule gives way.
func releaseLevel(view *state.View, all []state.Release) slog.Level {
	for _, r := range all {
		k, _ := view.Task(r.Task)
		n, _ := view.Worker(k.AsAttempt(r.Attempt).Node)
		givesWay := r.Reason == state.ReasonOvertaken || k.Priority == state.Idle && r.Cause == state.Moved
		if !n.Paused && !n.ConvertOnly && !givesWay {
			return slog.LevelWarn
		}
	}
	return slog.LevelInfo
}

// countReleased counts the attempts that c ended. Others may have finished first, or an earlier
// leader may have released them.
func (l *leader) countReleased(c state.ReleaseTasks) {
	view := l.state.View()
	for _, r := range c.Releases {
		k, _ := view.Task(r.Task)
		for _, a := range k.Tries {
			if a.Number == r.Attempt && a.Ended.Equal(c.At) {
				if a.Cause == state.Lost && view.IsConvertOnly(a.Node) {
					a.Cause = state.Moved // switching it off must raise no alert
				}
				l.countLost(a.Cause)
			}
		}
	}
}

// How often nodes are polled for task progress. The interval grows with the number of nodes, so
// that the cost to the leader stays constant.
const (
	pollEvery = time.Second
	pollCost  = 20 * time.Millisecond // share of the interval per node
)

// maxConcurrentPolls is the number of nodes polled concurrently.
const maxConcurrentPolls = 32

// watchProgress polls the nodes for task progress and takes back stalled tasks until ctx is done. It runs
// concurrently with assignment, so that an unresponsive node does not delay that.
func (l *leader) watchProgress(ctx context.Context) {
	var watch schedule.StallDetector
	var relief schedule.Rebalancer
	var timer schedule.Timer
	pause := pollEvery
	for {
		if !retry.Sleep(ctx, min(pause, l.stallAfter/4)) {
			return
		}
		heard := l.pollProgress(ctx, l.state.View())
		if ctx.Err() != nil {
			return
		}
		pause = max(pollEvery, time.Duration(len(heard))*pollCost)
		view, now := l.state.View(), time.Now()
		l.proposeReleases(ctx, "reassigning stalled tasks", watch.Stalled(view, heard, l.stallAfter, now))
		mesh := l.mesh()
		mesh.Turns = nil // owned by the other loop, and not needed here
		l.proposeReleases(ctx, "moving a task off a node that is low on memory", relief.Releases(view, mesh, now))
		if mesh.Timing != nil || hasAny(view.TasksAssigned()) {
			mesh.Timing = timer.Measure(view, mesh, heard, now)
			l.useTiming(ctx, view, mesh, now)
		}
	}
}

// useTiming has the next plans use a new measurement, records the paces that have changed, and stops the attempts that are behind.
func (l *leader) useTiming(ctx context.Context, view *state.View, mesh schedule.Mesh, now time.Time) {
	l.timing.Store(mesh.Timing)
	if !hasAny(view.TasksAssigned()) && view.CountJobs("", state.Running) == 0 {
		defer l.timing.Store(nil) // an idle mesh measures nothing
	}
	if paces := mesh.Timing.Changes(view, now); len(paces) > 0 && view.Level() >= state.PreserveLevel {
		l.propose(ctx, state.RecordPaces{Paces: paces, At: now.UTC()})
	}
	l.proposeReleases(ctx, "stopping tasks that another node does faster", schedule.Overtaken(view, mesh, now))
}

// pollProgress polls every node that has tasks, with limited concurrency. Nodes that do not answer in time
// are missing from the result.
func (l *leader) pollProgress(ctx context.Context, view *state.View) schedule.Reports {
	heard := schedule.Reports{}
	var silent []state.NodeID
	var mu sync.Mutex // guards heard and silent
	var wg sync.WaitGroup
	free := make(chan struct{}, maxConcurrentPolls)
	asked := map[state.NodeID]bool{}
	for k := range view.TasksAssigned() {
		node := k.Node
		if asked[node] {
			continue
		}
		asked[node] = true
		free <- struct{}{}
		wg.Go(func() {
			defer func() { <-free }()
			ctx, cancel := context.WithTimeout(ctx, progressTimeout)
			defer cancel()
			theirs, err := l.peers.progressOf(ctx, node)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				silent = append(silent, node)
				return
			}
			heard[node] = toFigures(theirs)
		})
	}
	wg.Wait()
	l.silent.Store(&silent)
	l.ending.Store(new(heard.Ending()))
	return heard
}

func toFigures(theirs map[state.TaskID]httpapi.TaskProgress) map[state.TaskID]schedule.Progress {
	all := make(map[state.TaskID]schedule.Progress, len(theirs))
	for id, p := range theirs {
		all[id] = schedule.Progress{Fraction: p.Fraction, Speed: p.Speed, Waiting: p.Waiting, Moved: p.Moved}
	}
	return all
}
