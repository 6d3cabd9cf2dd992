package library

import (
	"cmp"
	"iter"
	"math"
	"runtime"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

const (
	defaultPageSize = 100  // default page size for albums and artists
	maxArtistAlbums = 1000 // limit for the albums of one artist, which are not paged
)

// AlbumKey returns the current key of the album or artist with an id. If there is none, the key has no songs.
func (u User) AlbumKey(id string) (state.AlbumKey, error) {
	if _, ok := state.ParseAlbumKey(id); !ok {
		return state.AlbumKey{}, state.InvalidField("album", "must be the id of an album or an artist from GET /albums or GET /artists")
	}
	k, ok := u.View().AlbumWithID(id)
	if !ok {
		return state.AlbumKey{Album: id}, nil // nobody owns it
	}
	return k, nil
}

// albumOrders are the valid sort orders for albums. Sorting by user data, such as plays or rating,
// omits albums that have none.
var albumOrders = []string{"", "artist", "name", "-created", "-plays", "-played", "-rating", "-favourite"}

// Albums returns a page of albums. They are sorted by artist, by title if Sort is "name", or newest
// first if it is "-created". It uses the query's Words, Whose, Artist, Audiobook, Rules and paging
// fields. Favourites are albums that are marked themselves, not albums with favourite songs.
func (u User) Albums(q Query) (albums []state.Album, next string, err error) {
	if !slices.Contains(albumOrders, q.Sort) {
		return nil, "", state.InvalidField("sort", "must be one of %s", strings.Join(albumOrders[1:], ", "))
	}
	l, err := q.validate(strings.TrimPrefix(q.Sort, "-"))
	if err != nil {
		return nil, "", err
	}
	alphabetical := []string{"artist", "name", ""}
	if q.Artist != "" || q.Rules.Favourite {
		alphabetical = nil
	}
	if err := l.startAtLetter(alphabetical...); err != nil {
		return nil, "", err
	}
	ofSongs := q.Rules
	ofSongs.Favourite = false
	l.passes = u.ruleFilter(ofSongs)
	keys, err := u.albumKeys(&l)
	if err != nil {
		return nil, "", err
	}
	limit := cmp.Or(l.Limit, defaultPageSize)
	if l.Artist != "" {
		limit = maxArtistAlbums
	}
	last, skip, ofType := "", l.Offset, u.ofType(q, nil)
	for x := range keys {
		if !u.View().MayReadAlbum(u.ID, x.Thing) {
			continue
		}
		if len(albums) >= limit && x.At != last { // albums from two libraries may have the same sort key
			return albums, CursorAt(last), nil
		}
		if skip > 0 && ofType == nil && u.hasSong(x.Thing, &listing{}) { // a summary would read all its songs
			skip--
		} else if a, ok := u.View().AlbumFor(u.ID, x.Thing); ok && (ofType == nil || ofType(a.Cover)) {
			if skip--; skip < 0 {
				albums = append(albums, a)
			}
		}
		last = x.At
	}
	return albums, "", nil
}

// albumKeys yields the requested albums in the requested order.
func (u User) albumKeys(l *listing) (iter.Seq[state.WithCursor[state.AlbumKey]], error) {
	w := state.Query{User: u.ID, Whose: l.Whose, By: state.ByArtist, After: l.after()}
	if l.Sort == "name" {
		w.By = state.ByTitle
	}
	switch {
	case l.Artist != "":
		artist, err := u.AlbumKey(l.Artist)
		if err != nil {
			return nil, err
		}
		return u.albumsBy(artist, l), nil
	case l.Rules.Favourite || ratingOrders[strings.TrimPrefix(l.Sort, "-")] != nil:
		return itemsAfter(l.after(), numbered(u.ratedAlbums(l))), nil
	case l.Sort == "-created":
		return u.latestAlbums(w, l), nil
	}
	if some, ok := u.indexedAlbums(w, l); ok {
		return itemsAfter(w.After, slices.Values(some)), nil
	}
	if len(l.words) == 0 && l.passes == nil {
		return u.View().Albums(w, false), nil
	}
	if w.By == state.ByTitle && l.isIndexed() { // many songs match, so a page fills soon
		return func(yield func(state.WithCursor[state.AlbumKey]) bool) {
			u.View().Albums(w, false)(func(x state.WithCursor[state.AlbumKey]) bool { return !u.hasSong(x.Thing, l) || yield(x) })
		}, nil
	}
	return u.albumsWith(w, l), nil
}

// libraries returns the owners of the libraries that the user may read as a whole.
func (u User) libraries() []state.UserID {
	return u.View().Libraries(state.Query{User: u.ID, Whose: state.All})
}

// AlbumsByYear returns a page of the albums that the user may read and that have a song from a range of years. They are
// sorted by year, the newest first if from is after to, and then by artist.
func (u User) AlbumsByYear(from, to, offset, limit int) (page []state.Album) {
	if limit == 0 {
		return nil
	}
	v, l := u.View(), &listing{Query: Query{Rules: state.Rules{FromYear: min(from, to), ToYear: max(from, to)}}}
	l.passes = u.ruleFilter(l.Rules)
	window := catalog.Window{Sort: catalog.Sort{Order: catalog.ByYear, Backward: from > to}, Count: offset + limit}
	var all []catalog.DatedAlbum
	for _, owner := range u.libraries() {
		all = append(all, catalog.LeadingAlbums(v, owner, l.songFilter(), window)...)
	}
	for _, k := range v.SharedAlbums(u.ID) {
		if a, ok := v.AlbumFor(u.ID, k); ok && u.hasSong(k, l) {
			all = append(all, catalog.DatedAlbum{AlbumKey: k, Year: a.Year})
		}
	}
	slices.SortFunc(all, func(a, b catalog.DatedAlbum) int {
		if window.Backward {
			a.Year, b.Year = b.Year, a.Year
		}
		return cmp.Or(cmp.Compare(a.Year, b.Year), cmp.Compare(a.Artist, b.Artist), cmp.Compare(a.Album, b.Album), cmp.Compare(a.Owner, b.Owner))
	})
	for _, x := range all[min(offset, len(all)):min(window.Count, len(all))] {
		if a, ok := v.AlbumFor(u.ID, x.AlbumKey); ok && v.MayReadAlbum(u.ID, x.AlbumKey) {
			page = append(page, a)
		}
	}
	return page
}

// RandomAlbums returns up to n of the albums that the user may read.
func (u User) RandomAlbums(n int) (some []state.Album) {
	v := u.View()
	owners, shared := u.libraries(), v.SharedAlbums(u.ID)
	drawn, left := catalog.RandomAlbums(v, owners, n), 0
	for _, owner := range owners {
		albums, _ := catalog.CountAlbums(v, owner)
		left += albums
	}
	for _, k := range mixIn(drawn, left, shared, n) {
		if a, ok := v.AlbumFor(u.ID, k); ok {
			some = append(some, a)
		}
	}
	return some
}

// indexedAlbums returns the matching albums in the requested order, if the index lists them.
func (u User) indexedAlbums(w state.Query, l *listing) (all []state.WithCursor[state.AlbumKey], ok bool) {
	found := u.selectSongs(l, u.View().Reach(state.Query{User: u.ID, Whose: l.Whose, Kind: "audio"}))
	if !found.Listed {
		return nil, false
	}
	for _, k := range found.Albums {
		at := k.SortKey(w.By)
		if l.Sort == "-created" {
			a, there := u.View().AlbumFor(u.ID, k)
			if !there {
				continue
			}
			at = u.View().Item(a.Newest).StoredCursor(state.ByAge)
		}
		if l.passes == nil || u.hasSong(k, l) {
			all = append(all, state.WithCursor[state.AlbumKey]{At: at, Thing: k})
		}
	}
	slices.SortStableFunc(all, func(a, b state.WithCursor[state.AlbumKey]) int { return cmp.Compare(a.At, b.At) })
	return all, true
}

// albumsBy yields the albums of an artist, all with the same sort key.
func (u User) albumsBy(artist state.AlbumKey, l *listing) iter.Seq[state.WithCursor[state.AlbumKey]] {
	return func(yield func(state.WithCursor[state.AlbumKey]) bool) {
		for k := range u.View().AlbumsBy(artist) {
			if u.hasSong(k, l) && !yield(state.WithCursor[state.AlbumKey]{Thing: k}) {
				return
			}
		}
	}
}

// albumsWith yields the albums that have a matching song.
func (u User) albumsWith(w state.Query, l *listing) iter.Seq[state.WithCursor[state.AlbumKey]] {
	songs := w
	songs.By = state.ByArtist
	enough := math.MaxInt // albums needed from each range
	if w.By != songs.By {
		songs.After = ""
	} else if l.Audiobook == nil {
		enough = l.Offset + cmp.Or(l.Limit, defaultPageSize)
	}
	var all []state.WithCursor[state.AlbumKey]
	seen := map[state.AlbumKey]bool{} // an album may span two ranges
	for _, found := range inParallel(u.View().SplitQuery(songs, runtime.GOMAXPROCS(0)), func(part state.Query) (found []state.AlbumKey) {
		for k := range u.View().FindAlbums(part, l.matches) {
			if len(found) > enough && k.SortKey(w.By) != found[len(found)-1].SortKey(w.By) {
				break
			}
			if u.View().MayReadAlbum(u.ID, k) && k.SortKey(w.By) > w.After {
				found = append(found, k)
			}
		}
		return found
	}) {
		for _, k := range found {
			if !seen[k] {
				all = append(all, state.WithCursor[state.AlbumKey]{At: k.SortKey(w.By), Thing: k})
			}
			seen[k] = true
		}
	}
	slices.SortFunc(all, func(a, b state.WithCursor[state.AlbumKey]) int { return cmp.Compare(a.At, b.At) })
	return slices.Values(all)
}

// latestAlbums yields albums in the order of their newest songs.
func (u User) latestAlbums(w state.Query, l *listing) iter.Seq[state.WithCursor[state.AlbumKey]] {
	w.By, w.Backward, w.Kind = state.ByAge, true, "audio"
	return func(yield func(state.WithCursor[state.AlbumKey]) bool) {
		if some, ok := u.indexedAlbums(w, l); ok {
			for _, x := range slices.Backward(some) {
				if (w.After == "" || x.At < w.After) && !yield(x) {
					return
				}
			}
			return
		}
		seen := map[state.AlbumKey]bool{}
		w.Fits = func(m *state.Media) bool { return !seen[m.StoredAlbumKey()] && u.View().MainVersion(m) == m }
		for x := range u.View().Query(w) {
			k := x.Thing.StoredAlbumKey()
			if k.Album == "" || seen[k] { // a query may read ahead
				continue
			}
			seen[k] = true
			// An album whose newest song is on an earlier page was returned there.
			if a, ok := u.View().AlbumFor(u.ID, k); ok && a.Newest == x.Thing.ID && u.hasSong(k, l) &&
				!yield(state.WithCursor[state.AlbumKey]{At: x.At, Thing: k}) {
				return
			}
		}
	}
}

// hasSong reports whether the album has a matching song that the user may read.
func (u User) hasSong(k state.AlbumKey, l *listing) bool {
	for m := range u.View().Songs(k) {
		if l.matches(m) && u.View().MayRead(u.ID, m) {
			return true
		}
	}
	return false
}

// Artists returns a page of artists sorted by name, each as one album of all their songs. It uses
// the query's Words, Whose, Audiobook, Rules.Favourite and paging fields.
func (u User) Artists(q Query) (artists []state.Album, next string, err error) {
	l, err := q.validate("name")
	if err == nil {
		err = l.startAtLetter("name", "")
	}
	if err != nil {
		return nil, "", err
	}
	limit, last, skip := cmp.Or(l.Limit, defaultPageSize), "", l.Offset
	words := l.words
	l.words, l.passes = nil, u.ofType(q, nil) // from here on, l filters their songs
	keys := u.View().Albums(state.Query{User: u.ID, Whose: l.Whose, After: l.after()}, true)
	if l.Rules.Favourite {
		keys = itemsAfter(l.after(), slices.Values(u.favouriteArtists(l.Whose)))
	}
	for x := range keys {
		if len(artists) >= limit && x.At != last {
			return artists, CursorAt(last), nil
		}
		if last = x.At; x.Thing.Artist == "" || !containsAll(x.Thing.Artist, words) {
			continue
		}
		if !u.hasSong(x.Thing, &l) { // also if only conversions have that artist, or none of the songs is shared
			continue
		}
		if skip--; skip >= 0 {
			continue
		}
		all, _ := u.View().AlbumFor(u.ID, x.Thing)
		artists = append(artists, all)
	}
	return artists, "", nil
}

// favouriteArtists returns the artists that the user has marked, in the order and with the cursors of [state.View.Albums].
func (u User) favouriteArtists(whose state.Whose) (all []state.WithCursor[state.AlbumKey]) {
	for x := range u.View().Ratings(u.ID) {
		if x.FavouriteAt.IsZero() {
			continue
		}
		if k, ok := state.ParseAlbumKey(x.Of); ok && k.Album == "" && (whose == state.All || (whose == state.Mine) == (k.Owner == u.ID)) {
			all = append(all, state.WithCursor[state.AlbumKey]{At: k.ArtistCursor(), Thing: k})
		}
	}
	slices.SortStableFunc(all, func(a, b state.WithCursor[state.AlbumKey]) int { return cmp.Compare(a.At, b.At) })
	return all
}

func containsAll(text string, words []string) bool {
	return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(text, w) })
}
