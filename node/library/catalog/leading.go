package catalog

import (
	"bytes"
	"cmp"
	"math"
	"math/rand/v2"
	"slices"

	"malla/cluster/state"
)

// An extent is the size and the length of a file. Rounding may make two equal, but never reverses their order.
type extent struct{ size, duration float32 }

func extentOf(size int64, duration float64) extent { return extent{float32(size), float32(duration)} }

// A Window is a page of files in the order [BySize] or [ByDuration], or of albums in the order [ByYear].
type Window struct {
	Sort
	After *state.Media // the last file of the previous page, or nil
	Count int
}

// A shortlist keeps the values with the lowest ranks in a Window, and those that tie with either of its ends.
type shortlist[T any] struct {
	Window
	from, to float32
	kept     []ranked[T]
	ties     []T // with from
	room     int // length of kept at which it is trimmed
}

type ranked[T any] struct {
	rank  float32
	value T
}

func newShortlist[T any](w Window) *shortlist[T] {
	s := &shortlist[T]{Window: w, from: -math.MaxFloat32, to: math.MaxFloat32, room: 2 * w.Count}
	if w.After != nil {
		s.from = s.rank(extentOf(w.After.Size(), w.After.Content.Duration))
	}
	return s
}

func (w *Window) rank(e extent) float32 {
	rank := e.size
	if w.Order == ByDuration {
		rank = e.duration
	}
	return w.directed(rank)
}

func (w *Window) directed(rank float32) float32 {
	if w.Backward {
		return -rank
	}
	return rank
}

// admits reports whether a value with this rank may be in the window.
func (s *shortlist[T]) admits(rank float32) bool { return rank >= s.from && rank <= s.to }

func (s *shortlist[T]) add(rank float32, value T) {
	if rank == s.from {
		s.ties = append(s.ties, value)
	} else if s.admits(rank) {
		if s.kept = append(s.kept, ranked[T]{rank, value}); len(s.kept) > s.room {
			s.trim()
		}
	}
}

func (s *shortlist[T]) trim() {
	if len(s.kept) > s.Count {
		slices.SortFunc(s.kept, func(a, b ranked[T]) int { return cmp.Compare(a.rank, b.rank) })
		s.to = s.kept[s.Count-1].rank
		s.kept = slices.DeleteFunc(s.kept, func(x ranked[T]) bool { return x.rank > s.to })
		s.room = 2 * len(s.kept)
	}
}

func (s *shortlist[T]) values() []T {
	s.trim()
	all := s.ties
	for _, x := range s.kept {
		all = append(all, x.value)
	}
	return all
}

// Smallest returns the first n values in an order, sorted. It is faster than sorting them all, and reuses their slice.
func Smallest[T any](all []T, n int, compare func(a, b T) int) []T {
	kept, trimmed := all[:0], false
	for _, x := range all {
		if n == 0 || trimmed && compare(x, kept[n-1]) > 0 {
			continue
		}
		if kept = append(kept, x); len(kept)/2 >= n {
			slices.SortFunc(kept, compare)
			kept, trimmed = kept[:n], true
		}
	}
	slices.SortFunc(kept, compare)
	return kept[:min(n, len(kept))]
}

// LeadingFiles returns some files of the given libraries, which include those in a window. kind is audio, video or "" for
// both, and f selects the songs. It reads a few adjacent bytes of each file, which takes far less memory than two more trees.
func LeadingFiles(v *state.View, owners []state.UserID, kind string, f Filter, w Window) (ids []state.MediaID) {
	type file struct {
		video *Video // nil for a song
		in    *library
		doc   uint32
	}
	x := lock(v)
	defer x.mu.Unlock()
	best := newShortlist[file](w)
	if kind != "audio" {
		x.current.videos.Scan(func(_ state.MediaID, at placed) bool {
			if rank := w.rank(at.extent); best.admits(rank) && slices.Contains(owners, at.video.Owner) {
				best.add(rank, file{video: at.video})
			}
			return true
		})
	}
	if kind != "video" {
		for _, owner := range owners {
			l, wanted := x.library(owner), f.kinds()
			found := l.selected(f)
			for doc := range l.docs {
				if rank := w.rank(l.docs[doc].extent); best.admits(rank) && wanted[l.kinds[doc]] && (found == nil || found.has(uint32(doc))) {
					best.add(rank, file{in: l, doc: uint32(doc)})
				}
			}
		}
	}
	for _, one := range best.values() {
		if one.video != nil {
			ids = append(ids, one.video.ID)
		} else {
			ids = append(ids, state.MediaID(one.in.id(one.doc)))
		}
	}
	return ids
}

// A DatedAlbum is an album with its [state.Album.Year].
type DatedAlbum struct {
	state.AlbumKey
	Year int
}

// LeadingAlbums returns the first albums of one library that have a matching song. Those of one year are in the order
// of their artists and titles, whatever the direction.
func LeadingAlbums(v *state.View, owner state.UserID, f Filter, w Window) (all []DatedAlbum) {
	x := lock(v)
	defer x.mu.Unlock()
	l, wanted, best := x.library(owner), f.kinds(), newShortlist[uint32](w)
	found, albums := l.selected(f), newDocSet(len(l.docs))
	if found == nil {
		found = l.inYears(0, math.MaxUint16)
	}
	for doc := range found.all {
		if wanted[l.kinds[doc]] {
			albums.put(uint64(l.docs[doc].parent), 1)
		}
	}
	rank := func(doc uint32) float32 { return w.directed(float32(l.years[doc])) }
	for doc := range albums.all {
		if l.kinds[doc] == AlbumDoc {
			best.add(rank(doc), doc)
		}
	}
	for _, doc := range Smallest(best.values(), w.Count, func(a, b uint32) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), bytes.Compare(l.ids.text(a), l.ids.text(b)))
	}) {
		all = append(all, DatedAlbum{l.album(owner, doc), int(l.years[doc])})
	}
	return all
}

// RandomSongs returns up to n of the matching songs of some libraries.
func RandomSongs(v *state.View, owners []state.UserID, f Filter, n int) (all []state.MediaID) {
	for _, hit := range sample(v, owners, f, f.kinds(), n) {
		all = append(all, hit.Item)
	}
	return all
}

// RandomAlbums returns up to n albums of some libraries.
func RandomAlbums(v *state.View, owners []state.UserID, n int) (all []state.AlbumKey) {
	for _, hit := range sample(v, owners, Filter{}, [docKinds]bool{AlbumDoc: true}, n) {
		all = append(all, hit.Album)
	}
	return all
}

// sample draws from the matching documents, each with the same chance.
func sample(v *state.View, owners []state.UserID, f Filter, wanted [docKinds]bool, n int) (all []Hit) {
	x := lock(v)
	defer x.mu.Unlock()
	total, found := 0, make([]docSet, len(owners))
	for i, owner := range owners {
		found[i], total = x.library(owner).selected(f), total+len(x.library(owner).docs)
	}
	moved := map[int]int{} // the part of a Fisher-Yates shuffle that differs from 1, 2, 3 …
	for left := total; left > 0 && len(all) < n; left-- {
		at := 1 + rand.IntN(left)
		doc := cmp.Or(moved[at], at) - 1
		moved[at] = cmp.Or(moved[left], left)
		i := 0
		for ; doc >= len(x.library(owners[i]).docs); i++ {
			doc -= len(x.library(owners[i]).docs)
		}
		if wanted[x.library(owners[i]).kinds[doc]] && (found[i] == nil || found[i].has(uint32(doc))) {
			all = append(all, x.hit(owners[i], uint32(doc)))
		}
	}
	return all
}
