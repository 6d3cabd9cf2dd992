package library

import (
	"cmp"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/naming"
)

// videoKinds are the values of Query.Shelf.
var videoKinds = []string{naming.Film, naming.Episode, naming.Extra, naming.HomeVideo}

// Videos returns the part of the catalog that the user may see.
func (u User) Videos(whose state.Whose) *catalog.Reader { return catalog.For(u.View(), u.ID, whose) }

// File returns the item of a video from [User.Videos]. It returns nil if the request's view, which may be older than the
// catalog, does not have it or does not allow it.
func (u User) File(video *catalog.Video) *state.Media {
	if m := u.View().Item(video.ID); m != nil && u.View().MayRead(u.ID, m) {
		return m
	}
	return nil
}

// filesOf yields all files of an entry or a series, which may be nil.
func (u User) filesOf(e *catalog.Entry) iter.Seq[*state.Media] {
	return func(yield func(*state.Media) bool) {
		for video := range e.AllVideos() {
			if m := u.File(video); m != nil && !yield(m) {
				return
			}
		}
	}
}

// mainFiles returns the main versions of entries.
func (u User) mainFiles(entries []*catalog.Entry) (all []*state.Media) {
	for _, e := range entries {
		if m := u.File(e.Main()); m != nil {
			all = append(all, m)
		}
	}
	return all
}

// withAgeProblems yields the videos that have an [state.Derived.AgeProblem], in the libraries that the user may read as a whole.
func (u User) withAgeProblems(whose state.Whose) iter.Seq[*state.Media] {
	return func(yield func(*state.Media) bool) {
		for _, owner := range u.View().Reach(state.Query{User: u.ID, Whose: whose, Kind: "video"}).Libraries {
			for m := range u.View().AgeProblems(owner) {
				if !yield(m) {
					return
				}
			}
		}
	}
}

// catalogOrders maps values of Sort to the orders that the catalog has an index for.
var catalogOrders = map[string]catalog.Order{
	"": catalog.ByTitle, "name": catalog.ByTitle, "title": catalog.ByTitle, "artist": catalog.ByTitle,
	"created": catalog.ByAdded, "year": catalog.ByYear, "duration": catalog.ByDuration, "size": catalog.BySize, "recorded": catalog.ByRecorded,
}

// shelf returns a page of the videos of one category, sorted by Sort and then by title.
func (u User) shelf(l *listing) (p Page, err error) {
	if !slices.Contains(videoKinds, l.Shelf) {
		return p, state.InvalidField("shelf", "must be film, episode, extra or own")
	}
	passed, err := strconv.Atoi(cmp.Or(l.after(), "0"))
	if err != nil || passed < 0 {
		return p, state.InvalidField("cursor", "does not belong to this list")
	}
	if l.Kind != "" && l.Kind != "video" {
		return p, nil
	}
	entries, total := u.shelfEntries(l)
	var page []*catalog.Entry
	n := 0
	for e := range l.fromLetter(entries) {
		if l.Limit > 0 && len(page) == l.Limit {
			p.Next = CursorAt(fmt.Sprintf("%08d", n))
			break
		}
		if n++; n > passed+l.Offset {
			page = append(page, e)
		}
	}
	if p.Items = u.mainFiles(page); l.counted {
		p.Total = total
	}
	return p, nil
}

// shelfEntries returns the matching entries of a category in order, and their number.
func (u User) shelfEntries(l *listing) (iter.Seq[*catalog.Entry], int) {
	videos := u.Videos(l.Whose)
	name, backward := strings.CutPrefix(l.Sort, "-")
	order, indexed := catalogOrders[name]
	by := catalog.Sort{Order: order, Backward: backward}
	if indexed && len(l.words) == 0 && l.passes == nil && !l.Unwatched {
		return videos.All(by, l.Shelf), videos.Count(l.Shelf)
	}
	all := u.shelfCandidates(videos, l, by)
	if l.Unwatched {
		all = slices.DeleteFunc(all, func(e *catalog.Entry) bool { return u.PositionOf(e).Seen })
	}
	if len(l.words) > 0 || needsUserData(l.Rules) {
		slices.SortFunc(all, by.Compare)
	}
	if name == random {
		rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	} else if !indexed {
		all = u.byUserData(videos, all, ratingOrders[name], backward)
	}
	return slices.Values(all), len(all)
}

