package organizer

import (
	"context"
	"maps"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/node/library"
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
	since, left := departures(view, o.derivedUpTo)
	for u := range view.Users() {
		due := changedFolders(view, u.ID, since, left[u.ID])
		for _, folder := range slices.Sorted(maps.Keys(due)) {
			guesses = append(guesses, library.DeriveFolderTags(view, u.ID, folder, next, due[folder])...)
			if !tell(deriveBatch) {
				return
			}
		}
	}
	if tell(1) {
		o.derivedUpTo = view.Index()
	}
}

// departures returns the departures after log index upTo by owner, and the index after which changes must be
// handled. That is upTo, or 0 if the departures are not known.
func departures(v *state.View, upTo uint64) (since uint64, left map[state.UserID][]state.Departure) {
	all, ok := v.DeparturesSince(upTo)
	if !ok {
		return 0, nil
	}
	left = map[state.UserID][]state.Departure{}
	for _, d := range all {
		left[d.Owner] = append(left[d.Owner], d)
	}
	return upTo, left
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
// widened by [library.WholeFolder]. The value says whether the folder's songs are affected.
//
// A song or video that leaves does not count. Shares, links and ratings refer to albums and series by keys
// that include derived tags, so they would pass to other files just because one is in the trash.
func changedFolders(v *state.View, owner state.UserID, since uint64, left []state.Departure) map[string]bool {
	withSongs := map[state.FolderID]bool{}
	note := func(id state.FolderID) { withSongs[id] = true }
	noteVideos := func(id state.FolderID) {
		if !withSongs[id] {
			withSongs[id] = false
		}
	}
	for m := range v.MediaSince(owner, since) {
		if since > 0 && m.Content.Kind == "video" && m.Created <= since { // such as a clip whose tags the last round changed
			noteVideos(m.Folder)
			continue
		}
		note(m.Folder)
		visitParents(v, m.Folder, withSongs, note)
	}
	if since > 0 {
		for f := range v.FoldersChanged(owner, since) {
			visitSubtree(v, f.ID, note)
		}
		for _, id := range library.FoldersWithChangedLivePhotos(v, owner, since, left) {
			noteVideos(id)
		}
	}
	delete(withSongs, "")
	due := map[string]bool{}
	for id, songs := range withSongs {
		whole := library.WholeFolder(v, owner, v.PathOfFolder(id))
		due[whole] = due[whole] || songs
	}
	return due
}
