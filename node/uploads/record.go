package uploads

import (
	"context"
	"errors"
	"fmt"
	"time"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
)

// Find returns the owner's upload and the node that handles it; "" is this one. If that node does
// not answer, this one takes over. Any node answers for an upload that is in the library.
func (m *Manager) Find(ctx context.Context, id, owner string) (info upload.Info, node string, err error) {
	defer m.lock(id)()
	info, node, err = m.Lookup(ctx, id, owner)
	switch {
	case err != nil || info.Named != upload.Named{}:
		return info, "", err
	case info.Waits():
		return info, node, nil
	case node != "" && node != string(m.self) && (info.Generation == 0 || m.cfg.Store.ActiveAt(ctx, node, id)):
		return info, node, nil
	}
	if err := ctx.Err(); err != nil {
		return info, "", err // that may be why the handler did not answer
	}
	if err := m.cfg.Imports(); err != nil {
		return info, "", fmt.Errorf("%w: this node cannot take over an upload: %v", blobs.ErrUnavailable, err)
	}
	if node != "" {
		err = m.takeOver(ctx, id, info.Generation)
	}
	if err == nil {
		err = m.cfg.Store.Resume(id)
	}
	if err == nil {
		err = m.save(ctx, id) // the offset sent to the client is an acknowledgement
	}
	if err != nil {
		return info, "", err
	}
	local, err := m.cfg.Store.Get(id)
	return local.Info, "", err
}

// Lookup is like Find, but never takes over. The node is "" only if this one has the current
// journal. A client starts over after [upload.ErrNotFound], so that error is only returned from an
// up-to-date state.
func (m *Manager) Lookup(ctx context.Context, id, owner string) (info upload.Info, node string, err error) {
	if local, _ := m.cfg.Store.Get(id); local.Waiting != "" && local.Owner == owner {
		return local.Info, "", nil
	}
	record, stale := m.record(ctx, id)
	if record.Resumable == nil {
		info, node, err = m.cfg.Store.Locate(ctx, id)
		if errors.Is(err, upload.ErrNotFound) && stale == nil {
			record, stale = m.record(ctx, id) // its node may have recorded it meanwhile
		}
	}
	if record.Resumable != nil {
		info, node, err = m.snapshotOf(&record).Info, string(record.Resumable.Node), nil
		if local, _ := m.cfg.Store.Get(id); m.handles(local.Info, &record) && record.Resumable.Media == "" {
			info, node = local.Info, ""
		}
	}
	switch {
	case stale != nil && (record.Resumable != nil || errors.Is(err, upload.ErrNotFound)):
		err = fmt.Errorf("%w: %v", blobs.ErrUnavailable, stale)
	case err == nil && info.Owner != owner:
		err = upload.ErrNotFound
	}
	return info, node, err
}

// record returns the record of an upload, if there is one, and an error if that may be outdated.
func (m *Manager) record(ctx context.Context, id string) (record state.Upload, stale error) {
	if record, _ = m.cfg.State.View().Upload(id); record.Resumable != nil && record.Resumable.Media != "" {
		return record, nil // it never changes again
	}
	if stale = m.cfg.Ready(); stale == nil || record.Resumable != nil { // a recorded upload waits for an election
		ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
		defer cancel()
		_, stale = m.cfg.Proposer.ReadIndex(ctx)
	}
	record, _ = m.cfg.State.View().Upload(id)
	return record, stale
}

// handles reports whether a local journal belongs to the generation in the record. The journal
// lacks the first generation if this node missed the answer to that proposal.
func (m *Manager) handles(local upload.Info, record *state.Upload) bool {
	r := record.Resumable
	return local.ID != "" && r != nil && r.Node == m.self && r.Generation == max(1, local.Generation)
}

// takeOver continues an upload after the last recorded chunk, unless its generation has changed.
// The journal comes first, so that no other node finds the new handler without one.
func (m *Manager) takeOver(ctx context.Context, id string, generation uint64) error {
	record, _ := m.cfg.State.View().Upload(id)
	if record.Resumable == nil || record.Resumable.Generation != generation {
		return upload.ErrMoved
	}
	from := m.snapshotOf(&record)
	from.Generation++
	if err := m.cfg.Store.Restore(from); err != nil {
		return err
	}
	if err := m.change(ctx, m.saveCommand(from, len(from.Chunks))); err != nil {
		return errors.Join(err, m.cfg.Store.Forget(id))
	}
	m.cfg.Logger.InfoContext(ctx, "upload taken over", "upload", id, "from", record.Resumable.Node, "offset", from.Offset)
	return nil
}

// Save brings the record of an upload up to date with this node's journal.
func (m *Manager) Save(ctx context.Context, id string) error {
	defer m.lock(id)()
	return m.save(ctx, id)
}

