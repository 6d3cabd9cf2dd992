package jellyfin

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// indexedOrders maps values of sortBy to the orders that the catalog has an index for.
var indexedOrders = map[string]catalog.Order{
	"sortname": catalog.ByTitle, "name": catalog.ByTitle, "datecreated": catalog.ByAdded, "datelastcontentadded": catalog.ByAdded,
	"premieredate": catalog.ByYear, "productionyear": catalog.ByYear,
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
		if itemType == typeSeason {
			return nil, false
		}
		kinds = append(kinds, kindsOfTypes[itemType])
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
		return c.sendPage(c.sorted(c.filtered(c.entriesFor(c.candidates(kinds)))))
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

// candidates yields the entries of the given kinds, kind by kind, or at least those that the filters will keep.
func (c *call) candidates(kinds []string) iter.Seq[*catalog.Entry] {
	videos := c.videos()
	var some []*catalog.Entry
	words := strings.Fields(state.Folded(c.query.Get("searchterm")))
	switch filters := c.list("filters"); {
	case len(words) > 0:
		some = videos.Find(words)
	case has(filters, "isfavorite") || c.is("isfavorite", "true"):
		seen := map[state.MediaID]bool{}
		for x := range c.View().Ratings(c.UserID()) {
			if e := videos.EntryOf(state.MediaID(x.Of)); e != nil && !x.FavouriteAt.IsZero() && !seen[e.Main().ID] {
				seen[e.Main().ID], some = true, append(some, e)
			}
		}
	default:
		for _, kind := range kinds {
			some = slices.AppendSeq(some, videos.All(catalog.Sort{}, kind))
		}
		return slices.Values(some)
	}
	some = slices.DeleteFunc(some, func(e *catalog.Entry) bool { return !slices.Contains(kinds, e.Kind) })
	slices.SortFunc(some, func(a, b *catalog.Entry) int {
		return cmp.Or(cmp.Compare(slices.Index(kinds, a.Kind), slices.Index(kinds, b.Kind)), catalog.ByTitle.Compare(a, b))
	})
	return slices.Values(some)
}
