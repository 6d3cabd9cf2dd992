package library

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/node/library/catalog"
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
	FilmsShelf     = "films"     // the newest films
	SeriesShelf    = "series"    // the series with the newest episodes
	AlbumsShelf    = "albums"    // the newest albums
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
	add(ContinueShelf, u.firstCards(u.resumeList()))
	add(LaterShelf, u.firstCards(u.savedForLater()))

	whose := u.householdScope()
	if fresh := u.latest(whose, u.Now().Add(-newPeriod)); len(fresh) > 0 {
		add(NewShelf, fresh)
	} else {
		add(RecentShelf, u.latest(whose, time.Time{}))
	}
	played, forgotten := u.playedAlbums()
	add(PlayedShelf, played)
	add(FilmsShelf, u.latestVideos(naming.Film))
	add(SeriesShelf, u.latestVideos(catalog.Series))
	add(AlbumsShelf, u.latestAlbumCards())
	add(ForgottenShelf, forgotten)
	if whose != state.All { // otherwise the rows above include shared items
		add(SharedShelf, u.latest(state.Shared, time.Time{}))
	}
	return all
}

// householdScope returns [state.All] if there is a household library or the user may only play, and otherwise "".
func (u User) householdScope() state.Whose {
	who, _ := u.View().User(u.ID)
	if who.Role.PlaybackOnly() || u.View().HasHousehold(u.ID) {
		return state.All
	}
	return ""
}

// kindsScope returns the scope of the rows of films, series and albums, which also include libraries that are shared as a whole.
func (u User) kindsScope() state.Whose {
	return u.scopeWith(func(g *state.Grant) bool { return g.Scope == state.WholeLibrary })
}

func (u User) latestVideos(kind string) (cards []Card) {
	for e := range u.Videos(u.kindsScope()).All(catalog.Sort{Order: catalog.ByAdded, Backward: true}, kind) {
		if card, ok := u.cardOf(e); ok {
			cards = append(cards, card)
		}
		if len(cards) == maxCards {
			break
		}
	}
	return cards
}

func (u User) latestAlbumCards() (cards []Card) {
	albums, _, _ := u.Albums(Query{Whose: u.kindsScope(), Sort: "-created", Audiobook: new(false), Limit: maxCards}) // the query is valid
	for i := range albums {
		cards = append(cards, Card{Album: &albums[i]})
	}
	return cards
}

func (u User) firstCards(items iter.Seq[*state.Media]) (cards []Card) {
	for m := range u.readable(items) {
		if cards = append(cards, Card{File: m}); len(cards) == maxCards {
			break
		}
	}
	return cards
}

// A datedCard is a card with the time when its content was added.
type datedCard struct {
	Card
	added time.Time
}

// latest returns what was added after the given time, latest first. Each album and each series gets
// one card.
func (u User) latest(whose state.Whose, after time.Time) (cards []Card) {
	var all []datedCard
	videos := u.Videos(whose)
	for e := range videos.All(catalog.Sort{Order: catalog.ByAdded, Backward: true}, naming.Film, naming.HomeVideo, catalog.Series) {
		if e.Added().Before(after) {
			break
		}
		if card, ok := u.cardOf(e); ok {
			all = append(all, datedCard{card, e.Added()})
		}
		if len(all) == maxCards {
			after = e.Added() // older songs would not fit
			break
		}
	}
	all = append(all, u.latestMusic(whose, after)...)
	slices.SortStableFunc(all, func(a, b datedCard) int { return b.added.Compare(a.added) })
	for _, one := range all[:min(len(all), maxCards)] {
		cards = append(cards, one.Card)
	}
	return cards
}

// cardOf returns the card of a video or a series.
func (u User) cardOf(e *catalog.Entry) (Card, bool) {
	if e.Kind == catalog.Series {
		s := u.SeriesOf(e)
		return Card{Series: s}, s != nil
	}
	m := u.File(e.Main())
	return Card{File: m}, m != nil
}

func (u User) latestMusic(whose state.Whose, after time.Time) (cards []datedCard) {
	albums := map[state.AlbumKey]bool{}
	for x := range u.View().Query(state.Query{User: u.ID, Whose: whose, Kind: "audio", By: state.ByAge, Backward: true, Since: after}) {
		if len(cards) == maxCards {
			break
		}
		switch m, k := x.Thing, x.Thing.StoredAlbumKey(); {
		case albums[k] || u.isOtherVersion(m):
		case k.Album == "" || !u.View().MayReadAlbum(u.ID, k):
			cards = append(cards, datedCard{Card{File: m}, m.CreatedAt})
		default:
			albums[k] = true
			if a, ok := u.View().AlbumFor(u.ID, k); ok {
				cards = append(cards, datedCard{Card{Album: &a}, m.CreatedAt})
			}
		}
	}
	return cards
}

// playedAlbums returns the albums that the user plays, and those that they no longer play. It omits
// audiobooks, which people listen to only once.
func (u User) playedAlbums() (played, forgotten []Card) {
	all := catalog.PlaysByAlbum(u.View(), u.ID, u.libraries())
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
		if a, ok := u.View().AlbumFor(u.ID, k); ok && !catalog.IsBook(u.View(), a.Cover) {
			*of = append(*of, Card{Album: &a})
		}
	}
	return played, forgotten
}

// RowNames returns the names of all rows of the home page and of search results. Both have films, series and albums.
func RowNames() []string {
	return append([]string{ContinueShelf, LaterShelf, NewShelf, RecentShelf, PlayedShelf, ForgottenShelf, SharedShelf, BestRow}, resultRows...)
}
