package offline

import (
	"log/slog"
	"slices"

	"malla/blobs"
	"malla/cluster/state"
)

// At format level 8, the queue also held uploads and video indexes. This file carries them over.

// Uploads takes over the uploads of such a queue.
type Uploads interface {
	// Adopt durably lets an upload wait for its import. Repeating it has no effect.
	Adopt(request string, add state.AddMedia, chunks []blobs.Ref) error
	// Item returns the file that an upload became, or "" while it waits. Any other id is returned
	// as it is.
	Item(id state.MediaID) state.MediaID
}

// hasBlobs reports whether an entry references data that only this node may have.
func hasBlobs(e entry) bool { return len(e.Chunks) > 0 }

// handOver moves the uploads that are not synced out of the queue. Indexes are built again.
func (q *Queue) handOver(to Uploads) error {
	q.writing.Lock()
	defer q.writing.Unlock()
	id, entries := q.snapshot()
	if !slices.ContainsFunc(entries, hasBlobs) {
		return nil
	}
	done := q.cfg.State.View().Synced(q.cfg.Node, id)
	for _, e := range entries {
		if add, is := e.Change.Command.(state.AddMedia); is && e.Change.N > done {
			if err := to.Adopt(e.Change.Request, add, e.Chunks); err != nil {
				return err
			}
		}
	}
	// Without the synced ones, the file's last number cannot be below the state's.
	return q.replace(slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return hasBlobs(e) || e.Change.N <= done }))
}

// resolve returns a change with the files that its uploads became. ok is false while one still waits.
func resolve(c state.OfflineChange, uploads Uploads) (_ state.OfflineChange, ok bool) {
	ok = true
	c.Command = state.WithItems(c.Command, func(id state.MediaID) state.MediaID {
		item := uploads.Item(id)
		ok = ok && (item != "" || id == "")
		return item
	})
	return c, ok
}

// postpone moves the changes that need a waiting upload behind the others, together with later
// edits of their playlists. None of the changes may have been proposed. It reports whether there
// are others.
func (q *Queue) postpone(uploads Uploads) (others bool, err error) {
	q.writing.Lock()
	defer q.writing.Unlock()
	_, entries := q.snapshot()
	var now, later []entry
	held := map[state.PlaylistID]bool{}
	for _, e := range entries {
		edit, isEdit := e.Change.Command.(state.MergePlaylist)
		if _, ok := resolve(e.Change, uploads); ok && !held[edit.ID] {
			now = append(now, e)
			continue
		}
		held[edit.ID] = isEdit
		e.Change.N = q.journal.last + uint64(len(later)) + 1
		later = append(later, e)
	}
	if len(now) == 0 {
		return false, nil
	}
	return true, q.replace(append(now, later...))
}

// replace rewrites the queue. The caller holds q.writing.
func (q *Queue) replace(entries []entry) error {
	if len(entries) > 0 {
		if err := q.journal.rewrite(entries); err != nil {
			return err
		}
	}
	return q.keepOnly(entries)
}

// Held yields the chunks of the uploads that are still in the queue.
func (q *Queue) Held(yield func(blobs.Ref) bool) {
	_, entries := q.snapshot()
	for _, e := range entries {
		for _, ref := range e.Chunks {
			if !yield(ref) {
				return
			}
		}
	}
}

// Read calls upload for each upload in the file of a queue, and counts the other changes.
func Read(file string, upload func(request string, add state.AddMedia, chunks []blobs.Ref)) (changes int, err error) {
	_, entries, err := openJournal(file, slog.New(slog.DiscardHandler))
	for _, e := range entries {
		if add, is := e.Change.Command.(state.AddMedia); is {
			upload(e.Change.Request, add, e.Chunks)
		} else {
			changes++
		}
	}
	return changes, err
}
