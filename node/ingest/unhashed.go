package ingest

import (
	"context"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/media"
	"malla/node/media/matroska"
)

// awaitNamesake has a served file hashed that may be the same as an upload, because it has its name and size, and waits
// for that. If the file cannot be read or it takes too long, the two count as different files. Samples must not
// decide: the upload would take over the links of another file.
func (l *Importer) awaitNamesake(ctx context.Context, one state.Arrival) {
	const least, most, slowDisk = 30 * time.Second, 5 * time.Minute, 30 << 20 // bytes a second
	view := l.cfg.State.View()
	there, ok := view.FileAt(one.Owner, one.Path)
	if one.Path == "" {
		there, ok = view.MediaByName(one.Owner, one.Name)
	}
	if !ok || one.Source != "" || there.Content.Blob.Size != one.Blob.Size || !view.GetsHash(&there, l.cfg.Alive) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, min(most, least+time.Duration(one.Blob.Size/slowDisk)*time.Second))
	defer cancel()
	ref := there.Content.Blob.Ref
	if _, err := l.cfg.Proposer.Propose(ctx, state.WantHashes{Refs: []blobs.Ref{ref}}); err != nil {
		return
	}
	for there.Content.Blob.Ref == ref && view.AwaitsHash(&there) {
		select {
		case <-view.Changed():
		case <-ctx.Done():
			return
		}
		view = l.cfg.State.View()
		there, _ = view.File(there.ID)
	}
}

// IndexListed records the index of a served video whose bytes were written to blocks, if that is enough. It also
// records whether the video's rough index is wrong.
func (l *Importer) IndexListed(ctx context.Context, item state.Media, blocks *matroska.BlockLister) {
	if c := media.Container(item.Content.Container); l.cfg.FFmpeg == nil || item.Content.Kind != string(media.Video) || c != media.Matroska && c != media.WebM {
		return
	}
	if err := l.indexListed(ctx, item, blocks); err != nil && ctx.Err() == nil {
		l.cfg.Logger.InfoContext(ctx, "cannot index a video yet", "media", item.ID, "err", err)
	}
}

func (l *Importer) indexListed(ctx context.Context, item state.Media, blocks *matroska.BlockLister) error {
	s, err := l.open(ctx, item.Content.Blob)
	if err != nil {
		return err
	}
	defer s.drop()
	info := InfoOf(item.Content)
	l.indexBlocks(ctx, s, info, blocks)
	rough, playsRoughly, err := matroska.RoughIndex(readerAt{s.src}, info)
	if err != nil {
		return err
	}
	if err := s.checkUnchanged(); err != nil {
		return err
	}
	if s.listed != nil && item.Content.Index.Ref.IsZero() {
		if err := l.recordIndex(ctx, &item, *s.listed); err != nil {
			return err
		}
	}
	if playsRoughly && ctx.Err() == nil && (s.listed == nil || !rough.Approximates(*s.listed)) {
		_, err = l.cfg.Proposer.Propose(ctx, state.MarkIrregular{ID: item.ID, Blob: item.Content.Blob.Ref})
	}
	return err
}
