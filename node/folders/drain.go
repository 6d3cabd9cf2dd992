package folders

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
	"malla/cluster/state"
)

// Bounds of the backoff between checks whether other nodes have copied the files of a removed
// folder.
const (
	leaveFirst = 5 * time.Second
	leaveLast  = 10 * time.Minute
)

// Leaving reports whether this node still serves files of removed folders, because other nodes have
// not copied them yet. Unreadable files do not count.
func (f *Folders) Leaving() bool {
	view := f.cfg.State.View()
	f.mu.Lock()
	defer f.mu.Unlock()
	for id, some := range f.served {
		if _, there := view.Source(id); some && !there {
			return true
		}
	}
	return !f.leftoversLoaded && len(f.removed()) > 0
}

// serve records that this node serves a folder, and whether any of its files is readable.
func (f *Folders) serve(id state.SourceID, some bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.served[id] = some
}

// drain stops serving a folder that was removed from the state. Files that are still referenced are
// served until the mesh has enough copies, because no other node may have them.
func (r *scanner) drain(ctx context.Context) {
	if _, there := r.cfg.State.View().Source(r.source.ID); there {
		return // the node is shutting down
	}
	for checks := 1; ; checks++ {
		wait := retry.Backoff{First: leaveFirst, Max: leaveLast}.After(checks)
		needed := map[blobs.Ref]bool{}
		for blob := range r.cfg.State.View().Blobs() {
			needed[blob.Ref] = true
		}
		readable := false
		for in, k := range r.cache.Files {
			if m, err := k.Manifest(); err != nil || !needed[k.blob.Ref] || r.cfg.Stored(ctx, m) {
				r.forget(in)
			} else if !readable {
				info, err := os.Stat(r.at(in))
				readable = err == nil && info.Size() == k.Size && info.ModTime().Equal(k.Written)
			}
		}
		r.serve(r.source.ID, readable)
		if len(r.cache.Files) == 0 {
			r.cache.remove()
			return
		}
		if n, _ := r.cfg.State.View().Node(r.cfg.Node); !n.DrainingAt.IsZero() {
			wait = leaveFirst // someone is waiting to stop this node
		}
		r.log.Info("still serving a folder until other nodes have copied its files", "files", len(r.cache.Files))
		if !retry.Sleep(ctx, wait) {
			return // the next process continues
		}
	}
}

// leftovers returns a [scanner] for each removed folder that an earlier process was still serving.
func (f *Folders) leftovers() (all []*scanner) {
	for file, id := range f.removed() {
		r := &scanner{Folders: f, source: state.Source{ID: id}, log: f.cfg.Logger, file: file}
		if r.load(); r.source.Dir != "" {
			r.log = r.log.With("folder", r.source.Dir)
			all = append(all, r)
		}
	}
	return all
}

// removed returns the scan cache files of removed folders, mapped to the folder ids.
func (f *Folders) removed() map[string]state.SourceID {
	files, err := filepath.Glob(filepath.Join(f.cfg.Dir, "*"))
	if err != nil {
		return nil
	}
	all := map[string]state.SourceID{}
	for _, file := range files {
		ext := filepath.Ext(file)
		id := state.SourceID(strings.TrimSuffix(filepath.Base(file), ext))
		if _, there := f.cfg.State.View().Source(id); !there && (ext == journalExt || ext == wholeExt) {
			all[strings.TrimSuffix(file, ext)+journalExt] = id
		}
	}
	return all
}
