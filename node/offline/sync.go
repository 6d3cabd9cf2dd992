package offline

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"golang.org/x/time/rate"

	"malla/blobs"
	"malla/cluster/state"
)

const (
	// maxBatchBytes limits the changes in one log entry, and so the size of a single change.
	maxBatchBytes = 240 << 10
	retryEvery    = time.Second
	maxRetryAfter = time.Minute
)

// Run commits the waiting changes whenever that is possible. It returns ctx.Err() when ctx ends.
func (q *Queue) Run(ctx context.Context) error {
	complaints := rate.Sometimes{Interval: 10 * time.Minute}
	for pause := retryEvery; ; {
		var again <-chan time.Time
		more := q.more
		switch {
		case !q.some.Load():
		case q.cfg.Mesh.Ready() != nil:
			q.View() // wakes those who watch an outdated draft
			again, more, pause = time.After(retryEvery), nil, retryEvery
		default:
			err := q.syncNext(ctx)
			if err == nil {
				pause = retryEvery
				continue
			}
			complaints.Do(func() { q.cfg.Logger.Warn("offline changes cannot sync yet", "changes", q.Len(), "err", err) })
			again, more = time.After(pause), nil
			if errors.Is(err, blobs.ErrFull) { // each attempt reads the file
				pause = min(2*pause, maxRetryAfter)
			}
		}
		select {
		case <-more:
		case <-again:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// syncNext commits the oldest changes: an upload, or as many of the others as fit into an entry.
func (q *Queue) syncNext(ctx context.Context) error {
	id, entries := q.snapshot()
	if done := q.cfg.State.View().Synced(q.cfg.Node, id); done >= entries[0].Change.N {
		return q.removeUpTo(done)
	}
	n, size := 1, entries[0].size
	for ; n < len(entries) && len(entries[n].Chunks) == 0 && size+entries[n].size <= maxBatchBytes; n++ {
		size += entries[n].size
	}
	if chunks := entries[0].Chunks; len(chunks) > 0 {
		err := q.cfg.Blobs.Complete(ctx, chunks)
		if errors.Is(err, blobs.ErrNotFound) { // every node said so, and waiting would block all later changes
			name := ""
			if add, is := entries[0].Change.Command.(state.AddMedia); is {
				name = add.Name
			}
			q.cfg.Logger.Error("a file that was uploaded offline is damaged and must be uploaded again", "file", name, "err", err)
			return q.removeUpTo(entries[0].Change.N)
		}
		if err != nil {
			return err
		}
	}
	done, err := q.cfg.Mesh.ProposeAs(ctx, rand.Text(), q.command(id, entries[:n]))
	if err != nil {
		return err
	}
	if done.ID != "" {
		q.cfg.Logger.Warn("an offline change is no longer possible and was skipped", "why", done.ID)
	}
	if err := q.cfg.State.View().Shows(done); err != nil {
		return err
	}
	return q.removeUpTo(entries[n-1].Change.N)
}

// removeUpTo removes the changes up to number n, and the journal with the last one.
func (q *Queue) removeUpTo(n uint64) error {
	q.writing.Lock()
	defer q.writing.Unlock()
	_, left := q.snapshot()
	for len(left) > 0 && left[0].Change.N <= n {
		left = left[1:]
	}
	if len(left) == 0 {
		if err := q.journal.remove(); err != nil {
			return err
		}
		left = nil
		q.cfg.Logger.Info("all offline changes are synced")
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting, q.base = left, nil
	q.some.Store(len(left) > 0)
	q.dropDraft()
	return nil
}
