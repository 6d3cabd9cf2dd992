package organizer

import (
	"maps"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/library"
)

// livePhotos follows the pictures that arrive or leave beside the clips of Live Photos. It only changes
// videos, and its changes must not cause the tags of songs to be derived again: see [changedFolders].
type livePhotos struct {
	// written has the log index at which new tags of a video were saved, or 0 while they are only derived.
	written map[state.MediaID]uint64
}

// derive returns new tags for the user's videos that pictures have affected after log index since. It
// leaves out the folders in done, which is sorted.
func (l *livePhotos) derive(v *state.View, owner state.UserID, since uint64, done []string, next int) (news []state.DerivedTags) {
	if since == 0 {
		return nil // all folders are done
	}
	changed := foldersWithChangedPictures(v, owner, since)
	for id := range l.written { // it may have moved just before its tags were saved
		if m, ok := v.Media(id); ok && m.Owner == owner {
			changed[m.Folder] = true
		}
	}
	due := map[string]bool{}
	for id := range changed {
		if id != "" && library.MayHaveLivePhotos(v, owner, id) {
			due[library.WholeFolder(v, owner, v.PathOfFolder(id))] = true
		}
	}
	for _, folder := range slices.Sorted(maps.Keys(due)) {
		if _, found := slices.BinarySearch(done, folder); !found {
			news = append(news, library.DeriveLivePhotoTags(v, owner, folder, next)...)
		}
	}
	for _, one := range news {
		l.written[one.ID] = 0
	}
	return news
}

// saved notes that derived tags were saved at a log index. They need not come from derive.
func (l *livePhotos) saved(some []state.DerivedTags, index uint64) {
	for _, one := range some {
		if at, derived := l.written[one.ID]; derived && at == 0 {
			l.written[one.ID] = index
		}
	}
}

// wrote reports whether the last change of an item came from derive.
func (l *livePhotos) wrote(m *state.Media) bool { return l.written[m.ID] == m.Modified }

// forget drops the changes up to a log index, and those that were never saved.
func (l *livePhotos) forget(upTo uint64) {
	maps.DeleteFunc(l.written, func(_ state.MediaID, at uint64) bool { return at <= upTo })
}

// foldersWithChangedPictures returns the folders in which a picture may have arrived, changed or left after
// log index since.
func foldersWithChangedPictures(v *state.View, owner state.UserID, since uint64) map[state.FolderID]bool {
	folders := map[state.FolderID]bool{}
	left, known := v.DeparturesSince(since)
	if !known {
		for m := range v.MediaSince(owner, 0) {
			folders[m.Folder] = true
		}
	}
	for _, d := range left {
		if d.Owner == owner && d.Kind == state.Sidecar {
			folders[d.Folder] = true
		}
	}
	for f := range v.SidecarsSince(owner, since) {
		if strings.HasPrefix(f.Content.Type, "image/") {
			folders[f.Folder] = true
		}
	}
	return folders
}
