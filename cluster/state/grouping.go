package state

import (
	"cmp"
	"iter"
	"slices"
)

// A Grouping is the way in which items currently form albums, films or series: those with the same key
// belong together. Keys change with names and tags. The Grouping maps them to the IDs of works, which follow
// the items:
//
//   - If all items of a work get another key, the work keeps its ID.
//   - If a work splits, the items that keep its key keep its ID, or else the largest part does. The others
//     become a new work.
//   - If works merge, the one that has been largest gives its ID. The IDs of the others lead there too, and
//     they become separate again if their items do.
//   - New items with the key of a work whose items are all gone continue that work.
//
// The answers do not wait for [UpdateCatalog], which only records them. So they also work below
// [CatalogLevel], where an ID is simply the first one that NewID suggests.
type Grouping struct {
	View  *View
	Kind  WorkKind
	KeyOf func(*Media) string                  // "" if the item is in no work of this kind
	Items func(key string) iter.Seq[*Media]    // the items that have a key
	NewID func(key string, attempt int) string // suggests an ID for a new work; attempts count from 0
	KeyIn func(id string) string               // the key for which NewID has suggested id, or ""
}

// ID returns the permanent ID of the items with the given key.
func (g Grouping) ID(k string) string {
	if works.Len(g.View.records) == 0 {
		return g.NewID(k, 0)
	}
	for w := range g.withKey(k) {
		if w.Into == 0 && g.liveKey(w) == k {
			return w.ID
		}
	}
	return g.worksOf(k)[0].ID
}

// IDOf is like ID for an item and its key, but usually faster.
func (g Grouping) IDOf(m *Media, k string) string {
	if w := g.View.records.work(m.Listing.Work); w != nil && w.Into == 0 && w.Key == k {
		return w.ID
	}
	return g.ID(k)
}

// Key returns the current key of the work with the given ID, or "" if the ID leads to none. The key may
// have no items.
func (g Grouping) Key(id string) string {
	k := ""
	if w := g.View.records.workWithID(id); w == nil {
		k = g.KeyIn(id)
	} else if w.Kind != g.Kind {
		return ""
	} else if k = g.currentKey(w); k != "" {
		return k
	} else {
		k = w.Key
	}
	if k == "" || g.ID(k) != id {
		return ""
	}
	return k
}

// withKey yields the works that were last found under a key.
func (g Grouping) withKey(k string) iter.Seq[*Work] {
	return func(yield func(*Work) bool) {
		for w := range works.Each(g.View.records, "key", RefOfWork(k).indexKey()) {
			if w.Kind == g.Kind && w.Key == k && !yield(w) {
				return
			}
		}
	}
}

// liveKey returns the key that the items of a work have now, or "" if none has one.
func (g Grouping) liveKey(w *Work) (best string) {
	var counts map[string]int
	for m := range media.Each(g.View.records, "work", w.Ref().indexKey()) {
		switch k := g.KeyOf(m); k {
		case "":
		case w.Key:
			return k
		default:
			if counts == nil {
				counts = map[string]int{}
			}
			if counts[k]++; counts[k] > counts[best] || counts[k] == counts[best] && k < best {
				best = k
			}
		}
	}
	return best
}

// currentKey is like liveKey, but a work without items stays with those that it has merged with.
func (g Grouping) currentKey(w *Work) string {
	if k := g.liveKey(w); k != "" {
		return k
	}
	if into := g.View.records.work(w.Into); into != nil {
		if k := g.liveKey(into); k != "" {
			return k
		}
		w = into
	}
	for merged := range works.Each(g.View.records, "into", w.Ref().indexKey()) {
		if k := g.liveKey(merged); k != "" {
			return k
		}
	}
	return ""
}

// worksOf returns the works that have a key now, beginning with the one that gives its ID. If there is
// none, it returns a new one.
func (g Grouping) worksOf(k string) []*Work {
	var all []*Work
	seen := map[WorkRef]bool{}
	var add func(ref WorkRef)
	add = func(ref WorkRef) {
		if seen[ref] {
			return
		}
		seen[ref] = true
		w := g.View.records.work(ref)
		if w == nil || w.Kind != g.Kind || g.currentKey(w) != k {
			return
		}
		all = append(all, w)
		add(w.Into)
		for merged := range works.Each(g.View.records, "into", ref.indexKey()) {
			add(merged.Ref())
		}
	}
	for m := range g.Items(k) {
		add(m.Listing.Work)
	}
	if len(all) == 0 {
		return []*Work{g.newWork(k)}
	}
	rank := func(w *Work) int { // between works of equal size, the one that has given its ID so far
		n := 4 * w.Size
		if w.Into == 0 {
			n += 2
		}
		if w.Key == k {
			n++
		}
		return n
	}
	slices.SortFunc(all, func(a, b *Work) int { return cmp.Or(cmp.Compare(rank(b), rank(a)), cmp.Compare(a.ID, b.ID)) })
	return all
}

// newWork returns the work for items that bring none: an abandoned one with their key, or one with an
// unused ID.
func (g Grouping) newWork(k string) *Work {
	for w := range g.withKey(k) {
		if w.Into == 0 && g.currentKey(w) == "" {
			return w
		}
	}
	for attempt := 0; ; attempt++ {
		if id := g.NewID(k, attempt); g.View.records.work(RefOfWork(id)) == nil {
			return &Work{ID: id, Kind: g.Kind, Key: k}
		}
	}
}

// Record returns the works of the items with a key as they should be recorded, beginning with the one that
// gives its ID. An item that is listed under none of them belongs under that one.
func (g Grouping) Record(k string) []Work {
	var all []Work
	for i, w := range g.worksOf(k) {
		now := *w
		if now.Key, now.Into = k, 0; i > 0 {
			now.Into = all[0].Ref()
		}
		all = append(all, now)
	}
	size := 0
	for m := range g.Items(k) {
		size++
		for i := range all {
			all[i].Owner = m.Owner
		}
	}
	all[0].Size = max(all[0].Size, size)
	return all
}
