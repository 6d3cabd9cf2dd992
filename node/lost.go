package node

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

// losses implements [replica.Losses] by recording lost blobs in the replicated state.
type losses struct {
	state    *state.State
	proposer interface {
		Propose(context.Context, state.Command) (state.Result, error)
	}
	log *slog.Logger
}

// maxBlobsPerEntry is the maximum number of blobs in one log entry.
const maxBlobsPerEntry = 500

// Lost implements [replica.Losses].
func (l *losses) Lost(yield func(blobs.Ref) bool) {
	for loss := range l.state.View().Losses() {
		if !yield(loss.Blob) {
			return
		}
	}
}

// NoteLost implements [replica.Losses].
func (l *losses) NoteLost(ctx context.Context, lost, found []blobs.Ref) {
	view := l.state.View()
	if view.Level() < state.LostLevel {
		return
	}
	files, made := l.classify(view, lost)
	for some := range slices.Chunk(files, maxBlobsPerEntry) {
		if l.propose(ctx, state.MarkLost{Blobs: some, At: time.Now().UTC()}) {
			l.log.Error("files are lost: some of their data is missing on every node; run malla lost to list them", "files", len(some))
		}
	}
	for some := range slices.Chunk(found, maxBlobsPerEntry) {
		if l.propose(ctx, state.MarkFound{Blobs: some}) {
			l.log.Info("files are no longer lost: their data was found, or they were deleted", "files", len(some))
		}
	}
	for _, cmd := range made {
		l.propose(ctx, cmd)
	}
}

// classify splits lost blobs into the content of files and derived data (indexes, previews and
// fingerprints). For derived data of intact files it returns commands that drop it, so that it is
// generated again.
func (l *losses) classify(view *state.View, lost []blobs.Ref) (files []blobs.Ref, made []state.Command) {
	rest := map[blobs.Ref]bool{}
	for _, ref := range lost {
		if view.IsFileContent(ref) {
			files = append(files, ref)
		} else {
			rest[ref] = true
		}
	}
	if len(rest) == 0 {
		return files, nil
	}
	for m := range view.AllMedia() {
		drop := state.DropMade{ID: m.ID}
		for _, ref := range []blobs.Ref{m.Content.Index.Ref, m.Looks.Pack.Ref, m.Fingerprint().Ref} {
			if rest[ref] {
				drop.Lost = append(drop.Lost, ref)
			}
		}
		if len(drop.Lost) > 0 && len(made) < maxBlobsPerEntry && view.LostSince(m).IsZero() && !slices.Contains(files, m.Content.Blob.Ref) {
			made = append(made, drop)
		}
	}
	for found := range view.Lookups() {
		if all := found.Blobs(); len(made) < maxBlobsPerEntry && slices.ContainsFunc(all[:], func(b blobs.Blob) bool { return rest[b.Ref] }) {
			made = append(made, state.ClearLookup{Key: found.Key, Part: found.Part})
		}
	}
	return files, made
}

// propose reports whether cmd was committed. If not, the replica reports the same blobs again
// later.
func (l *losses) propose(ctx context.Context, cmd state.Command) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	_, err := l.proposer.Propose(ctx, cmd)
	if err != nil {
		l.log.Debug("cannot record lost files yet", "err", err)
	}
	return err == nil
}
