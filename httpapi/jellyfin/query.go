package jellyfin

import (
	"slices"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// unsupportedFilters are parameters that select by something malla has no index of. They match
// nothing, because ignoring them would list everything.
var unsupportedFilters = []string{"studioids", "studios", "tags", "artistids", "albumartistids", "contributingartistids", "albumids"}

// filtered removes the entries that the request's parameters exclude. It reuses the slice.
func (c *call) filtered(all []*entry) []*entry {
	return c.matching(slices.DeleteFunc(all, func(e *entry) bool { return !c.wantsType(e.itemType) }))
}

// matching is like filtered, but ignores the parameters on the type.
func (c *call) matching(all []*entry) []*entry {
	filters := c.filters()
	return slices.DeleteFunc(all, func(e *entry) bool {
		return slices.ContainsFunc(filters, func(wanted func(*entry) bool) bool { return !wanted(e) })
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
	for _, f := range labelFilters {
		if wanted := c.labelFilter(f.name, f.kind); wanted != nil {
			keep(wanted)
		}
	}
	for name, sign := range map[string]int64{"minpremieredate": 1, "maxpremieredate": -1} {
		day, _, _ := strings.Cut(c.query.Get(name), "T")
		if limit, err := strconv.ParseInt(strings.ReplaceAll(day, "-", ""), 10, 64); err == nil {
			keep(func(e *entry) bool {
				return e.releaseOrder() > 0 && sign*(max(e.releaseOrder(), e.releaseOrder()/1e4*1e4+101)-limit) >= 0
			})
		}
	}
	if searched := c.searched(); c.query.Get("searchterm") != "" {
		keep(func(e *entry) bool { return searched(state.Folded(e.title())) })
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

// labelFilters are the parameters that select by a label. Those that end with "ids" have IDs, and the others names.
var labelFilters = []struct {
	name string
	kind catalog.LabelKind
}{
	{"genres", catalog.Genre}, {"genreids", catalog.Genre}, {"person", catalog.Person}, {"personids", catalog.Person}, {"officialratings", catalog.AgeRating},
}

// labelFilter returns the condition in one of the labelFilters, or nil if the request has none.
func (c *call) labelFilter(name string, kind catalog.LabelKind) func(*entry) bool {
	if len(c.list(name)) == 0 {
		return nil
	}
	wanted, known := map[ref]bool{}, map[string]bool{}
	for _, value := range slices.Concat(c.list(name), c.query[name]) { // a name may have a comma
		if r, ok := c.login.ref(value); ok {
			wanted[r] = true
		} else if !strings.HasSuffix(name, "ids") {
			wanted[refOfLabel(kind, value)] = true
		}
	}
	return func(e *entry) bool {
		for label := range catalog.LabelNames(kind, c.labelText(e, kind)) {
			if _, ok := known[label]; !ok {
				known[label] = wanted[refOfLabel(kind, label)]
			}
			if known[label] {
				return true
			}
		}
		return false
	}
}
