package ingest

import (
	"context"
	"crypto/rand"

	"malla/blobs"
	"malla/cluster/state"
)

// importTempFile implements [Importer.ImportUpload] for a file that stays out of the library.
func (l *Importer) importTempFile(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
	content, index, err := l.examine(blobs.Temporary(ctx, true), one.Blob, l.cfg.Arrivals.take(one.Upload))
	if err != nil {
		return state.Media{}, 0, err
	}
	defer l.forget(index)
	add := state.AddTempFile{ID: state.MediaID(rand.Text()), Owner: one.Owner, Name: one.Name, Uploads: one.Uploads, Upload: one.Upload}
	if l.cfg.State.View().Level() >= state.FilmLevel {
		add.Node = l.cfg.Node
		add.Confirms, index = l.confirmEarly(blobs.Temporary(ctx, true), one.Upload, &content)
		defer l.forget(index)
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
