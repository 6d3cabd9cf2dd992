package library

import (
	"iter"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// ofType restricts the filter passes to audiobooks or to everything else, if the query asks for
// that.
func (u User) ofType(q Query, passes func(*state.Media) bool) func(*state.Media) bool {
	if q.Audiobook == nil {
		return passes
	}
	isBook := catalog.BookFinder(u.View())
	return func(m *state.Media) bool { return isBook(m) == *q.Audiobook && (passes == nil || passes(m)) }
}

// nextInBooks returns, for each audiobook in several files, the part after the one that the user
// finished last.
func (u User) nextInBooks(heard []state.Position) (next []state.Position) {
	latest := map[state.AlbumKey]state.Position{}
	for _, p := range heard {
		m := u.View().Item(p.Media)
		if m == nil || !catalog.IsBook(u.View(), m) {
			continue
		}
		if k := m.AlbumKey(); k.Album != "" && p.At.After(latest[k].At) {
			latest[k] = p
		}
	}
	for k, p := range latest {
		passed := false
		for part := range u.Songs(k) {
			now := u.Position(part.ID)
			if passed && !now.Seen {
				if now.Seconds == 0 {
					next = append(next, state.Position{Media: part.ID, At: p.At})
				}
				break
			}
			passed = passed || part.ID == p.Media
		}
	}
	return next
}

// inOrder yields the songs of an album or artist. For podcasts, the newest episode comes first.
func (u User) inOrder(k state.AlbumKey) iter.Seq[*state.Media] {
	songs := slices.Collect(u.Songs(k))
	if k.Album == "" || len(songs) == 0 || !strings.Contains(state.Folded(songs[0].Song().Genre), "podcast") {
		return slices.Values(songs)
	}
	came := map[state.MediaID]string{}
	for _, m := range songs {
		came[m.ID] = catalog.NamedTags(m.Content.Tags)["date"]
	}
	slices.SortStableFunc(songs, func(a, b *state.Media) int { return strings.Compare(came[b.ID], came[a.ID]) })
	return slices.Values(songs)
}
