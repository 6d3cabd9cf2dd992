package library

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// maxNarrowed is the number of matching songs up to which a list sorts them, instead of looking for them in order.
const maxNarrowed = 1000

// selectSongs asks the index for the songs that match [listing.songFilter], and adds the matching ones that are shared
// individually.
func (u User) selectSongs(l *listing, reach state.Reach) (all catalog.Selection) {
	all.Listed = true
	for _, owner := range reach.Libraries {
		one := catalog.Select(u.View(), owner, l.songFilter(), maxNarrowed)
		all.Total, all.Listed = all.Total+one.Total, all.Listed && one.Listed
		all.Songs, all.Albums = append(all.Songs, one.Songs...), append(all.Albums, one.Albums...)
	}
	seen := map[state.AlbumKey]bool{}
	for _, m := range reach.Items {
		if !l.matches(m) {
			continue
		}
		all.Total, all.Songs = all.Total+1, append(all.Songs, m.ID)
		all.Listed = all.Listed && all.Total <= maxNarrowed
		if k := m.StoredAlbumKey(); k.Album != "" && !seen[k] {
			seen[k], all.Albums = true, append(all.Albums, k)
		}
	}
	return all
}

// songFilter returns a filter that keeps all songs that match the query, and no others if isIndexed.
func (l *listing) songFilter() catalog.Filter {
	return catalog.Filter{
		Words: l.words, Genre: strings.TrimSpace(l.Rules.Genre), Artist: strings.TrimSpace(l.Rules.Artist),
		FromYear: l.Rules.FromYear, ToYear: l.Rules.ToYear, Audiobook: l.Audiobook, Versions: !l.hidesVersions(),
		ByConversion: len(l.byConversion) > 0,
	}
}

func (l *listing) isIndexed() bool {
	return l.Rules == state.Rules{Genre: l.Rules.Genre, FromYear: l.Rules.FromYear, ToYear: l.Rules.ToYear} && len(l.Refs) == 0 && l.Album == ""
}

// narrow returns a few items that include all matches of a query, if the user's data or the index yields them. Otherwise it
// sets l.total if the index knows that.
func (u User) narrow(l *listing, w state.Query) (few []*state.Media, ok bool) {
	v := u.View()
	if len(l.words) == 0 && l.passes == nil {
		return nil, false
	}
	if needsUserData(l.Rules) {
		listed := map[state.MediaID]bool{}
		for _, m := range u.ratedItems(w, l.Rules) {
			if as := u.ListedAs(m); l.matches(m) && (!l.NoVersions || m.Content.Kind != "video" || !listed[as]) {
				few, listed[as] = append(few, m), true
			}
		}
		return few, true
	}
	if few, ok := u.recentItems(l, w); ok {
		return few, true
	}
	onlySongs := l.Kind == "audio" || l.Audiobook != nil && *l.Audiobook
	plain := l.isIndexed()
	if !onlySongs && plain && (len(l.words) > 0 || strings.TrimSpace(l.Rules.Genre) != "") {
		return u.narrowBoth(l, w)
	}
	if !onlySongs && (!plain || l.Rules != state.Rules{} || !l.hidesVersions()) {
		return nil, false
	}
	w.Kind = "audio"
	songs := u.selectSongs(l, v.Reach(w))
	switch {
	case onlySongs && songs.Listed:
		return u.coveredItems(w, songs.Songs), true
	case plain:
		if l.Kind != "video" {
			l.total = songs.Total
		}
		if videos := catalog.For(v, w.User, w.Whose); !onlySongs && w.By != state.ByArtist {
			for _, kind := range videoKinds {
				l.total += videos.Count(kind)
			}
		}
	}
	return nil, false
}

// narrowBoth is like narrow for a search or a genre in songs and videos. If many match, but only of one kind, it sets l.Kind.
func (u User) narrowBoth(l *listing, w state.Query) (few []*state.Media, ok bool) {
	v, songs := u.View(), catalog.Selection{Listed: true}
	if l.Kind != "video" {
		songs = u.selectSongs(l, v.Reach(state.Query{User: w.User, Whose: w.Whose, Kind: "audio"}))
	}
	videos := matchingVideos(catalog.For(v, w.User, w.Whose), l)
	if songs.Listed && len(videos) <= maxNarrowed {
		return u.coveredItems(w, append(songs.Songs, videos...)), true
	}
	if len(videos) == 0 {
		l.Kind = "audio"
	} else if songs.Total == 0 {
		l.Kind = "video"
	}
	onlyGenre := len(l.words) == 0 && l.Rules == state.Rules{Genre: l.Rules.Genre} && !l.hidesVersions()
	if len(videos) == 0 || onlyGenre && w.By != state.ByArtist {
		l.total = songs.Total + len(videos)
	}
	return nil, false
}

// matchingVideos returns the files that have the genre of a query, and may have its words.
func matchingVideos(videos *catalog.Reader, l *listing) (ids []state.MediaID) {
	hasGenre := genreFilter(l.Rules.Genre)
	for _, e := range videos.FindInGenre(l.words, strings.TrimSpace(l.Rules.Genre)) {
		for _, video := range e.Videos {
			if hasGenre(video.Genres) {
				ids = append(ids, video.ID)
			}
		}
	}
	return ids
}

// coveredItems returns those of some items that are in the libraries of a query.
func (u User) coveredItems(w state.Query, ids []state.MediaID) (all []*state.Media) {
	for _, id := range ids {
		if m := u.View().Item(id); m != nil && covers(u.View(), w, m) {
			all = append(all, m)
		}
	}
	return all
}

// recentItems returns the items that are new enough for the rules of a query, unless those are many more than it needs.
func (u User) recentItems(l *listing, w state.Query) (few []*state.Media, ok bool) {
	if l.Rules.AddedDays == 0 {
		return nil, false
	}
	w.By, w.Backward, w.Since = state.ByAge, true, u.Now().AddDate(0, 0, -l.Rules.AddedDays)
	for x := range u.View().Query(w) {
		if few = append(few, x.Thing); len(few) > maxNarrowed+l.needed() {
			return nil, false
		}
	}
	return few, true
}

// ratedItems returns the items in the libraries of a query that the user has marked, rated or played as the rules ask.
func (u User) ratedItems(w state.Query, rules state.Rules) (all []*state.Media) {
	v := u.View()
	for x := range v.Ratings(u.ID) {
		if !hasUserData(rules, x) {
			continue
		}
		if m := v.Item(state.MediaID(x.Of)); m != nil && !m.HasCueTracks() && covers(v, w, m) {
			all = append(all, m)
		}
	}
	return all
}

// covers reports whether an item is in the libraries of a query.
func covers(v *state.View, w state.Query, m *state.Media) bool {
	if m.Owner == w.User {
		return w.Whose != state.Shared
	}
	return w.Whose != state.Mine && v.MayRead(w.User, m)
}

// inOrder yields items as the state would for a query.
func inOrder(items []*state.Media, w state.Query) iter.Seq[state.WithCursor[*state.Media]] {
	var all []state.WithCursor[*state.Media]
	for _, m := range items {
		if at := m.StoredCursor(w.By); at != "" && (w.After == "" || at != w.After && (at < w.After) == w.Backward) {
			all = append(all, state.WithCursor[*state.Media]{At: at, Thing: m})
		}
	}
	slices.SortStableFunc(all, func(a, b state.WithCursor[*state.Media]) int { // two libraries may have one name
		if w.Backward {
			a, b = b, a
		}
		return cmp.Compare(a.At, b.At)
	})
	return slices.Values(all)
}
