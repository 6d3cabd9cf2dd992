package organizer

import (
	"maps"
	"slices"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/naming"
)

// livePhotos follows the pictures that arrive or leave beside the clips of Live Photos. It holds the videos
// whose tags it has changed. That change, and those that other loops make in turn, must not cause the tags of
// songs to be derived again: see [changedFolders].
type livePhotos map[state.MediaID]videoFile

// A videoFile is what a video contributes to the derived tags of its folder.
type videoFile struct {
	folder  state.FolderID
	name    string
	content blobs.Ref
}

func videoFileOf(m *state.Media) videoFile {
	return videoFile{m.Folder, m.FileName(), m.Content.Blob.Ref}
}

// derive returns new tags for the user's videos that pictures have affected after log index since. It
// leaves out the folders in done, which is sorted.
func (l livePhotos) derive(v *state.View, titles *naming.Cache, owner state.UserID, since uint64, done []string) (news []state.DerivedTags) {
	if since == 0 {
		return nil // all folders are done
	}
	due := map[string]bool{}
	for id := range foldersWithChangedPictures(v, owner, since) {
		if id != "" && library.MayHaveLivePhotos(v, owner, id) {
			due[library.WholeFolder(v, owner, v.PathOfFolder(id))] = true
		}
	}
	for _, folder := range slices.Sorted(maps.Keys(due)) {
		if _, found := slices.BinarySearch(done, folder); !found {
			news = append(news, library.DeriveLivePhotoTags(v, titles, owner, folder)...)
		}
	}
	for _, one := range news {
		m, _ := v.Media(one.ID)
		l[m.ID] = videoFileOf(&m)
	}
	return news
}

// follows reports whether derive has changed an item's tags, and the item is still the same file.
func (l livePhotos) follows(m *state.Media) bool {
	was, ok := l[m.ID]
	return ok && was == videoFileOf(m)
}

// forget drops the videos that have been removed, moved or replaced.
func (l livePhotos) forget(v *state.View) {
	maps.DeleteFunc(l, func(id state.MediaID, was videoFile) bool {
		m, ok := v.Media(id)
		return !ok || was != videoFileOf(&m)
	})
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
