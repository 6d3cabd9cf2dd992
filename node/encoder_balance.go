package node

import (
	"context"
	"time"

	"malla/blobs/retry"
	"malla/cluster/schedule"
	"malla/cluster/state"
)

// balanceEvery is how often the leader shares jobs between graphics cards and processors.
const balanceEvery = 3 * time.Second

// balanceEncoders gives jobs that allow graphics cards to other encoders, until ctx ends.
func (l *leader) balanceEncoders(ctx context.Context) {
	var balancer schedule.EncoderBalancer
	for range retry.Ticks(ctx, balanceEvery) {
		view := l.state.View()
		for _, move := range balancer.Moves(view, meshOf(l.peers.workerInfos()), l.planner, time.Now()) {
			job, _ := view.Job(move.Job)
			change, err := l.planner.ChangeEncoder(ctx, &job, move.To, state.EncoderChange{Failed: move.Failed, Reason: move.Reason})
			if err != nil {
				l.log.Warn("cannot give a job to another encoder", "job", job.ID, "err", err)
				continue
			}
			l.log.Info("giving a job to another encoder", "job", job.ID, "from", job.Encoder, "to", move.To, "why", move.Reason)
			l.propose(ctx, change)
		}
	}
}
