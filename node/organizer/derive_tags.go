package organizer

import (
	"context"
	"maps"
	"path"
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
			// Shares, links and ratings refer to an album by a key that includes its edition. They must not
			// pass to another edition just because songs are in the trash.
			keepEditions := !due[folder]
			guesses = append(guesses, library.DeriveFolderTags(view, u.ID, folder, next, keepEditions)...)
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

// changedFolders returns the paths of the user's folders whose derived tags may have changed after log index
// since, each widened by [library.WholeFolder]. The value says whether its own items have changed.
func changedFolders(v *state.View, owner state.UserID, since uint64, left []state.Departure) map[string]bool {
	due := map[string]bool{}
	above := map[string]bool{}
	for id, items := range changedContents(v, owner, since, left) {
		if _, exists := v.Folder(id); !exists && id != state.Root {
			continue
		}
		whole := library.WholeFolder(v, owner, v.PathOfFolder(id))
		due[whole] = due[whole] || items
		for dir := path.Dir(whole); since > 0 && dir != "." && !above[dir]; dir = path.Dir(dir) {
			above[dir] = true
		}
	}
	for dir := range above { // a folder is an album only while no other media is below it
		whole := library.WholeFolder(v, owner, dir)
		if _, known := due[whole]; !known && !library.StaysMixed(v, owner, whole, since) {
			due[whole] = false
		}
	}
	return due
}

// changedContents returns the folders in which something has arrived, changed or left after log index since.
// The value says whether items have arrived, changed or got another path. If since is 0, it returns all
// folders with items.
func changedContents(v *state.View, owner state.UserID, since uint64, left []state.Departure) map[state.FolderID]bool {
	folders := map[state.FolderID]bool{}
	if since > 0 {
		for _, d := range left {
			folders[d.Folder] = false
		}
		for _, id := range library.FoldersWithNewLivePhotos(v, owner, since) {
			folders[id] = false
		}
		for f := range v.FoldersChanged(owner, since) {
			visitSubtree(v, f.ID, func(id state.FolderID) { folders[id] = true })
		}
	}
	for m := range v.MediaSince(owner, since) {
		folders[m.Folder] = true
	}
	return folders
}
