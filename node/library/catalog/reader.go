package catalog

import (
	"iter"
	"slices"
	"strings"

	"malla/cluster/state"
)

// A Reader is the part of the catalog that one user may see. The entries that it returns have only the videos
// and episodes that the user may watch.
type Reader struct {
	*Catalog
	view   *state.View
	reach  state.Reach
	shared map[state.MediaID]bool // the IDs of reach.Items
}

// For returns the videos of a user, of those who share with them, or both.
func For(v *state.View, user state.UserID, whose state.Whose) *Reader {
	r := &Reader{Catalog: Of(v), view: v, reach: v.Reach(state.Query{User: user, Whose: whose, Kind: "video"})}
	if len(r.reach.Items) > 0 {
		r.shared = map[state.MediaID]bool{}
	}
	for _, m := range r.reach.Items {
		r.shared[m.ID] = true
	}
	return r
}

func (r *Reader) seesAll(owner state.UserID) bool { return slices.Contains(r.reach.Libraries, owner) }

func (r *Reader) sees(v *Video) bool {
	return v.minAge >= 0 && int(v.minAge) <= r.reach.MaxAge && slices.Contains(r.reach.ByAge, v.Owner) || r.shared[v.ID]
}

func (r *Reader) seesSome(e *Entry) bool {
	return slices.ContainsFunc(e.Videos, r.sees) || slices.ContainsFunc(e.Episodes, r.seesSome)
}

// Visible returns an entry without the videos and episodes that the user may not watch, or nil if that leaves none.
func (r *Reader) Visible(e *Entry) *Entry {
	switch {
	case e == nil || r.seesAll(e.Owner):
		return e
	case !r.seesSome(e):
		return nil
	case len(e.Videos) == 1:
		return e
	}
	part := *e
	part.Videos, part.Episodes = slices.DeleteFunc(slices.Clone(e.Videos), func(v *Video) bool { return !r.sees(v) }), nil
	for _, episode := range e.Episodes {
		if episode = r.Visible(episode); episode != nil {
			part.Episodes = append(part.Episodes, episode)
		}
	}
	return &part
}

// EntryOf returns the entry that has the video with the given ID, or nil.
func (r *Reader) EntryOf(id state.MediaID) *Entry { return r.Visible(r.Catalog.EntryOf(id)) }

// SeriesOf returns the series of an episode, or nil for another entry.
func (r *Reader) SeriesOf(e *Entry) *Entry { return r.Visible(e.Series) }

// sharedEntries returns the entries of a kind that the user sees only because a video is shared individually.
func (r *Reader) sharedEntries(kind string) (all []*Entry) {
	seen := map[*Entry]bool{nil: true}
	for _, m := range r.reach.Items {
		e := r.Catalog.EntryOf(m.ID)
		if e != nil && kind == Series {
			e = e.Series
		}
		if !seen[e] && e.Kind == kind && !r.seesAll(e.Owner) && !slices.Contains(r.reach.ByAge, e.Owner) {
			seen[e], all = true, append(all, e)
		}
	}
	return all
}

// Count returns the number of entries of a kind.
func (r *Reader) Count(kind string) int {
	n := len(r.sharedEntries(kind))
	for _, owner := range r.reach.Libraries {
		n += r.shelves[shelfKey{owner, kind}].len()
	}
	for _, owner := range r.reach.ByAge {
		if s := r.shelves[shelfKey{owner, kind}]; s != nil {
			for e := range s.all(Sort{}) {
				if r.seesSome(e) {
					n++
				}
			}
		}
	}
	return n
}

// Has reports whether there is an entry of a kind.
func (r *Reader) Has(kind string) bool {
	for range r.All(Sort{}, kind) {
		return true
	}
	return false
}

// All yields the entries of the given kinds.
func (r *Reader) All(by Sort, kinds ...string) iter.Seq[*Entry] {
	var lists []iter.Seq[*Entry]
	for _, kind := range kinds {
		for _, owner := range slices.Concat(r.reach.Libraries, r.reach.ByAge) {
			if s := r.shelves[shelfKey{owner, kind}]; s.len() > 0 {
				lists = append(lists, s.all(by))
			}
		}
		if some := r.sharedEntries(kind); len(some) > 0 {
			slices.SortFunc(some, by.Compare)
			lists = append(lists, slices.Values(some))
		}
	}
	return func(yield func(*Entry) bool) {
		for e := range state.Merge(by.Compare, lists) {
			if e = r.Visible(e); e != nil && !yield(e) {
				return
			}
		}
	}
}

// File returns the item of a video, or nil if the reader's view does not have it yet.
func (r *Reader) File(v *Video) *state.Media { return r.view.Item(v.ID) }

// Partial returns a reader for the libraries of which the user may see only a part.
func (r *Reader) Partial() *Reader {
	part := *r
	part.reach.Libraries = nil
	return &part
}

// Find returns the entries and series whose titles, names, tags or people contain all the folded words, in no particular order.
func (r *Reader) Find(words []string) []*Entry { return r.FindInGenre(words, "") }

// FindInGenre is like Find, but leaves out the entries of which no version has the genre, unless that is empty.
func (r *Reader) FindInGenre(words []string, genre string) (all []*Entry) {
	owners := slices.Concat(r.reach.Libraries, r.reach.ByAge)
	for _, m := range r.reach.Items {
		if !slices.Contains(owners, m.Owner) {
			owners = append(owners, m.Owner)
		}
	}
	for _, owner := range owners {
		for _, e := range findVideos(r.view, owner, Filter{Words: words, Genre: genre}) {
			if visible := r.Visible(e); visible != nil && (len(visible.Videos) == len(e.Videos) || r.hasWords(visible, words)) {
				all = append(all, visible)
			}
		}
	}
	return all
}

// hasWords reports whether an entry matches without the versions that the user may not see.
func (r *Reader) hasWords(e *Entry, words []string) bool {
	text := state.Folded(e.Main().Title.Title + " " + e.Main().Name)
	for _, v := range e.Videos {
		if m := r.File(v); m != nil {
			text += "\n" + m.SearchText() + "\n" + searchable(v.details.Value().People)
		}
	}
	return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) })
}
