package folders

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"time"

	"malla/blobs/inplace"
	"malla/cluster/state"
)

// queueUnhashed hands the files that have no hash yet to the hasher.
func (r *scanner) queueUnhashed() {
	s, _ := r.cfg.State.View().Source(r.source.ID)
	connected := s.AwayAt.IsZero()
	var all []*hashTask
	for in, k := range r.cache.Files {
		if k.unhashed() && k.Refused == "" && !k.unreachable && connected && !s.CannotRead(in) {
			all = append(all, &hashTask{source: r.source.ID, in: in, path: r.at(in), entry: k})
		}
	}
	r.hasher.set(r.source.ID, all)
}

// recordHashes saves and commits what the hasher has found. After an error, the next full scan commits it.
func (r *scanner) recordHashes(ctx context.Context) error {
	var found []state.HashedFile
	for _, t := range r.hasher.collect(r.source.ID) {
		switch old := r.cache.Files[t.in]; {
		case old == nil || old.blob != t.entry.blob:
		case errors.Is(t.err, inplace.ErrChanging), errors.Is(t.err, inplace.ErrPrivate), errors.Is(t.err, fs.ErrNotExist):
			old.unreachable = true
			r.Changed(t.path)
		case t.err != nil:
			r.log.Warn("cannot hash a served file; will retry after the next scan", "file", t.in, "err", t.err)
		default:
			r.keep(t.in, t.hashed, time.Now())
			found = append(found, t.hashed.result(t.in))
		}
	}
	return r.commitHashes(ctx, found)
}

func (k *cacheEntry) result(in string) state.HashedFile {
	return state.HashedFile{In: in, Provisional: k.Provisional(), Blob: k.blob, Recording: k.Recording}
}

// commitHashes saves the cache first, because only that says which file has a chunk.
func (r *scanner) commitHashes(ctx context.Context, found []state.HashedFile) error {
	if len(found) == 0 {
		return nil
	}
	if err := r.save(); err != nil {
		return err
	}
	for some := range slices.Chunk(found, filesPerEntry) {
		if _, err := r.cfg.Proposer.Propose(ctx, state.SetHashes{Source: r.source.ID, Files: some}); err != nil {
			return err
		}
	}
	return nil
}
