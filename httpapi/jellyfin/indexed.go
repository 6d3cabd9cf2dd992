package jellyfin

import (
	"iter"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// indexedOrders maps values of sortBy to the orders that the catalog has an index for.
var indexedOrders = map[string]catalog.Order{
	"sortname": catalog.ByTitle, "name": catalog.ByTitle, "datecreated": catalog.ByAdded, "datelastcontentadded": catalog.ByAdded,
	"productionyear": catalog.ByYear,
}

// kindsBelow returns the kinds of the catalog's entries that a request for the items below a library, or below all if that is
// nil, asks for. ok is false if it asks for something else too.
func (c *call) kindsBelow(parent *entry, recursive bool) (kinds []string, ok bool) {
	if parent != nil && parent.itemType != typeLibrary || parent == nil && !recursive {
		return nil, false
	}
	var types []string
	for _, s := range sections {
		if parent == nil || parent.section == s {
			if types = append(types, s.itemType); s.itemType == typeSeries && recursive {
				types = append(types, typeSeason, typeEpisode)
			}
		}
	}
	for _, itemType := range types {
		if !c.wantsType(itemType) {
			continue
		}
		if itemType != typeSeason {
			kinds = append(kinds, kindsOfTypes[itemType])
		} else if c.query.Get("searchterm") == "" && !c.asksFor("isfavorite", "isfavoriteorlikes", "isresumable") {
			return nil, false
		}
	}
	return kinds, true
}

// indexedSort returns the order of the request if the catalog has an index for it.
func (c *call) indexedSort(kinds []string) (by catalog.Sort, ok bool) {
	fields, orders := c.list("sortby"), c.list("sortorder")
	if len(fields) == 0 {
		return by, len(kinds) <= 1
	}
	by.Order, ok = indexedOrders[strings.ToLower(fields[0])]
	by.Backward = len(orders) > 0 && strings.EqualFold(orders[0], "Descending")
	for _, field := range fields[1:] { // the index sorts equal entries by title and year
		next, indexed := indexedOrders[strings.ToLower(field)]
		ok = ok && indexed && next != catalog.ByAdded
	}
	return by, ok
}

// sendKinds sends the entries of the given kinds that the request selects. Without filters, it visits only the page.
func (c *call) sendKinds(kinds []string) error {
	videos := c.videos()
	by, indexed := c.indexedSort(kinds)
	if !indexed || len(c.filters()) > 0 {
		return c.sendMatching(kinds)
	}
	total := 0
	for _, kind := range kinds {
		total += videos.Count(kind)
	}
	start, limit, err := c.window(total)
	if err != nil {
		return err
	}
	var page []*catalog.Entry
	n := 0
	for e := range videos.All(by, kinds...) {
		if len(page) == limit {
			break
		}
		if n++; n > start {
			page = append(page, e)
		}
	}
	return c.sendWindow(c.entriesFor(slices.Values(page)), start, total)
}

// sendMatching is like sendKinds for a request with filters or another order. It reads no files but those of the page.
func (c *call) sendMatching(kinds []string) error {
	var rows []ranked[*catalog.Entry]
	filters, fields := c.filters(), c.sortFields()
	for e := range sketches(c.candidates(kinds)) {
		if slices.ContainsFunc(filters, func(wanted func(*entry) bool) bool { return !wanted(e) }) {
			continue
		}
		key := c.sortKeyOf(fields, e, len(rows))
		if fields == nil {
			key = sortKey{int64(slices.Index(kinds, e.of.Kind)), int64(len(rows))}
		}
		rows = append(rows, ranked[*catalog.Entry]{key, e.of})
	}
	start, limit, err := c.window(len(rows))
	if err != nil {
		return err
	}
	first := leading(rows, min(start, len(rows))+min(limit, len(rows)))
	return c.sendWindow(c.entriesFor(slices.Values(first[min(start, len(first)):])), start, len(rows))
}

// asksFor reports whether the request has one of some filters.
func (c *call) asksFor(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return has(c.list("filters"), name) || c.is(name, "true") })
}

// candidates yields the entries of the given kinds by title, or at least those that the filters will keep.
func (c *call) candidates(kinds []string) iter.Seq[*catalog.Entry] {
	var some []*catalog.Entry
	switch words := strings.Fields(state.Folded(c.query.Get("searchterm"))); {
	case len(words) > 0:
		some = c.videos().Find(words)
	case c.asksFor("isfavorite", "isfavoriteorlikes", "isresumable", "isplayed"):
		some = c.used().Entries()
	default:
		return c.videos().All(catalog.Sort{}, kinds...)
	}
	some = slices.DeleteFunc(some, func(e *catalog.Entry) bool { return !slices.Contains(kinds, e.Kind) })
	slices.SortFunc(some, catalog.ByTitle.Compare)
	return slices.Values(some)
}
