package ingest

import (
	"context"
	"crypto/rand"
	"fmt"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/media"
)

// importTempFile implements [Importer.ImportUpload] for a file that stays out of the library.
func (l *Importer) importTempFile(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
	content, index, err := l.cfg.Probe.Examine(blobs.Temporary(ctx, true), one.Blob, l.cfg.Arrivals.take(one.Upload))
	if err != nil {
		return state.Media{}, 0, err
	}
	defer l.cfg.Probe.Forget(index)
	add := state.AddTempFile{ID: state.MediaID(rand.Text()), Owner: one.Owner, Name: one.Name, Uploads: one.Uploads, Upload: one.Upload}
	if l.cfg.State.View().Level() >= state.FilmLevel {
		add.Node, add.Written, add.Held = l.cfg.Node, one.Written, one.Held
		add.Confirms, index = l.cfg.Probe.ConfirmEarly(blobs.Temporary(ctx, true), one.Upload, &content)
		defer l.cfg.Probe.Forget(index)
	}
	add.Content, add.At = content, l.cfg.Now().UTC()
	made, err := l.cfg.Proposer.Propose(ctx, add)
	if err != nil {
		return state.Media{}, 0, err
	}
	view := l.cfg.State.View()
	if err := view.Shows(made); err != nil {
		return state.Media{}, 0, err
	}
	f, ok := view.TempFile(one.Owner, state.MediaID(made.ID))
	if !ok {
		return state.Media{}, 0, state.ErrNoTempFile
	}
	return f.AsMedia(), made.Index, nil
}

// Keep moves a temporary file into its owner's library, once it has as many copies as an upload. It returns the item and
// the log index at which the item is visible. Repeating it returns the same item.
func (l *Importer) Keep(ctx context.Context, owner state.UserID, id state.MediaID) (state.Media, uint64, error) {
	view := l.cfg.State.View()
	keep := state.KeepTempFile{ID: id, Owner: owner}
	if f, ok := view.TempFile(owner, id); ok {
		l.awaitNamesake(ctx, state.Arrival{Owner: owner, Name: f.Name, Blob: f.Content.Blob})
		if err := l.makeCopies(ctx, f.Content.Blob, f.Content.Index); err != nil {
			return state.Media{}, 0, fmt.Errorf("keep temporary file %s: %w", id, err)
		}
		keep.Stem = view.Stem(f.Name, media.Stem(f.Name))
	}
	keep.At = l.cfg.Now().UTC()
	made, err := l.cfg.Proposer.Propose(ctx, keep)
	if err != nil {
		return state.Media{}, 0, err
	}
	return l.added(made)
}

// makeCopies gives temporary blobs the copies that the mesh requires of others.
func (l *Importer) makeCopies(ctx context.Context, all ...blobs.Blob) error {
	for _, blob := range all {
		if blob.Ref.IsZero() {
			continue
		}
		chunks, err := l.cfg.Copier.Chunks(ctx, blob)
		if err != nil {
			return err
		}
		if err := l.cfg.Copier.Confirm(ctx, rand.Text(), chunks); err != nil {
			return err
		}
	}
	return nil
}
