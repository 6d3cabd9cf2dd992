package organizer

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/library/classify"
	"malla/node/pipeline"
)

// A scope says which files of a folder may get other tags below [state.CatalogLevel]. There, shares refer to an album by a
// key that includes derived tags, and nothing records that a video was private. So only a file of their own kind that
// arrives changes them: neither one that leaves, nor, for songs, the rules of a newer version.
type scope int

const (
	clips scope = iota // that may be part of a Live Photo
	videos
	everything
)

func scopeOf(m *state.Media) scope {
	switch {
	case m.Content.Kind == "audio":
		return everything
	case classify.MayBeLivePhoto(m):
		return clips
	}
	return videos
}

// noteFolders queues the folders whose derived tags may have changed. items are those that the changes affect.
func (s *sorter) noteFolders(v *state.View, changes state.Changes, items []*state.Media) {
	noted, editions := map[place]scope{}, map[state.AlbumKey]bool{}
	add := func(at place, of scope) {
		s.folders.Add(at)
		s.scopes[at] = max(s.scopes[at], of)
	}
	note := func(at place, of scope) {
		if before, ok := noted[at]; at.folder == "" || ok && before >= of {
			return
		}
		if noted[at] = of; changes.All {
			add(at, videos)
			return
		}
		add(at, of)
		for f, ok := v.Folder(at.folder); ok && f.Parent != state.Root; f, ok = v.Folder(f.Parent) {
			if above := (place{at.owner, f.Parent}); hasOwnFiles(v, above) { // they are no album while there are others below
				add(above, of)
			}
		}
	}
	noteEditions := func(k state.AlbumKey) {
		if k.Album = k.Title(); k.Album == "" || editions[k] || changes.All || v.Level() < state.CatalogLevel {
			return
		}
		editions[k] = true
		for m := range v.Editions(k) {
			note(place{m.Owner, v.ParentOf(m).Folder}, everything)
		}
	}
	for _, m := range items {
		if note(place{m.Owner, v.ParentOf(m).Folder}, scopeOf(m)); m.Content.Kind == "audio" {
			noteEditions(m.StoredAlbumKey())
		}
	}
	pictured := map[place]bool{}
	notePicture := func(at place) {
		if at.folder != "" && !pictured[at] {
			if pictured[at] = true; mayHaveLivePhotos(v, at) {
				add(at, clips)
			}
		}
	}
	for _, f := range changes.Files {
		if strings.HasPrefix(f.Content.Type, "image/") && !changes.All {
			notePicture(place{f.Owner, f.Folder})
		}
	}
	if v.Level() < state.CatalogLevel {
		return
	}
	for _, left := range changes.Left {
		if at := (place{left.Owner, left.Folder}); left.Kind == state.Sidecar {
			notePicture(at)
		} else {
			note(at, everything)
			noteEditions(left.Album)
		}
	}
}

// hasOwnFiles reports whether a folder has items, directly or in a folder for a disc.
func hasOwnFiles(v *state.View, at place) bool {
	const mostSubfolders = 50
	for range v.MediaIn(at.owner, at.folder) {
		return true
	}
	looked := 0
	for f := range v.FoldersIn(at.owner, at.folder) {
		if looked++; looked > mostSubfolders {
			break
		}
		if catalog.IsPart(f.Name) {
			return true
		}
	}
	return false
}

// mayHaveLivePhotos reports whether a folder has a video that is short enough for a Live Photo.
func mayHaveLivePhotos(v *state.View, at place) bool {
	for m := range v.VideosLike(at.owner, at.folder, "") {
		if classify.MayBeLivePhoto(m) {
			return true
		}
	}
	return false
}

// wholeFolders returns the paths of the queued folders by owner, each widened by [library.WholeFolder], with their scopes.
func (s *sorter) wholeFolders(v *state.View) map[state.UserID]map[string]scope {
	all := map[state.UserID]map[string]scope{}
	for at := range s.folders.Due(time.Now()) {
		if f, ok := v.Folder(at.folder); at.folder != state.Root && (!ok || f.Owner != at.owner) {
			continue
		}
		if all[at.owner] == nil {
			all[at.owner] = map[string]scope{}
		}
		whole := library.WholeFolder(v, at.owner, v.PathOfFolder(at.folder))
		all[at.owner][whole] = max(all[at.owner][whole], s.scopes[at])
	}
	return all
}

// unsettled is what has just got other tags than those in the view of the step.
type unsettled struct {
	groups map[catalog.Group]bool // that lose or gain items
	items  map[state.MediaID]bool
}

// deriveTags derives the tags in the queued folders; see [library.DeriveFolderTags].
func (s *sorter) deriveTags(ctx context.Context, v *state.View) (unsettled, error) {
	changing := unsettled{map[catalog.Group]bool{}, map[state.MediaID]bool{}}
	next := s.cfg.Now().Year() + 1
	var news []state.DerivedTags
	for owner, folders := range s.wholeFolders(v) {
		for _, folder := range slices.Sorted(maps.Keys(folders)) {
			for _, derived := range library.DeriveFolderTags(v, owner, folder, next) {
				m := *v.Item(derived.ID)
				if v.Level() < state.CatalogLevel && scopeOf(&m) > folders[folder] {
					continue
				}
				changing.groups[catalog.GroupOf(v, &m)], changing.items[m.ID], news = true, true, append(news, derived)
				if m.Guessed = derived.Tags; m.Content.Kind == "audio" {
					changing.groups[catalog.Group{Kind: state.AlbumWork, Key: m.AlbumKey().String()}] = true
				}
			}
			if ctx.Err() != nil {
				return changing, ctx.Err()
			}
		}
	}
	for some := range slices.Chunk(news, batchSize) {
		if err := pipeline.Commit(ctx, s.cfg.Proposer, state.GuessTags{Guesses: some}); err != nil {
			return changing, err
		}
	}
	s.folders, s.scopes = pipeline.Queue[place]{}, map[place]scope{}
	return changing, nil
}
