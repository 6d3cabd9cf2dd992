package organizer

import (
	"context"
	"maps"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/naming"
)

const (
	deriveInterval = time.Second
	deriveBatch    = 200 // derived tags per log entry; a large entry would hold up other commands
)

// DeriveTags derives tags for the files in all folders that have changed; see [library.DeriveFolderTags]. The
// first call covers all folders.
func (o *Organizer) DeriveTags(ctx context.Context) {
	view := o.cfg.State.View()
	if view.Level() < state.ArrivalLevel || view.MediaChanged() <= o.derivedUpTo {
		return
	}
	next := o.cfg.Now().Year() + 1
	var guesses []state.DerivedTags
	tell := func(least int) bool { // proposes batches while at least that many are pending
		for len(guesses) >= least {
			some := guesses[:min(len(guesses), deriveBatch)]
			proposing, cancel := context.WithTimeout(ctx, proposeTimeout)
			_, err := o.cfg.Proposer.Propose(proposing, state.GuessTags{Guesses: some})
			cancel()
			if err != nil {
				o.cfg.Logger.Info("cannot save tags derived from folders; will retry", "files", len(guesses), "err", err)
				return false
			}
			guesses = guesses[len(some):]
		}
		return ctx.Err() == nil
	}
	o.livePhotos.forget(view)
	titles := &naming.Cache{Now: o.cfg.Now}
	for u := range view.Users() {
		folders := changedFolders(view, u.ID, o.derivedUpTo, o.livePhotos.follows)
		for _, folder := range folders {
			guesses = append(guesses, library.DeriveFolderTags(view, u.ID, folder, next)...)
			if !tell(deriveBatch) {
				return
			}
		}
		guesses = append(guesses, o.livePhotos.derive(view, titles, u.ID, o.derivedUpTo, folders)...)
	}
	if tell(1) {
		o.derivedUpTo = view.Index()
	}
}

// visitSubtree calls note for a folder and all folders below it, whose paths or roles have changed with
// it.
func visitSubtree(v *state.View, id state.FolderID, note func(state.FolderID)) {
	note(id)
	if f, ok := v.Folder(id); ok {
		for sub := range v.FoldersIn(f.Owner, id) {
			visitSubtree(v, sub.ID, note)
		}
	}
}

// visitParents calls note for the ancestors of a folder that contain files too, since these are not
// albums themselves.
func visitParents(v *state.View, id state.FolderID, seen map[state.FolderID]bool, note func(state.FolderID)) {
	for f, ok := v.Folder(id); ok && f.Parent != state.Root && !seen[f.Parent]; f, ok = v.Folder(f.Parent) {
		for range v.MediaIn(f.Owner, f.Parent) {
			note(f.Parent)
			break
		}
	}
}

// changedFolders returns the paths of the user's folders that changed after log index since, each
// widened by [library.WholeFolder]. It leaves out the items for which ignore is true.
//
// A file that leaves does not count. Shares, links and ratings refer to an album by a key that includes
// derived tags, so they would pass to other songs just because one is in the trash.
func changedFolders(v *state.View, owner state.UserID, since uint64, ignore func(*state.Media) bool) []string {
	known := map[state.FolderID]bool{}
	whole := map[string]bool{}
	note := func(id state.FolderID) {
		if id == "" || known[id] {
			return
		}
		known[id] = true
		whole[library.WholeFolder(v, owner, v.PathOfFolder(id))] = true
	}
	for m := range v.MediaSince(owner, since) {
		if since == 0 || !ignore(m) {
			note(m.Folder)
			visitParents(v, m.Folder, known, note)
		}
	}
	if since > 0 {
		for f := range v.FoldersChanged(owner, since) {
			visitSubtree(v, f.ID, note)
		}
	}
	return slices.Sorted(maps.Keys(whole))
}
