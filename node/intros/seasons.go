package intros

import (
	"cmp"
	"slices"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/naming"
	"malla/node/pipeline"
)

const (
	minEpisode = 60 // seconds; shorter videos are ignored
	// maxNeighbours is the number of episodes that one is compared with. It bounds the work for an
	// episode, and the number of episodes that are compared again when another one arrives.
	maxNeighbours = 4
)

// A season identifies a season in one user's library.
type season struct {
	series string // its key in the catalog
	number int
}

// A place is the position of an episode in its season.
type place struct {
	year   int // of the series; 0 if unknown
	number int
	date   string
}

// An episode is an item with its place.
type episode struct {
	state.Media
	place
}

// seasons tracks which seasons may need work.
type seasons struct {
	feed    pipeline.Feed
	last    *catalog.Catalog       // at the previous update
	changed pipeline.Queue[season] // must be checked for work
	waiting map[season]bool        // have work that this node cannot do at the moment
}

// update notes the seasons that have gained, lost or changed an episode since the previous call.
func (s *seasons) update(view *state.View) {
	changes := s.feed.Next(view)
	if changes.Empty() {
		return
	}
	now := catalog.Of(view)
	catalogs := []*catalog.Catalog{cmp.Or(s.last, now), now}
	s.last = now
	note := func(id state.MediaID) {
		for _, c := range catalogs {
			if e := c.EntryOf(id); e != nil && e.Series != nil && e.Main().Duration >= minEpisode {
				s.changed.Add(season{e.Series.Key, e.Main().Season})
			}
		}
	}
	items, gone := catalog.Affected(view, changes)
	for _, m := range items {
		if m.Content.Kind == "video" {
			note(m.ID)
		}
	}
	for _, left := range gone {
		note(left.File)
	}
}

// recheck marks the waiting seasons as changed.
func (s *seasons) recheck() {
	for in := range s.waiting {
		s.changed.Add(in)
	}
	clear(s.waiting)
}

// episodesOf returns the files of a season in order.
func episodesOf(view *state.View, in season) (all []*episode) {
	for video := range catalog.Of(view).SeriesWithKey(in.series).AllVideos() {
		if video.Season != in.number || video.Duration < minEpisode {
			continue
		}
		if m, ok := view.Media(video.ID); ok {
			all = append(all, &episode{m, place{video.Year, video.Episode, video.Date}})
		}
	}
	slices.SortFunc(all, func(a, b *episode) int {
		return cmp.Or(cmp.Compare(a.number, b.number), cmp.Compare(a.date, b.date), cmp.Compare(a.ID, b.ID))
	})
	return all
}

// A task is the next step for an episode: to compare it with others or, if there are none, to
// fingerprint it.
type task struct {
	item   *state.Media
	others []blobs.Ref // fingerprints
}

// compared returns the value for [state.Intro.Compared].
func (t task) compared() string {
	const method = 2 // another way of comparing gives other results
	all := []byte{method}
	for _, ref := range t.others {
		all = append(all, ref[:]...)
	}
	return blobs.RefOf(all).Short()
}

// tasksOf returns what is left to do in a season, fingerprints first.
func tasksOf(all []*episode) []task {
	var fingerprints, comparisons []task
	usable := slices.DeleteFunc(slices.Clone(all), func(e *episode) bool { return e.Fingerprint().Ref.IsZero() })
	for _, e := range all {
		// Users see previews first, so those are made first. The file is then in the node's cache.
		if e.Intro == nil && !e.Looks.Wanted() && slices.ContainsFunc(all, e.comparesWith) {
			fingerprints = append(fingerprints, task{item: &e.Media})
		}
	}
	for i, e := range usable {
		if t := (task{&e.Media, neighbours(usable, i)}); len(t.others) > 0 && t.compared() != e.Intro.Compared {
			comparisons = append(comparisons, t)
		}
	}
	return append(fingerprints, comparisons...)
}

// neighbours returns the fingerprints of the nearest episodes, of one version each.
func neighbours(all []*episode, of int) (refs []blobs.Ref) {
	chosen := []*episode{all[of]}
	for distance := 1; distance < len(all) && len(refs) < maxNeighbours; distance++ {
		for _, i := range []int{of - distance, of + distance} {
			if i >= 0 && i < len(all) && len(refs) < maxNeighbours && !slices.ContainsFunc(chosen, func(e *episode) bool { return !e.comparesWith(all[i]) }) {
				chosen, refs = append(chosen, all[i]), append(refs, all[i].Fingerprint().Ref)
			}
		}
	}
	return refs
}

// comparesWith reports whether o is another episode of the same series, and not a version of e.
func (e *episode) comparesWith(o *episode) bool {
	sameSeries := e.year == o.year || e.year == 0 || o.year == 0
	sameNumber := e.number == o.number && e.date == o.date && (e.number != naming.None || e.date != "")
	return sameSeries && !sameNumber && e.Content.Blob.Ref != o.Content.Blob.Ref
}
