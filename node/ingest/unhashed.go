package ingest

import (
	"context"
	"time"

	"malla/blobs"
	"malla/cluster/state"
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
