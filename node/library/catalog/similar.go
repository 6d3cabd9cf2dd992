package catalog

import (
	"cmp"
	"slices"

	"malla/cluster/state"
	"malla/node/library/naming"
)

// Similar returns up to n films that are like one, except those with its title and year. The highest score of their genres
// comes first, then the closest year, then the title. Films with a score of 0 are left out.
func (r *Reader) Similar(film *Entry, n int, score func(genres string) int) []*Entry {
	like := likeness{film, score}
	all := slices.Collect(r.Partial().All(Sort{}, naming.Film))
	for _, owner := range r.reach.Libraries {
		all = append(all, like.leading(r.view, owner, n)...)
	}
	all = slices.DeleteFunc(all, func(e *Entry) bool { return score(e.Main().Genres) == 0 || like.isSame(e) })
	slices.SortFunc(all, func(a, b *Entry) int {
		return cmp.Or(cmp.Compare(like.rank(a.Main().Genres, a.Year), like.rank(b.Main().Genres, b.Year)), ByTitle.Compare(a, b))
	})
	return all[:min(len(all), n)]
}

// A likeness compares films with one: see [Reader.Similar].
type likeness struct {
	film  *Entry
	score func(genres string) int
}

func (k likeness) isSame(e *Entry) bool { return e.Year == k.film.Year && e.sortKey == k.film.sortKey }

func (k likeness) rank(genres string, year int) float32 {
	return float32(max(year-k.film.Year, k.film.Year-year) - 10_000*k.score(genres))
}

// leading returns some films of one library, which include the n most similar ones.
func (k likeness) leading(v *state.View, owner state.UserID, n int) (some []*Entry) {
	x := lock(v)
	defer x.mu.Unlock()
	l, best := x.library(owner), newShortlist[uint32](Window{Count: n})
	entry := func(doc uint32) *Entry { return x.current.EntryOf(state.MediaID(l.id(doc))) }
	for doc, kind := range l.kinds {
		if kind != FilmDoc {
			continue
		}
		year := int(l.years[doc])
		if rank := k.rank(l.totals[l.docs[doc].genre].Text, year); rank < 0 && (year != k.film.Year || !k.isSame(entry(uint32(doc)))) {
			best.add(rank, uint32(doc))
		}
	}
	for _, doc := range best.values() {
		some = append(some, entry(doc))
	}
	return some
}
