package library

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// A Series is a TV series with the episodes that a user may watch, and their progress.
type Series struct {
	*catalog.Entry
	ID    string
	Title string
	First *state.Media // the first episode
	Next  *state.Media // the episode to watch next; nil if the user has seen all
	Last  time.Time    // when the user last watched it; zero: never
	Seen  int          // number of episodes that the user has watched to the end
}

// SeriesOf adds the user's progress to a series from [User.Videos]. It returns nil if e is nil, or if the request's
// view does not have the series yet.
func (u User) SeriesOf(e *catalog.Entry) *Series {
	if e == nil {
		return nil
	}
	s := &Series{Entry: e, Title: e.Main().Title.Title}
	latest, finished := 0, make([]bool, len(e.Episodes))
	for i, episode := range e.Episodes {
		if s.First == nil {
			s.First = u.File(episode.Main())
		}
		p := u.PositionOf(episode)
		if finished[i] = p.Seen && p.Seconds == 0; p.Seen {
			s.Seen++
		}
		if (p.Seen || p.Seconds > 0) && p.At.After(s.Last) {
			s.Last, latest = p.At, i
		}
	}
	for i := latest; i < len(e.Episodes) && s.Next == nil; i++ {
		if !finished[i] {
			s.Next = u.File(e.Episodes[i].Main())
		}
	}
	if s.First == nil {
		return nil
	}
	s.ID = catalog.Of(u.View()).IDWith(u.View(), e, s.First)
	return s
}

// Series returns a page of series sorted by title, or by newest episode if Sort is "-created". It
// uses the query's Series, Words, Whose, Favourite and paging fields.
func (u User) Series(q Query) (some []*Series, next string, err error) {
	l, err := q.validate("name", "created")
	if err != nil {
		return nil, "", err
	}
	if l.Sort == "-name" || l.Sort == "created" {
		return nil, "", state.InvalidField("sort", "must be name or -created")
	}
	if err := l.checkLetter("name", ""); err != nil {
		return nil, "", err
	}
	limit, from := cmp.Or(l.Limit, defaultPageSize), l.Offset
	if l.cursor != nil {
		if from, err = strconv.Atoi(l.after()); err != nil || from < 0 {
			return nil, "", state.InvalidField("cursor", "does not belong to this list")
		}
	}
	at := -1
	for e := range l.fromLetter(u.matchingSeries(&l)) {
		if at++; at < from {
			continue
		}
		if len(some) == limit {
			return some, CursorAt(strconv.Itoa(at)), nil
		}
		if s := u.SeriesOf(e); s != nil {
			some = append(some, s)
		}
	}
	return some, "", nil
}

// matchingSeries yields the series that a query selects, in order.
func (u User) matchingSeries(l *listing) iter.Seq[*catalog.Entry] {
	by := catalog.Sort{}
	if l.Sort == "-created" {
		by = catalog.Sort{Order: catalog.ByAdded, Backward: true}
	}
	var found []*catalog.Entry
	switch {
	case l.Series != "":
		found = []*catalog.Entry{u.Videos(state.All).Series(l.Series)}
	case len(l.words) > 0:
		found = u.Videos(l.Whose).Find(l.words)
	case l.Rules.Favourite:
		found = u.FavouriteSeries(u.Videos(l.Whose))
	default:
		return u.Videos(l.Whose).All(by, catalog.Series)
	}
	found = slices.DeleteFunc(found, func(e *catalog.Entry) bool {
		return e == nil || e.Kind != catalog.Series || l.Rules.Favourite && u.View().Rating(u.ID, catalog.Of(u.View()).IDOf(u.View(), e)).FavouriteAt.IsZero()
	})
	slices.SortFunc(found, by.Compare)
	return slices.Values(found)
}

// episodes returns the episodes of a series, or of one of its seasons, in order. id may be that of a season.
func (u User) episodes(id, season string) ([]*state.Media, error) {
	if series, number, ok := strings.Cut(id, "."); ok {
		id, season = series, number
	}
	only, err := strconv.Atoi(cmp.Or(season, "0"))
	if err != nil {
		return nil, state.InvalidField("season", "must be a number, 0 for specials")
	}
	if !catalog.IsSeriesID(id) {
		return nil, state.InvalidField("series", "must be the id of a series from GET /series")
	}
	s := u.Videos(state.All).Series(id)
	if s == nil {
		return nil, nil
	}
	return u.mainFiles(slices.DeleteFunc(slices.Clone(s.Episodes), func(e *catalog.Entry) bool {
		return season != "" && max(e.Main().Season, 0) != only
	})), nil
}
