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
	if slices.ContainsFunc(few, func(m *state.Media) bool { return m == nil || !covers(v, w, m) || !l.matches(m) }) {
		return nil, false
	}
	l.passes = nil // they all have passed
	return few, true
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

// leadingByRating returns the items that are shared individually, and enough of those with and without a value for the sort
// order. The latter are in the order of their names.
func (u User) leadingByRating(l *listing, w state.Query, window catalog.Window, order func(a, b *state.Media) int) []*state.Media {
	v, by := u.View(), ratingOrders[strings.TrimPrefix(l.Sort, "-")]
	reach, none := v.Reach(w), &state.Rating{}
	fits := func(m *state.Media) bool {
		return (window.After == nil || order(m, window.After) > 0) && slices.Contains(reach.Libraries, m.Owner) && l.matches(m)
	}
	ratings := slices.DeleteFunc(slices.Collect(v.Ratings(u.ID)), func(x *state.Rating) bool { return by(x, none) == 0 })
	if slices.SortFunc(ratings, by); window.Backward {
		slices.Reverse(ratings)
	}
	var few []*state.Media
	for i, x := range ratings {
		if len(few) >= window.Count && by(x, ratings[i-1]) != 0 {
			break
		}
		if m := v.Item(state.MediaID(x.Of)); m != nil && !m.HasCueTracks() && fits(m) {
			few = append(few, m)
		}
	}
	if window.Backward && len(few) >= window.Count {
		return append(few, reach.Items...)
	}
	few = append(few, reach.Items...)
	enough := len(few) + window.Count
	w.By, w.Backward = state.ByName, window.Backward
	w.Fits = func(m *state.Media) bool { return by(new(v.Rating(u.ID, string(m.ID))), none) == 0 && fits(m) }
	for x := range v.Query(w) {
		if len(few) >= enough && x.Thing.Name != few[len(few)-1].Name { // two libraries may have one name
			break
		}
		few = append(few, x.Thing)
	}
	return few
}