const (
	maxChunks = 1000        // in one command, which has at most 256 KiB
	idleSlack = time.Minute // how far the time in a record may lag if nothing else has changed
)

func (m *Manager) save(ctx context.Context, id string) error {
	local, err := m.cfg.Store.Get(id)
	if err != nil || local.Waiting != "" {
		return err
	}
	if local.Generation == 0 {
		if recorded, err := m.createRecord(ctx, local); !recorded {
			return err
		}
		local.Generation = 1
	}
	record, _ := m.cfg.State.View().Upload(id)
	if !m.handles(local.Info, &record) {
		return upload.ErrMoved
	}
	was := m.snapshotOf(&record)
	if was.Named.Media == local.Named.Media && (was.Named.Media != "" ||
		was.Stored == local.Stored && was.Size == local.Size && was.Blob == local.Blob &&
			record.Resumable.Arrived == local.Complete() && local.Updated.Sub(was.Updated) < idleSlack) {
		return nil
	}
	keep := len(was.Chunks)
	for ; len(local.Chunks)-keep > maxChunks; keep += maxChunks {
		was.Chunks = local.Chunks[:keep+maxChunks] // they count only once the hash covers them
		if err := m.change(ctx, m.saveCommand(was, keep)); err != nil {
			return err
		}
	}
	if err = m.change(ctx, m.saveCommand(local, min(keep, len(local.Chunks)))); err == nil {
		m.cfg.Logger.DebugContext(ctx, "progress of an upload recorded", "upload", id, "stored", local.Stored, "size", local.Size)
	}
	return err
}

// createRecord records an upload that exists only in this node's journal. It stays that way, without
// an error, while the mesh has no leader or is being upgraded, and once it is in the library.
func (m *Manager) createRecord(ctx context.Context, local upload.Snapshot) (recorded bool, err error) {
	view := m.cfg.State.View()
	if record, _ := view.Upload(local.ID); !m.handles(local.Info, &record) {
		if view.Level() < state.ArrivalLevel || local.Named.Media != "" || m.cfg.Ready() != nil {
			return false, nil
		}
		first := m.saveCommand(upload.Snapshot{Info: upload.Info{ID: local.ID, Owner: local.Owner, Size: local.Size, Generation: 1}}, 0)
		first.Begun, first.Meta, first.Concat, first.Parts =
			m.cfg.Now().Add(-time.Since(local.Created)).UTC(), state.TagsOf(local.Meta), string(local.Concat), local.Parts
		if err := m.change(ctx, first); errors.Is(err, blobs.ErrUnavailable) {
			return false, nil
		} else if err != nil {
			return false, err
		}
	}
	err = m.cfg.Store.SetRecorded(local.ID)
	return err == nil, err
}

// saveCommand returns the command that records s. The record already has the first keep chunks.
func (m *Manager) saveCommand(s upload.Snapshot, keep int) state.SaveUpload {
	return state.SaveUpload{ID: s.ID, Owner: state.UserID(s.Owner), Keep: keep, Resumable: state.Resumable{
		Node: m.self, Generation: s.Generation, Updated: m.cfg.Now().UTC(), Length: s.Size,
		Chunks: s.Chunks[keep:], Stored: s.Stored, Hash: s.Hash, Arrived: s.Complete(), Blob: s.Blob, Media: state.MediaID(s.Named.Media),
	}}
}

// change proposes a change to a record, and maps errors to those of package upload.
func (m *Manager) change(ctx context.Context, cmd state.Command) error {
	_, err := m.propose(ctx, cmd)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, state.ErrConflict):
		return upload.ErrMoved
	case errors.Is(err, state.ErrNotFound):
		return upload.ErrNotFound
	}
	return fmt.Errorf("%w: record of an upload: %v", blobs.ErrUnavailable, err)
}

// snapshotOf reads the record of a resumable upload. Its times are converted from the clock of the
// mesh to that of this machine.
func (m *Manager) snapshotOf(u *state.Upload) upload.Snapshot {
	r, skew := u.Resumable, time.Since(m.cfg.Now())
	info := upload.Info{
		ID: u.ID, Owner: string(u.Owner), Size: r.Length, Offset: r.Stored, Meta: r.Meta.Map(), Created: u.Begun.Add(skew), Updated: r.Updated.Add(skew),
		Finished: !r.Blob.Ref.IsZero(), Blob: r.Blob, Concat: upload.Concat(r.Concat), Parts: r.Parts, Generation: r.Generation,
	}
	if r.Media != "" {
		file, _ := m.cfg.State.View().File(r.Media)
		info.Named, info.Offset = upload.Named{Media: string(r.Media), Name: file.Name}, r.Length
	}
	return upload.Snapshot{Info: info, Chunks: r.Chunks[:(r.Stored+blobs.ChunkSize-1)/blobs.ChunkSize], Stored: r.Stored, Hash: r.Hash}
}
