package library

import (
	"math/rand/v2"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// leading returns a few items that include the requested page in an order without an index, and sets l.total. ok is false
// if all items must be read for that. It must be called after [User.narrow].
func (u User) leading(l *listing, w state.Query, order func(a, b *state.Media) int) (few []*state.Media, ok bool) {
	v := u.View()
	name, backward := strings.CutPrefix(l.Sort, "-")
	unfiltered := len(l.words) == 0 && l.passes == nil
	total, known := v.Count(w, l.Kind)
	if !known || l.Limit == 0 || !unfiltered && (l.Kind != "audio" || !l.isIndexed()) || name == random && l.Kind != "audio" {
		return nil, false
	}
	if unfiltered {
		l.total = total
	}
	window := catalog.Window{Sort: catalog.Sort{Order: catalogOrders[name], Backward: backward}, Count: l.needed()}
	if l.cursor != nil {
		window.After = l.cursor.media()
	}
	var ids []state.MediaID
	reach := v.Reach(w)
	for _, m := range reach.Items {
		if l.matches(m) {
			ids = append(ids, m.ID)
		}
	}
	switch owners := reach.Libraries; {
	case ratingOrders[name] != nil:
		return u.leadingByRating(l, w, window, order), true
	case name == random:
		ids = mixIn(catalog.RandomSongs(v, owners, l.songFilter(), window.Count), l.total-len(ids), ids, window.Count)
	default:
		ids = append(ids, catalog.LeadingFiles(v, owners, l.Kind, l.songFilter(), window)...)
	}
	for _, id := range ids {
		few = append(few, v.Item(id))
	}
	// The index may be newer than the view. A short page would then look like the last one.
	return few, !slices.ContainsFunc(few, func(m *state.Media) bool { return m == nil || !covers(v, w, m) || !l.matches(m) })
}

// mixIn draws up to n values, each with the same chance, from a set of the given size and from others, which it reorders.
// sample is a random sample of that set.
func mixIn[T any](sample []T, size int, others []T, n int) (drawn []T) {
	for len(drawn) < n && len(sample)+len(others) > 0 {
		if len(sample) == 0 {
			size = 0
		}
		if at := rand.IntN(len(others) + max(size, len(sample))); at < len(others) {
			others[0], others[at] = others[at], others[0]
			drawn, others = append(drawn, others[0]), others[1:]
		} else {
			drawn, sample, size = append(drawn, sample[0]), sample[1:], size-1
		}
	}
	return drawn
}

// leadingByRating returns the items that have user data or are shared individually, and enough of the others, which are in
// the order of their names.
func (u User) leadingByRating(l *listing, w state.Query, window catalog.Window, order func(a, b *state.Media) int) []*state.Media {
	reach := u.View().Reach(w)
	few := slices.DeleteFunc(u.ratedItems(w), func(m *state.Media) bool { return !slices.Contains(reach.Libraries, m.Owner) })
	few = append(few, reach.Items...)
	rated := make(map[state.MediaID]bool, len(few))
	for _, m := range few {
		rated[m.ID] = true
	}
	w.By, w.Backward = state.ByName, window.Backward
	w.Fits = func(m *state.Media) bool {
		return !rated[m.ID] && (window.After == nil || order(m, window.After) > 0) && l.matches(m)
	}
	for x := range u.View().Query(w) {
		if len(few) >= len(rated)+window.Count && x.Thing.Name != few[len(few)-1].Name { // two libraries may have one name
			break
		}
		few = append(few, x.Thing)
	}
	return few
}
