package jellyfin

import (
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
	keepAny("namestartswith", func(e *entry, v string) bool { return strings.HasPrefix(state.Folded(e.title()), state.Folded(v)) })
	keepAny("namelessthan", func(e *entry, v string) bool { return state.Folded(e.title()) < state.Folded(v) })
	keepGenres := func(name string, matches func(genres []string, value string) bool) {
		known := map[[2]string]bool{}
		keepAny(name, func(e *entry, v string) bool {
			asked := [2]string{c.genreText(e), v}
			if _, ok := known[asked]; !ok {
				known[asked] = matches(state.SplitNames(asked[0]), v)
			}
			return known[asked]
		})
	}
	keepGenres("genres", has)
	keepGenres("genreids", func(genres []string, v string) bool {
		r, ok := c.login.ref(v)
		return ok && slices.ContainsFunc(genres, func(name string) bool { return refOfGenre(name) == r })
	})
	if words := strings.Fields(state.Folded(c.query.Get("searchterm"))); len(words) > 0 {
		keep(func(e *entry) bool {
			name := state.Folded(e.title())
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
func (c *call) genresOf(e *entry) []string { return state.SplitNames(c.genreText(e)) }

func (c *call) genreText(e *entry) string {
	switch {
	case e.itemType == typeSeries:
		return e.of.Main().SeriesGenres
	case e.itemType != typeMovie && e.itemType != typeVideo:
	case e.of != nil:
		return e.of.Main().Genres
	case c.videos().Video(e.video.File.ID) != nil:
		return c.videos().Video(e.video.File.ID).Genres
	}
	return ""
}
