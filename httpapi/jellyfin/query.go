package jellyfin

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"malla/cluster/state"
)

// unsupportedFilters are parameters that select by something malla has no index of. They match
// nothing, because ignoring them would list everything.
var unsupportedFilters = []string{"personids", "person", "studioids", "studios", "tags", "artistids", "albumartistids", "contributingartistids", "albumids", "officialratings"}

// filtered removes the entries that the request's parameters exclude. It reuses the slice.
func (c *call) filtered(all []*entry) []*entry {
	filters := c.filters()
	return slices.DeleteFunc(all, func(e *entry) bool {
		return !c.wantsType(e.itemType) || slices.ContainsFunc(filters, func(wanted func(*entry) bool) bool { return !wanted(e) })
	})
}

// wantsType reports whether the request's parameters allow items of a type.
func (c *call) wantsType(itemType string) bool {
	types, media := c.list("includeitemtypes"), c.list("mediatypes")
	return !has(c.list("excludeitemtypes"), itemType) && (len(types) == 0 || has(types, itemType)) &&
		(len(media) == 0 || has(media, "Video") && (&entry{itemType: itemType}).isVideo())
}

// filters returns the conditions in the request's parameters, except those on the type.
func (c *call) filters() (all []func(*entry) bool) {
	keep := func(wanted func(*entry) bool) { all = append(all, wanted) }
	keepAny := func(name string, matches func(e *entry, value string) bool) {
		if values := c.list(name); len(values) > 0 {
			keep(func(e *entry) bool { return slices.ContainsFunc(values, func(v string) bool { return matches(e, v) }) })
		}
	}
	for _, name := range unsupportedFilters {
		keepAny(name, func(*entry, string) bool { return false })
	}
	keepAny("years", func(e *entry, v string) bool { return strconv.Itoa(e.year) == v })
	keepAny("namestartswith", func(e *entry, v string) bool { return strings.HasPrefix(state.Folded(e.name), state.Folded(v)) })
	keepAny("namelessthan", func(e *entry, v string) bool { return state.Folded(e.name) < state.Folded(v) })
	keepAny("genres", func(e *entry, v string) bool { return has(c.genresOf(e), v) })
	keepAny("genreids", func(e *entry, v string) bool {
		r, ok := c.login.ref(v)
		return ok && slices.ContainsFunc(c.genresOf(e), func(name string) bool { return refOfGenre(name) == r })
	})
	if words := strings.Fields(state.Folded(c.query.Get("searchterm"))); len(words) > 0 {
		keep(func(e *entry) bool {
			name := state.Folded(e.name)
			return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(name, word) })
		})
	}
	filters := c.list("filters")
	for _, f := range []struct {
		name, opposite string
		holds          func(*entry) bool
	}{
		{"isfolder", "isnotfolder", func(e *entry) bool { return !e.isVideo() }},
		{"isplayed", "isunplayed", c.isPlayed},
		{"isresumable", "", c.isStarted},
		{"isfavorite", "", c.isFavourite},
		{"isfavoriteorlikes", "", c.isFavourite},
		{"ismissing", "", func(*entry) bool { return false }},
	} {
		if has(filters, f.name) || c.is(f.name, "true") {
			keep(f.holds)
		}
		if has(filters, f.opposite) || c.is(f.name, "false") {
			keep(func(e *entry) bool { return !f.holds(e) })
		}
	}
	return all
}

// genresOf returns the genres of a film, a home video or a series.
func (c *call) genresOf(e *entry) []string {
	switch e.itemType {
	case typeMovie, typeVideo:
		if v := c.videos().Video(e.video.File.ID); v != nil {
			return state.SplitNames(v.Genres)
		}
	case typeSeries:
		return state.SplitNames(e.of.Main().SeriesGenres)
	}
	return nil
}

// sortValues maps the values of sortBy to the numbers that they sort by. Other values are ignored.
var sortValues = map[string]func(*call, *entry) int64{
	"datecreated":          func(_ *call, e *entry) int64 { return e.added.UnixMicro() },
	"datelastcontentadded": func(_ *call, e *entry) int64 { return e.added.UnixMicro() },
	"premieredate":         func(_ *call, e *entry) int64 { return int64(e.year) },
	"productionyear":       func(_ *call, e *entry) int64 { return int64(e.year) },
	"parentindexnumber":    func(_ *call, e *entry) int64 { return int64(e.video.Season) },
	"indexnumber":          func(_ *call, e *entry) int64 { return int64(e.video.Episode) },
	"runtime":              func(_ *call, e *entry) int64 { return runTime(e) },
	"playcount":            func(c *call, e *entry) int64 { return int64(c.userDataOf(e).PlayCount) },
	"dateplayed":           func(c *call, e *entry) int64 { return c.userDataOf(e).lastPlayed.UnixMicro() },
	"seriesdateplayed":     func(c *call, e *entry) int64 { return c.userDataOf(e).lastPlayed.UnixMicro() },
	"communityrating":      (*call).scoreOrder,
	"officialrating":       (*call).ageOrder,
	"random":               func(*call, *entry) int64 { return rand.Int64() },
}

// maxSortFields is how many values of sortBy are used.
const maxSortFields = 3

// sorted sorts the entries by sortBy and sortOrder, and then by name. Without sortBy, it keeps their
// order.
func (c *call) sorted(all []*entry) []*entry {
	fields, orders := c.list("sortby"), c.list("sortorder")
	if len(fields) == 0 {
		return all
	}
	var comparisons []func(a, b *entry) int
	for i, field := range append(fields[:min(len(fields), maxSortFields)], "sortname") {
		sign := 1
		if len(orders) > 0 && strings.EqualFold(orders[min(i, len(orders)-1)], "Descending") {
			sign = -1
		}
		if value := sortValues[strings.ToLower(field)]; value != nil {
			values := make(map[*entry]int64, len(all))
			for _, e := range all {
				values[e] = value(c, e)
			}
			comparisons = append(comparisons, func(a, b *entry) int { return sign * cmp.Compare(values[a], values[b]) })
		} else if has([]string{"sortname", "name"}, field) {
			comparisons = append(comparisons, func(a, b *entry) int { return sign * cmp.Compare(a.sortKey, b.sortKey) })
		}
	}
	slices.SortStableFunc(all, func(a, b *entry) int {
		for _, compare := range comparisons {
			if n := compare(a, b); n != 0 {
				return n
			}
		}
		return 0
	})
	return all
}
