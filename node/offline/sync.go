package offline

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"golang.org/x/time/rate"

	"malla/cluster/state"
)

const (
	// maxBatchBytes limits the changes in one log entry, and so the size of a single change.
	maxBatchBytes = 240 << 10
	retryEvery    = time.Second
)

// Run commits the waiting changes whenever that is possible. It returns ctx.Err() when ctx ends.
// The state must be loaded.
func (q *Queue) Run(ctx context.Context, uploads Uploads) error {
	complaints := rate.Sometimes{Interval: 10 * time.Minute}
	for handedOver := false; ; {
		var again <-chan time.Time
		var err error
		more := q.more
		switch {
		case !handedOver:
			if err = q.handOver(uploads); err == nil {
				handedOver = true
				continue
			}
		case !q.some.Load():
		case q.cfg.Mesh.Ready() == nil:
			if err = q.syncNext(ctx, uploads); err == nil {
				continue
			}
		}
		if err != nil {
			complaints.Do(func() { q.cfg.Logger.Warn("offline changes cannot sync yet", "changes", q.Len(), "err", err) })
		}
		if q.some.Load() {
			q.View() // wakes those who watch an outdated draft
			again, more = time.After(retryEvery), nil
		}
		select {
		case <-more:
		case <-again:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// syncNext commits as many of the oldest changes as fit into an entry.
func (q *Queue) syncNext(ctx context.Context, uploads Uploads) error {
	if _, err := q.cfg.Mesh.ReadIndex(ctx); err != nil { // to know what was revoked
		return err
	}
	id, entries := q.snapshot()
	if done := q.cfg.State.View().Synced(q.cfg.Node, id); done >= entries[0].Change.N {
		return q.removeUpTo(done)
	}
	batch, size := state.SyncChanges{Node: q.cfg.Node, Queue: id}, 0
	for _, e := range entries {
		change, ok := resolve(q.permitted(e), uploads)
		if size += e.size; !ok || size > maxBatchBytes && len(batch.Changes) > 0 {
			break
		}
		batch.Changes = append(batch.Changes, change)
	}
	n := len(batch.Changes)
	if n == 0 {
		if others, err := q.postpone(uploads); others {
			return err
		}
		return errors.New("they concern uploads that still wait")
	}
	done, err := q.cfg.Mesh.ProposeAs(ctx, rand.Text(), batch)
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

// permitted returns what may be committed of a change. A revoked session or token only adds to a
// playlist: a thief cannot destroy it, and a user who changed the password keeps the additions.
func (q *Queue) permitted(e entry) state.OfflineChange {
	view := q.cfg.State.View()
	if edit, is := e.Change.Command.(state.MergePlaylist); is && q.cfg.Revoked(view, e.Sender) {
		if _, there := view.Playlist(edit.ID); there {
			e.Change.Command = edit.Additions()
		}
	}
	return e.Change
}

// removeUpTo removes the changes up to number n, and the journal with the last one.
func (q *Queue) removeUpTo(n uint64) error {
	q.cfg.Mesh.Remember()
	q.writing.Lock()
	defer q.writing.Unlock()
	_, left := q.snapshot()
	for len(left) > 0 && left[0].Change.N <= n {
		left = left[1:]
	}
	return q.keepOnly(left)
}

// keepOnly sets the waiting changes. The caller holds q.writing.
func (q *Queue) keepOnly(left []entry) error {
	if len(left) == 0 {
		if err := q.journal.remove(); err != nil {
			return err
		}
		left = nil
		q.cfg.Logger.Info("no offline changes are waiting any more")
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting, q.base = left, nil
	q.some.Store(len(left) > 0)
	q.dropDraft()
	return nil
}
