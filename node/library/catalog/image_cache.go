package catalog

import (
	"sync"

	lru "github.com/hashicorp/golang-lru/v2"

	"malla/cluster/state"
)

// imageCache holds the images of recently listed videos. Finding them takes up to a third of the time of a list.
type imageCache struct {
	once    sync.Once
	entries *lru.Cache[imageQuery, foundImage]
}

// An imageQuery has all that [Sidecars.Assign] reads of a video to find an image.
type imageQuery struct {
	of, role           string
	owner              state.UserID
	folder             state.FolderID
	file, kind, title  string
	year, season, part int
	labelled           bool
}

// A foundImage is a result, with the rest of what it depends on.
type foundImage struct {
	file  *state.Media
	paths uint64 // [state.View.PathsChanged]
	owns  *bool  // [Sidecars.ownsFolder], or nil if that did not matter
}

// Image returns the best image of which previews exist, or nil.
func (s *Sidecars) Image(of, role string) *state.Media {
	const size = 2048
	m, t := s.item, &s.title
	if m.Content.Kind != "video" || m.Former != nil {
		return s.findImage(of, role)
	}
	c := state.Local[imageCache](s.view)
	c.once.Do(func() { c.entries, _ = lru.New[imageQuery, foundImage](size) }) // fails only for a size below 1
	q := imageQuery{of, role, m.Owner, m.Folder, m.FileName(), t.Kind, t.Title, t.Year, t.Season, t.Part, len(t.Versions) > 0}
	found, ok := c.entries.Get(q)
	if paths := s.view.PathsChanged(); !ok || found.paths != paths || found.owns != nil && *found.owns != s.ownsFolder() {
		file := s.findImage(of, role)
		found = foundImage{file, paths, s.owns}
		c.entries.Add(q, found)
	}
	return found.file
}

func (s *Sidecars) findImage(of, role string) *state.Media {
	for f := range s.Assign(of, role) {
		if f.Looks.Has(state.Poster) {
			return f
		}
	}
	return nil
}
