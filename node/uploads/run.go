package uploads

import (
	"context"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/blobs/upload"
	"malla/cluster/state"
)

// maintainInterval is also how long a complete upload waits before it is imported without its client.
const maintainInterval = 5 * time.Second

// Run syncs the backlog, and calls Maintain every few seconds. It returns ctx.Err() when ctx ends.
func (m *Manager) Run(ctx context.Context) error {
	var syncing sync.WaitGroup
	defer syncing.Wait()
	syncing.Go(func() { m.Backlog.run(ctx) })
	for range retry.Ticks(ctx, maintainInterval) {
		m.Maintain(ctx, maintainInterval)
	}
	return ctx.Err()
}

// Maintain does the background work. It records uploads that have no record yet, removes outdated
// journals, and imports uploads that have been complete for at least rested, since their client or
// node may be gone. The leader also removes expired records.
func (m *Manager) Maintain(ctx context.Context, rested time.Duration) {
	if m.cfg.Ready() != nil {
		return
	}
	m.releaseAbandoned(ctx, m.cfg.State.View(), m.onDeadNode)
	view := m.cfg.State.View()
	todo := map[string]upload.Info{}
	waits := func(i upload.Info) bool { return i.AwaitsImport() && time.Since(i.Updated) >= rested }
	stored := m.cfg.Store.Resumables()
	m.Backlog.tidy(stored)
	m.Backlog.releaseGivenUp(ctx)
	m.Backlog.reportSynced(ctx)
	for _, local := range stored {
		record, _ := view.Upload(local.ID)
		recorded := local.Generation > 0 || record.Resumable != nil
		switch {
		case local.Waiting != "":
		case recorded && !m.handles(local, &record):
			m.forgetOutdated(ctx, local.ID)
		case local.Named.Media != "":
			if recorded {
				m.logLeftover(local.ID, m.Save(ctx, local.ID))
			}
		case !recorded && m.senderRevoked(view, local.Sender): // the node may have been cut off; only its client can continue it
		case waits(local), !recorded && local.Handler == string(m.self) && view.Level() >= state.ArrivalLevel:
			todo[local.ID] = local
		}
	}
	for record := range view.Uploads() {
		info := upload.Info{Updated: time.Now().Add(record.Begun.Sub(m.cfg.Now()))}
		if record.Resumable != nil {
			info = m.snapshotOf(record).Info
		}
		if _, here := todo[record.ID]; !here && m.expired(record, info) {
			m.expire(ctx, record)
		} else if waits(info) {
			todo[record.ID] = info
		}
	}
	for id, was := range todo {
		if m.cfg.Imports() != nil || ctx.Err() != nil {
			return
		}
		info, node, err := m.Find(ctx, id, was.Owner)
		switch local, _ := m.cfg.Store.Get(id); {
		case err != nil:
		case info.Named.Media != "" && local.Named.Media == "":
			m.Forget(id) // another node has imported it
		case node == "" && waits(was) && info.AwaitsImport():
			err = m.cfg.Import(ctx, id)
		}
		if err != nil && ctx.Err() == nil {
			m.cfg.Logger.Info("cannot process an upload; will retry", "upload", id, "err", err)
		}
	}
}

// forgetOutdated removes a journal if its upload has ended or moved to another node.
func (m *Manager) forgetOutdated(ctx context.Context, id string) {
	defer m.lock(id)()
	record, stale := m.record(ctx, id)
	if local, err := m.cfg.Store.Get(id); err == nil && stale == nil && !local.Waits() && !m.handles(local.Info, &record) {
		m.Forget(id)
	}
}

// expired reports whether an upload has expired. It counts as complete if its handler has all
// bytes, because its client may have been told so.
func (m *Manager) expired(record *state.Upload, info upload.Info) bool {
	if r := record.Resumable; r != nil && r.Arrived {
		info.Offset = info.Size
	}
	return info.Expired(time.Now().Add(-idleSlack), m.cfg.Now().Sub(m.started))
}

func (m *Manager) expire(ctx context.Context, record *state.Upload) {
	switch r := record.Resumable; {
	case !m.cfg.Leads():
	case r == nil:
		m.Release(ctx, record.ID)
	default:
		m.logLeftover(record.ID, m.change(ctx, state.RemoveUpload{ID: record.ID, Node: r.Node, Generation: r.Generation}))
	}
}
