package library

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/node/library/naming"
)

// A CardRow is a row on the home page or in search results.
type CardRow struct {
	Name  string
	Cards []Card
	Total int // for a search, the number of all results; Cards has the first
}

// Names of the rows on the home page.
const (
	ContinueShelf  = "continue"  // started items and next episodes, latest first
	LaterShelf     = "later"     // saved for later
	NewShelf       = "new"       // added this week
	RecentShelf    = "recent"    // most recently added, if nothing was added this week
	PlayedShelf    = "played"    // albums that the user plays, the most played first
	ForgottenShelf = "forgotten" // albums that the user played often, but not for a while
	SharedShelf    = "shared"    // shared with the user, latest first
)

// A Card is an entry of a [CardRow]. Exactly one field is set.
type Card struct {
	Album  *state.Album
	Series *Series
	File   *state.Media

	Artist   *state.Album
	Playlist *state.Playlist
}

const (
	maxCards       = 18                  // per row
	newPeriod      = 7 * 24 * time.Hour  // how long an item counts as new
	forgottenAfter = 60 * 24 * time.Hour // time without plays after which an album counts as forgotten
)

// Home returns the rows of the home page, omitting empty ones.
func (u User) Home() []CardRow {
	var all []CardRow
	add := func(name string, cards []Card) {
		if len(cards) > 0 {
			all = append(all, CardRow{Name: name, Cards: cards})
		}
	}
	series := sync.OnceValue(u.allSeries)
	add(ContinueShelf, u.firstCards(u.resumeList(series)))
	add(LaterShelf, u.firstCards(u.savedForLater()))
	episodes := seriesByEpisode(series)
	if fresh := u.latest(u.DefaultScope(), u.Now().Add(-newPeriod), episodes); len(fresh) > 0 {
		add(NewShelf, fresh)
	} else {
		add(RecentShelf, u.latest(u.DefaultScope(), time.Time{}, episodes))
	}
	played, forgotten := u.playedAlbums()
	add(PlayedShelf, played)
	add(ForgottenShelf, forgotten)
	if u.DefaultScope() != state.All { // otherwise the rows above include shared items
		add(SharedShelf, u.latest(state.Shared, time.Time{}, episodes))
	}
	return all
}

func (u User) firstCards(items iter.Seq[*state.Media]) (cards []Card) {
	for m := range u.readable(items) {
		if cards = append(cards, Card{File: m}); len(cards) == maxCards {
			break
		}
	}
	return cards
}

func (u User) allSeries() []*Series { return u.series(state.All) }

// seriesByEpisode returns a function that finds the series of an episode. The series are loaded on
// first use.
func seriesByEpisode(series func() []*Series) func(state.MediaID) *Series {
	var found map[state.MediaID]*Series
	return func(id state.MediaID) *Series {
		if found == nil {
			found = map[state.MediaID]*Series{}
			for _, s := range series() {
				for _, e := range s.Episodes {
					found[e.File.ID] = s
				}
			}
		}
		return found[id]
	}
}

// latest returns what was added after the given time, latest first. Each album and each series gets
// one card.
func (u User) latest(whose state.Whose, after time.Time, seriesOf func(state.MediaID) *Series) (cards []Card) {
	albums, series := map[state.AlbumKey]bool{}, map[*Series]bool{}
	for x := range u.View().Query(state.Query{User: u.ID, Whose: whose, By: state.ByAge, Backward: true}) {
		m := x.Thing
		if len(cards) == maxCards || m.CreatedAt.Before(after) {
			break
		}
		if m.Content.Kind == "audio" {
			k := m.AlbumKey()
			if albums[k] {
				continue
			}
			if k.Album != "" && u.View().MayReadAlbum(u.ID, k) {
				albums[k] = true
				if a, ok := u.View().AlbumFor(u.ID, k); ok {
					cards = append(cards, Card{Album: &a})
				}
				continue
			}
			cards = append(cards, Card{File: m})
			continue
		}
		switch t := TitleOf(u.View(), u.Titles, m); {
		case t.Kind == naming.Episode:
			if s := seriesOf(m.ID); s != nil && !series[s] {
				series[s] = true
				cards = append(cards, Card{Series: s})
			}
		case t.Kind != naming.Extra && t.Part <= 1:
			cards = append(cards, Card{File: m})
		}
	}
	return cards
}

// playedAlbums returns the albums that the user plays, and those that they no longer play. It omits
// audiobooks, which people listen to only once.
func (u User) playedAlbums() (played, forgotten []Card) {
	all := map[state.AlbumKey]*state.Rating{}
	for x := range u.View().Ratings(u.ID) {
		if x.Plays == 0 {
			continue
		}
		if m, ok := u.View().Media(state.MediaID(x.Of)); ok && m.Content.Kind == "audio" {
			k := m.AlbumKey()
			if all[k] == nil {
				all[k] = &state.Rating{}
			}
			addPlays(all[k], *x)
		}
	}
	for _, k := range slices.SortedFunc(maps.Keys(all), func(a, b state.AlbumKey) int {
		x, y := all[a], all[b]
		return cmp.Or(cmp.Compare(y.Plays, x.Plays), y.PlayedAt().Compare(x.PlayedAt()), cmp.Compare(a.Artist, b.Artist), cmp.Compare(a.Album, b.Album))
	}) {
		of := &played
		if u.Now().Sub(all[k].PlayedAt()) > forgottenAfter {
			of = &forgotten
		}
		if k.Album == "" || len(*of) == maxCards || !u.View().MayReadAlbum(u.ID, k) {
			continue
		}
		if a, ok := u.View().AlbumFor(u.ID, k); ok && !IsBook(u.View(), a.Cover) {
			*of = append(*of, Card{Album: &a})
		}
	}
	return played, forgotten
}

// RowNames returns the names of all rows of the home page and of search results.
func RowNames() []string {
	return append([]string{ContinueShelf, LaterShelf, NewShelf, RecentShelf, PlayedShelf, ForgottenShelf, SharedShelf, BestRow}, resultRows...)
}
