package node

import (
	"context"
	"iter"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"malla/blobs"
	"malla/cluster/schedule"
	"malla/cluster/state"
	"malla/node/convert"
	"malla/node/ffmpeg"
)

// leader runs the duties that one node performs for the whole mesh: it assigns waiting tasks, takes
// tasks from nodes that are down, stalled or overloaded, and deletes expired records. The duties
// start and stop with leadership. They are safe to run on two nodes at once, because they only
// propose commands.
type leader struct {
	state      *state.State
	cluster    leaderCluster
	peers      *peers
	planner    *convert.Planner
	settings   func() state.Settings
	countLost  func(state.Cause)
	grace      time.Duration // how long a node must be down before its tasks are taken
	stallAfter time.Duration // how long a task must make no progress before it is taken
	sweepEvery time.Duration // interval between checks for expired records
	log        *slog.Logger

	turns         schedule.Usage                        // scheduling fairness, as far as this leader has seen
	absence       schedule.OfflineTracker               // nodes that this leader has seen go down
	absentHelpers map[state.NodeID]bool                 // see [leader.markAway]
	silent        atomic.Pointer[[]state.NodeID]        // nodes that did not answer the last poll for progress
	ending        atomic.Pointer[map[state.TaskID]bool] // according to that poll; see [schedule.Reports.Ending]
	timing        atomic.Pointer[schedule.Timing]       // likewise
	clockWarnings rate.Sometimes                        // limits warnings about the clock
	holdWarnings  rate.Sometimes                        // see [leader.holdOriginals]
}

// An leaderCluster is the part of the cluster that the leader's duties use.
type leaderCluster interface {
	Changed() <-chan struct{} // closed when the set of live nodes changes
	Propose(context.Context, state.Command) (state.Result, error)
	ClockError() error // non-nil if this node's clock is not reliable enough to delete by
}

// tick is how often the duties run when nothing has changed. Backoffs end and loads change without
// an entry in the Raft log.
const tick = 500 * time.Millisecond

// lead runs the duties until ctx is done, which happens when leadership ends. It reacts to a state
// change at once. Changes that arrive while a plan is being committed are handled together.
func (l *leader) lead(ctx context.Context) {
	l.turns, l.absence, l.absentHelpers = schedule.Usage{}, schedule.OfflineTracker{}, nil
	l.clockWarnings = rate.Sometimes{Interval: time.Hour}
	l.holdWarnings = rate.Sometimes{Interval: time.Hour}
	l.silent.Store(nil)
	l.ending.Store(nil)
	l.timing.Store(nil)
	var watch sync.WaitGroup
	watch.Go(func() { l.watchProgress(ctx) })
	watch.Go(func() { l.balanceEncoders(ctx) })
	defer watch.Wait()
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	sweep := time.NewTimer(l.sweepEvery)
	defer sweep.Stop()
	away := time.NewTicker(l.sweepEvery)
	defer away.Stop()
	for {
		view := l.state.View()
		members := l.cluster.Changed()
		l.assign(ctx, view)
		select {
		case <-view.Changed():
		case <-members:
			l.release(ctx)
		case <-ticker.C:
			l.release(ctx)
		case <-away.C:
			l.markAway(ctx)
		case <-sweep.C:
			sweep.Reset(l.sweep(ctx))
		case <-ctx.Done():
			return
		}
	}
}

// assign plans and commits assignments for the waiting tasks. If more could be assigned than fits
// in one log entry, the resulting state change triggers the next plan at once.
func (l *leader) assign(ctx context.Context, view *state.View) {
	waits := hasAny(view.TasksWaiting())
	if !waits && !hasAny(view.TasksAssigned()) {
		return
	}
	now := time.Now().UTC()
	mesh := l.mesh()
	plan := schedule.Plan(view, mesh, now)
	switch {
	case len(plan) > 0 && l.propose(ctx, state.AssignTasks{Assignments: plan, At: now}):
		l.turns.Record(view, plan, now)
	case len(plan) == 0 && waits:
		l.proposeReleases(ctx, "pausing the conversions of rules for others", schedule.Preempt(view, mesh, now))
	}
}

func hasAny(tasks iter.Seq[*state.Task]) bool {
	for range tasks {
		return true
	}
	return false
}

