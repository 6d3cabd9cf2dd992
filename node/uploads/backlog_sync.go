package uploads

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
	"malla/blobs/upload"
	"malla/cluster/state"
)

const (
	parallelSyncs = 4
	syncEvery     = time.Second
	maxSyncPause  = 30 * time.Second
)

// run syncs the waiting uploads whenever that is possible, until ctx ends.
func (b *Backlog) run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	slots := make(chan struct{}, parallelSyncs)
	for {
		for _, e := range b.candidates() {
			select {
			case slots <- struct{}{}:
			case <-ctx.Done():
				return
			}
			if attempt := b.begin(ctx, e); attempt != nil {
				running.Go(func() {
					attempt()
					<-slots
				})
			} else {
				<-slots
			}
		}
		var again <-chan time.Time
		if b.Totals("").Uploads > 0 {
			again = time.After(syncEvery)
		}
		select {
		case <-again:
		case <-b.wake:
		case <-ctx.Done():
			return
		}
	}
}

// candidates returns all entries, oldest first, or none while this node is offline.
func (b *Backlog) candidates() []*entry {
	if b.m.cfg.Ready() != nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.SortedFunc(maps.Values(b.all), byOrder)
}

// begin updates the obstacle of an upload. If it can sync now, begin returns the attempt, which the
// caller must run.
func (b *Backlog) begin(ctx context.Context, e *entry) (attempt func()) {
	view, unready := b.m.cfg.State.View(), b.m.cfg.Ready()
	b.mu.Lock()
	defer b.mu.Unlock()
	if unready != nil || b.all[e.ID] != e || len(e.busy) > 0 {
		return nil
	}
	if e.failure.Reason == reasonQuota && time.Now().After(e.due) && view.CheckQuota(view.Successor(e.Owner), e.Blob.Size) == nil {
		e.failure = Obstacle{}
	}
	if recording := b.all[e.Companion.Of]; recording != nil {
		b.setObstacle(e, cmp.Or(b.refusal(view, &e.Waiting), recording.Obstacle))
		return nil
	}
	b.setObstacle(e, cmp.Or(b.refusal(view, &e.Waiting), e.failure))
	if e.Refused || time.Now().Before(e.due) {
		return nil
	}
	for _, earlier := range b.byTarget[e.target()] { // versions of one file keep their order
		if earlier.Order < e.Order && !earlier.Refused {
			b.setObstacle(e, earlier.Obstacle)
			return nil
		}
	}
	select {
	case e.busy <- struct{}{}:
	default:
		return nil
	}
	transfer, cancel := context.WithCancel(ctx)
	w := e.Waiting
	e.cancel = cancel
	return func() {
		defer func() { <-e.busy }()
		defer cancel()
		_, err := b.m.cfg.Store.Finish(transfer, e.journal) // makes the copies
		if err == nil {
			err = b.commit(ctx, e, w)
		}
		if err != nil && transfer.Err() == nil {
			b.fail(e, err)
		}
	}
}

// refusal checks what an offline node could not know: the account and the credential.
func (b *Backlog) refusal(view *state.View, w *Waiting) Obstacle {
	switch owner, there := view.User(view.Successor(w.Owner)); {
	case wasImported(view, w.ID):
	case !there:
		return Obstacle{reasonAccount, "the account was erased: download the file or discard it", true}
	case !owner.Active():
		return Obstacle{reasonAccount, "the account is locked or deleted: the file syncs when the account is back", true}
	case owner.Role.PlaybackOnly():
		return Obstacle{reasonRole, "the account may no longer upload: ask an administrator to change its role, and retry", true}
	case b.m.revoked(view, w.By):
		return Obstacle{reasonCredential, "the session or token that sent the file has ended: retry if you want the file, or else discard it", true}
	}
	return Obstacle{}
}

// wasImported reports whether an import was committed, although this node may have missed the answer.
func wasImported(view *state.View, id state.MediaID) bool {
	_, listed := view.File(id)
	_, trashed := view.Trashed(id)
	return listed || trashed
}