// byUserData sorts entries by the user's data for their main versions, and otherwise keeps their order.
func (u User) byUserData(videos *catalog.Reader, all []*catalog.Entry, by func(a, b *state.Rating) int, backward bool) []*catalog.Entry {
	ratings := map[*catalog.Video]*state.Rating{nil: {}}
	for x := range u.View().Ratings(u.ID) {
		if video := videos.Video(state.MediaID(x.Of)); video != nil && by(x, ratings[nil]) != 0 {
			ratings[video] = x
		}
	}
	var with, without []*catalog.Entry
	for _, e := range all {
		if ratings[e.Main()] != nil {
			with = append(with, e)
		} else {
			without = append(without, e)
		}
	}
	slices.SortStableFunc(with, func(a, b *catalog.Entry) int {
		if backward {
			a, b = b, a
		}
		return by(ratings[a.Main()], ratings[b.Main()])
	})
	if backward {
		return append(with, without...)
	}
	return append(without, with...)
}

// shelfCandidates returns the matching entries of a category, in the given order unless words or user data select them.
func (u User) shelfCandidates(videos *catalog.Reader, l *listing, by catalog.Sort) (all []*catalog.Entry) {
	switch {
	case len(l.words) > 0:
		all = videos.Find(l.words)
	case needsUserData(l.Rules):
		seen := map[state.MediaID]bool{}
		for x := range u.View().Ratings(u.ID) {
			if e := videos.EntryOf(state.MediaID(x.Of)); e != nil && !seen[e.Main().ID] {
				seen[e.Main().ID], all = true, append(all, e)
			}
		}
	default:
		hasGenre := genreFilter(l.Rules.Genre)
		for e := range videos.All(by, l.Shelf) {
			if hasGenre(e.Main().Genres) {
				all = append(all, e)
			}
		}
		if l.Rules == (state.Rules{Genre: l.Rules.Genre}) && l.Audiobook == nil && len(l.Refs) == 0 {
			return all
		}
	}
	return slices.DeleteFunc(all, func(e *catalog.Entry) bool {
		return e.Kind != l.Shelf || l.passes != nil && !slices.ContainsFunc(slices.Collect(u.filesOf(e)), l.passes)
	})
}

// genreFilter returns a function that reports whether a list of genres has the given one. Every list has "".
func genreFilter(genre string) func(genres string) bool {
	genre = state.Folded(strings.TrimSpace(genre))
	return memoize(func(genres string) bool { return genre == "" || hasOne(genre, genres) })
}

// memoize returns a version of a function that computes each result once.
func memoize[T any](of func(string) T) func(string) T {
	known := map[string]T{}
	return func(text string) T {
		result, ok := known[text]
		if !ok {
			result = of(text)
			known[text] = result
		}
		return result
	}
}

// otherFilms yields the films that the user may watch, oldest first, except one with the given file. It yields nothing
// if that is not a film.
func (u User) otherFilms(film *state.Media) iter.Seq[*catalog.Entry] {
	return func(yield func(*catalog.Entry) bool) {
		videos := u.Videos(state.All)
		own := videos.Catalog.EntryOf(film.ID)
		if own == nil || own.Kind != naming.Film {
			return
		}
		for e := range videos.All(catalog.Sort{Order: catalog.ByYear}, naming.Film) {
			if (e.Year != own.Year || e.SortKey() != own.SortKey()) && !yield(e) {
				return
			}
		}
	}
}

// Similar returns other films that share some of the genres, sorted by the number of shared genres
// and then by closeness in year.
func (u User) Similar(film *state.Media, genres []string) []*state.Media {
	own := catalog.Of(u.View()).EntryOf(film.ID)
	if len(genres) == 0 || own == nil || own.Kind != naming.Film {
		return nil
	}
	shared := memoize(func(text string) (n int) {
		for _, genre := range state.SplitNames(text) {
			if hasOne(state.Folded(genre), genres...) {
				n++
			}
		}
		return n
	})
	return u.mainFiles(u.Videos(state.All).Similar(own, maxCards, shared))
}

const maxCollection = 100 // films

// Collection returns the other films that the user may read in a film's collection, oldest first.
func (u User) Collection(film *state.Media) []*state.Media {
	own := catalog.Of(u.View()).Video(film.ID)
	if own == nil || own.Collection == "" {
		return nil
	}
	var all []*catalog.Entry
	for e := range u.otherFilms(film) {
		if e.Main().Collection == own.Collection && len(all) < maxCollection {
			all = append(all, e)
		}
	}
	return u.mainFiles(all)
}