// mesh returns the scheduler's description of the mesh.
func (l *leader) mesh() schedule.Mesh {
	nodes := l.peers.nodeInfos()
	m := meshOf(slices.Concat(nodes, l.peers.helperInfos()))
	m.Local, m.Turns, m.Timing = l.locality(nodes), &l.turns, l.timing.Load()
	if ending := l.ending.Load(); ending != nil {
		m.Ending = *ending
	}
	return m
}

// meshOf returns what every node knows of the scheduler's description of the mesh.
func meshOf(nodes []nodeInfo) schedule.Mesh {
	m := schedule.Mesh{BuildMask: ffmpeg.BuildMask, Cards: ffmpeg.CardBits(), CardGroup: cardGroup}
	for _, k := range nodes {
		if n, able := k.worker(); able && k.onDuty() {
			m.Nodes = append(m.Nodes, n)
		}
	}
	return m
}

// locality returns a function that tells which nodes hold an input, computed from the state and from
// placement without asking any node: those with the file in a served folder or, for a blob of one
// chunk, its holders. Larger blobs are spread evenly, so no node is preferred. If only some zones
// have the input, their nodes are marked as near.
func (l *leader) locality(nodes []nodeInfo) schedule.LocalityFunc {
	place := sync.OnceValues(func() ([]blobs.Holder, *blobs.Placement) {
		var all []blobs.Holder
		for _, k := range nodes {
			if p := k.peer(); p.Alive && !p.Draining {
				all = append(all, p.Holder)
			}
		}
		return all, blobs.NewPlacement(all)
	})
	zoned := slices.ContainsFunc(nodes, func(k nodeInfo) bool { return k.record.Zone != nodes[0].record.Zone })
	return func(input state.Input) (shares []schedule.Share) {
		view, blob := l.state.View(), input.Content.Blob
		_, holders := view.Origins(blob.Ref)
		if len(holders) == 0 && blobs.ChunkCount(blob.Size) <= 1 {
			all, places := place()
			for _, i := range places.First(nil, blob.SHA256, l.settings().Copies, nil) {
				holders = append(holders, state.NodeID(all[i].ID))
			}
		}
		for _, id := range holders {
			shares = append(shares, schedule.Share{Node: id, Share: 1})
		}
		if !zoned {
			return shares
		}
		zones := zonesWith(view, blob, nodes, l.settings().Copies)
		for _, k := range nodes {
			if !slices.Contains(zones, k.record.Zone) {
				continue
			}
			if i := slices.Index(holders, k.record.ID); i >= 0 {
				shares[i].Near = true
			} else {
				shares = append(shares, schedule.Share{Node: k.record.ID, Near: true})
			}
		}
		return shares
	}
}

// The number of records deleted per sweep, and the pause before the next sweep, which lets other
// writes through.
const (
	sweepLimit = 200
	sweepPause = 100 * time.Millisecond
)

// sweep deletes a batch of expired records, if there are any, and returns the time until the next
// sweep. Deletion is permanent, so it does nothing while the clock is unreliable.
func (l *leader) sweep(ctx context.Context) time.Duration {
	sweep := state.Sweep{Limit: sweepLimit, KeepJobs: l.settings().JobsKeep, At: time.Now().UTC()}
	if !l.state.View().NeedsSweep(sweep) {
		return l.sweepEvery
	}
	if err := l.cluster.ClockError(); err != nil { // checked after reading the time: the clock may jump in between
		l.clockWarnings.Do(func() {
			l.log.Warn("cleanup of the trash, links and sessions is paused until the clocks agree: set them, preferably with NTP", "why", err)
		})
		return l.sweepEvery
	}
	sweep.At = l.holdOriginals(ctx, sweep.At)
	if l.state.View().NeedsSweep(sweep) && l.propose(ctx, sweep) {
		return min(sweepPause, l.sweepEvery)
	}
	return l.sweepEvery
}

// propose reports whether cmd was committed. Failures are only logged: the next round starts again
// from the current state.
func (l *leader) propose(ctx context.Context, cmd state.Command) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	_, err := l.cluster.Propose(ctx, cmd)
	if err != nil && ctx.Err() == nil {
		l.log.Warn("leader's proposal failed", "err", err)
	}
	return err == nil
}
