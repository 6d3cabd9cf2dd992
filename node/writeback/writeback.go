// Package writeback buffers small, frequent changes on a node and commits them in batches: playback
// positions, plays, uses of sessions and tokens, and audit entries. This keeps thousands of viewers
// from flooding the replicated log. Except for plays, no request waits for the commit, which
// follows a few seconds later.
//
// # Concurrency
//
// All methods are safe for concurrent use. The package starts no goroutines; call Run.
package writeback

import (
	"context"
	"log/slog"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// Config configures [Buffer]. All fields must be set.
type Config struct {
	State    state.Views
	Proposer state.Proposer
	Now      func() time.Time
	Logger   *slog.Logger
}

// Buffer buffers the uncommitted changes of one node.
type Buffer struct {
	cfg        Config
	positions  positions
	plays      plays
	uses       uses
	inboxFiles inboxFiles
	audit      auditBuffer
}

// New returns an empty buffer.
func New(cfg Config) *Buffer { return &Buffer{cfg: cfg} }

const (
	flushInterval  = 10 * time.Second // interval between flushes
	proposeTimeout = 5 * time.Second  // timeout for a commit
)

// Run flushes the buffer every ten seconds. When ctx ends, it flushes once more and returns
// ctx.Err().
func (n *Buffer) Run(ctx context.Context) error {
	for range retry.Ticks(ctx, flushInterval) {
		n.Flush(ctx)
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	n.flush(last, 0)
	return ctx.Err()
}

// Flush commits the buffered changes now. Without a leader, most of them wait for the next flush.
// Failed sign-ins are committed once they have been aggregated for a minute.
func (n *Buffer) Flush(ctx context.Context) { n.flush(ctx, failureWindow) }

func (n *Buffer) flush(ctx context.Context, gathered time.Duration) {
	n.flushPositions(ctx)
	n.flushInboxFiles(ctx)
	n.flushUses(ctx)
	n.flushAudit(ctx, gathered)
}

// propose commits a command, with a timeout.
func (n *Buffer) propose(ctx context.Context, cmd state.Command) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	_, err := n.cfg.Proposer.Propose(ctx, cmd)
	return err
}
