package node

import (
	"context"
	"time"

	"malla/blobs/retry"
)

// awaitsReferences reports whether, after a recovery or restore, other nodes may still bring references that
// the replicated state lacks. Until then unreferenced blobs are not deleted.
func (n *Node) awaitsReferences() bool {
	r, _ := n.state.View().Recovery()
	return r.Awaits(n.cluster.Now())
}

// awaitsNodes reports whether nodes may still return after a recovery or restore. Until then a file that
// no other node has does not count as lost.
func (n *Node) awaitsNodes() bool {
	r, _ := n.state.View().Recovery()
	return r.Misses(n.cluster.Now())
}

// gcPausedUntil returns the latest time until which unreferenced blobs are kept after a recovery, or
// the zero time if none are being kept.
func (n *Node) gcPausedUntil() time.Time {
	if r, _ := n.state.View().Recovery(); r.Awaits(n.cluster.Now()) {
		return r.Until
	}
	return time.Time{}
}

// logGCPause logs why garbage collection is paused whenever the reason changes, and logs when it
// resumes.
func (n *Node) logGCPause(ctx context.Context) error {
	told := ""
	for range retry.Rounds(ctx, time.Minute) {
		r, _ := n.state.View().Recovery()
		why := ""
		if r.Awaits(n.cluster.Now()) {
			why = r.Reason()
		}
		switch {
		case why == told:
		case why == "":
			n.log.Info("deletion of unused data has resumed")
		default:
			n.log.Warn("this mesh was recovered or restored from an older state; unused data is not deleted, because other nodes may have newer records that refer to it",
				"since", r.At.Local().Format(time.DateTime), "until", r.Until.Local().Format(time.DateTime), "why", why)
		}
		told = why
	}
	return ctx.Err()
}