// commit imports an upload that has enough copies, unless the newest state refuses it.
func (b *Backlog) commit(ctx context.Context, e *entry, w Waiting) error {
	asking, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	if _, err := b.m.cfg.Proposer.ReadIndex(asking); err != nil {
		return err
	}
	view := b.m.cfg.State.View()
	if b.refusal(view, &w).Refused {
		return nil // the next round shows it
	}
	named := upload.Named{Media: string(w.ID), Name: w.Name}
	if !wasImported(view, w.ID) {
		b.followRecording(view, &w)
		file, err := b.m.cfg.Arrive(ctx, w.arrival(view))
		if err != nil {
			return err
		}
		named = upload.Named{Media: string(file.ID), Name: file.Name}
	}
	defer b.m.lock(e.journal)()
	if err := b.m.cfg.Store.SetImported(e.journal, named); err != nil {
		return err
	}
	b.remove(e, state.MediaID(named.Media))
	b.m.cfg.Logger.Info("a waiting upload is in the library", "upload", w.ID, "media", named.Media)
	return nil
}

// fail records why an attempt failed, and when to make the next.
func (b *Backlog) fail(e *entry, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := obstacleOf(err)
	if now != e.failure {
		b.m.cfg.Logger.Info("a waiting upload cannot sync yet", "upload", e.ID, "err", err)
	}
	e.failure, e.failures = now, e.failures+1
	e.due = time.Now().Add(retry.Backoff{First: syncEvery, Max: maxSyncPause}.After(e.failures))
	b.setObstacle(e, now)
}

func obstacleOf(err error) Obstacle {
	if refused, is := errors.AsType[*state.Error](err); is {
		switch refused.Kind {
		case state.Full:
			return Obstacle{reasonQuota, refused.Error(), true}
		case state.Invalid, state.NotMedia, state.NotFound, state.Conflict:
			return Obstacle{reasonInvalid, refused.Error(), true}
		}
		return Obstacle{reasonUnavailable, refused.Error(), false}
	}
	switch {
	case errors.Is(err, blobs.ErrFull):
		return Obstacle{reasonFull, "the other nodes have no space for the file: free some, or add a node", false}
	case errors.Is(err, blobs.ErrNotFound):
		return Obstacle{reasonInvalid, "parts of the file are corrupt or missing: upload it again, and discard this one", true}
	}
	return Obstacle{reasonUnavailable, "too few nodes can store the file at the moment", false}
}

// tidy compares the backlog with the store's uploads. It adds those that could not be read earlier,
// and forgets imported ones whose journals have expired.
func (b *Backlog) tidy(stored []upload.Info) {
	b.mu.Lock()
	known := map[string]bool{}
	for _, e := range b.all {
		known[e.journal] = true
	}
	imported := maps.Clone(b.imported)
	b.mu.Unlock()
	for _, info := range stored {
		if info.Waits() && !known[info.ID] {
			b.reload(info.ID)
		}
	}
	for id, e := range imported {
		if _, err := b.m.cfg.Store.Get(e.journal); errors.Is(err, upload.ErrNotFound) {
			b.mu.Lock()
			delete(b.imported, id)
			b.mu.Unlock()
		}
	}
}

// releaseGivenUp ends the reservations that [Backlog.GiveUp] has noted.
func (b *Backlog) releaseGivenUp(ctx context.Context) {
	var all []string
	b.mu.Lock()
	for owner, ids := range b.givenUp {
		b.givenUp[owner], _ = b.m.Reserved(ids...)
		all = append(all, ids...)
	}
	b.mu.Unlock()
	b.m.Release(ctx, all...)
}

// reportSynced tells the mesh that nothing waits here after offline mode was turned off.
func (b *Backlog) reportSynced(ctx context.Context) {
	s, _ := b.m.cfg.State.View().Settings()
	nodes := strings.Fields(s.Unsynced)
	if at := slices.Index(nodes, string(b.m.self)); at >= 0 && b.Totals("").Uploads == 0 {
		s.Unsynced = strings.Join(slices.Delete(nodes, at, at+1), " ")
		b.m.propose(ctx, state.SetSettings{Settings: s, Before: s.Changed, At: s.ChangedAt}) // the next round tries again
	}
}
