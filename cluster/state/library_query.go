package state

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"strings"
	"time"

	"malla/cluster/memdb"
)

// An Order is a sort order for which the state has an index of each library.
type Order string

const (
	ByName   Order = "name"
	ByAge    Order = "created"
	ByTitle  Order = "title" // title tag, or the name if there is none
	ByArtist Order = "album" // artist, album, disc, track; songs only
)

// kindIndexes are like the indexes of some orders with only one kind of item, so that a list need not step over the others.
var kindIndexes = map[string]map[Order]string{
	"audio": {ByName: "song name", ByAge: "song created", ByTitle: "song title"},
	"video": {ByName: "video name", ByAge: "video created"},
}

func (m *Media) nameKey() string { return m.listPrefix() + key(m.Name) }

func (m *Media) titleKey() string { return m.listPrefix() + key(m.titleSortKey, m.Name) }

func (m *Media) ageKey() string { return m.listPrefix() + key(uint64(m.CreatedAt.UnixNano()), m.Name) }

// onlyKind leaves the items of other kinds out of an index.
func onlyKind(kind string, keyOf func(*Media) string) func(*Media) string {
	return func(m *Media) string {
		if m.Content.Kind != kind {
			return ""
		}
		return keyOf(m)
	}
}

// Whose selects the libraries that a list covers.
type Whose string

const (
	Mine   Whose = "mine"
	Shared Whose = "shared" // what others share with the user
	All    Whose = "all"
)

// A Query is a query over the items that a user may read.
type Query struct {
	User     UserID
	Whose    Whose
	Kind     string // audio or video; empty means both
	By       Order
	Backward bool
	After    string // cursor to start after; empty means the beginning
	Until    string // last cursor to include; empty means the end

	Fits  func(*Media) bool // filter; nil matches all
	Since time.Time         // for ByAge and Backward: end at the first item that is older
}

// minItemsPerPart is the minimum number of items per part when a query is split for parallel execution.
// Tests change it.
var minItemsPerPart = 4000

// SplitQuery splits a large query into at most parts queries that can run concurrently. Their results,
// concatenated, are the result of w.
func (v *View) SplitQuery(w Query, parts int) []Query {
	var from, end string // range of the largest library
	most := 0
	for _, owner := range v.Libraries(w) {
		begin, behind := w.span(owner)
		if _, n := media.SkipQuickly(v.records, string(w.By), begin, behind, math.MaxInt); n > most {
			from, end, most = begin, behind, n
		}
	}
	parts = min(parts, most/minItemsPerPart)
	var ways []Query
	for n := 1; n < parts; n++ {
		at := n
		if w.Backward {
			at = parts - n
		}
		last, passed := media.SkipQuickly(v.records, string(w.By), from, end, most*at/parts+1)
		if passed == 0 { // the store cannot skip so few rows; the next part is longer
			continue
		}
		part := w
		part.Until = cursorOf(last)
		ways = append(ways, part)
		w.After = part.Until
	}
	return append(ways, w)
}

// span returns the key range [from, end) that the query covers in the owner's library.
func (w Query) span(owner UserID) (from, end string) {
	prefix := key(string(owner))
	from, end = prefix, memdb.PrefixEnd(prefix)
	switch {
	case w.After != "" && w.Backward:
		end = prefix + w.After
	case w.After != "":
		from = memdb.PrefixEnd(prefix + w.After)
	}
	return from, end
}

// cursorOf returns the cursor for an index key.
func cursorOf(k string) string {
	_, place, _ := strings.Cut(k, "\x00") // strip the owner
	return place
}

// Skip advances the start of a query by n items without visiting them. It returns the number
// skipped, which is less than n at the end of the library. It skips none unless the query covers
// exactly one library.
func (v *View) Skip(w Query, n int) (rest Query, passed int) {
	owners := v.Libraries(w)
	if len(owners) != 1 || w.Until != "" || w.Kind != "" || !v.onlyWholeLibraries(w) {
		return w, 0
	}
	from, end := w.span(owners[0])
	last := ""
	if w.Backward {
		_, all := media.Skip(v.records, string(w.By), from, end, math.MaxInt)
		n = min(n, all)
		last, _ = media.Skip(v.records, string(w.By), from, end, all-n+1) // to the first of the last n
	} else {
		last, n = media.Skip(v.records, string(w.By), from, end, n)
	}
	if n <= 0 {
		return w, 0
	}
	w.After = cursorOf(last)
	return w, n
}

// Count returns the number of items of a kind that a query covers. known is false if the
// query includes videos that are allowed by age.
func (v *View) Count(w Query, kind string) (n int, known bool) {
	if byAge, _ := v.ownersByAge(w); len(byAge) > 0 {
		return 0, false
	}
	n = len(v.sharedItems(Query{User: w.User, Whose: w.Whose, Kind: kind, By: ByName}))
	for _, owner := range v.Libraries(w) {
		n += v.CountMedia(owner, kind)
	}
	return n, true
}

func (v *View) onlyWholeLibraries(w Query) bool {
	byAge, _ := v.ownersByAge(w)
	return len(byAge) == 0 && len(v.sharedItems(w)) == 0
}

// A Reach says which items a user may read, in a form that suits an index.
type Reach struct {
	Libraries []UserID // whose libraries they may read as a whole
	ByAge     []UserID // in whose libraries they may read the videos for MaxAge or less, except those of guests
	MaxAge    int
	Items     []*Media // the others, which are shared individually
}

// Reach returns what a query covers. It uses User, Whose and Kind.
func (v *View) Reach(w Query) Reach {
	w = Query{User: w.User, Whose: w.Whose, Kind: w.Kind, By: ByName}
	r := Reach{Libraries: v.Libraries(w)}
	r.ByAge, r.MaxAge = v.ownersByAge(w)
	for _, x := range v.sharedItems(w) {
		r.Items = append(r.Items, x.Thing)
	}
	return r
}

// A WithCursor is a value with its cursor: its position in a sort order across all libraries.
type WithCursor[T any] struct {
	At    string
	Thing T
}

// Query yields the items that match a query, with their cursors.
func (v *View) Query(w Query) iter.Seq[WithCursor[*Media]] {
	var streams []iter.Seq[WithCursor[*Media]]
	for _, owner := range v.Libraries(w) {
		streams = append(streams, v.library(owner, w))
	}
	return merge(w.Backward, append(streams, v.partialStreams(w)...))
}

// partialStreams returns the matching items outside the libraries that a query covers as a whole.
func (v *View) partialStreams(w Query) (streams []iter.Seq[WithCursor[*Media]]) {
	byAge, maxAge := v.ownersByAge(w)
	for _, owner := range byAge {
		suited := w
		suited.Fits = func(m *Media) bool { return m.suits(maxAge) && w.fits(m) }
		streams = append(streams, v.library(owner, suited))
	}
	if some := v.sharedItems(w); len(some) > 0 {
		streams = append(streams, slices.Values(some))
	}
	return streams
}

// Libraries returns the owners of the whole libraries that the query covers.
func (v *View) Libraries(w Query) []UserID {
	var owners []UserID
	if w.Whose != Shared {
		owners = append(owners, w.User)
	}
	if w.Whose == Shared || w.Whose == All {
		for g := range v.GrantsTo(w.User) {
			if g.Scope == WholeLibrary && !slices.Contains(owners, g.Owner) {
				owners = append(owners, g.Owner)
			}
		}
	}
	return owners
}

func (w Query) fits(m *Media) bool {
	return (w.Kind == "" || m.Content.Kind == w.Kind) && (w.Fits == nil || w.Fits(m))
}

func (w Query) tooOld(m *Media) bool { return !w.Since.IsZero() && m.CreatedAt.Before(w.Since) }

// beyond reports whether a cursor is past the end of the query.
func (w Query) beyond(at string) bool {
	return w.Until != "" && at != w.Until && (at > w.Until) != w.Backward
}

// library yields the matching items of one owner.
func (v *View) library(owner UserID, w Query) iter.Seq[WithCursor[*Media]] {
	prefix := key(string(owner))
	way := memdb.Range[Media]{Index: string(w.By), Prefix: prefix, Filter: func(m *Media) bool { return w.fits(m) || w.tooOld(m) }}
	way.Index = cmp.Or(kindIndexes[w.Kind][w.By], way.Index)
	return func(yield func(WithCursor[*Media]) bool) {
		step := func(k string, m *Media) bool {
			at := k[len(prefix):]
			return !w.beyond(at) && !w.tooOld(m) && yield(WithCursor[*Media]{at, m})
		}
		if from, end := w.span(owner); w.Backward {
			media.WalkBack(v.records, way, end, step)
		} else {
			media.Walk(v.records, way, from, step)
		}
	}
}

// sharedItems returns the matching items that are shared individually and not allowed by age, in order.
func (v *View) sharedItems(w Query) []WithCursor[*Media] {
	if w.Whose != Shared && w.Whose != All {
		return nil
	}
	whole := v.Libraries(w)
	seen := map[MediaID]bool{}
	byAge, maxAge := v.ownersByAge(w)
	var some []WithCursor[*Media]
	for g := range v.GrantsTo(w.User) {
		if slices.Contains(whole, g.Owner) || g.Scope == OneAlbum && w.Kind == "video" {
			continue
		}
		for m := range v.sharedItemsFor(w.User, g) {
			if !w.fits(m) || w.tooOld(m) || seen[m.ID] || m.suits(maxAge) && slices.Contains(byAge, m.Owner) {
				continue
			}
			at := m.StoredCursor(w.By)
			if at == "" || w.beyond(at) || w.After != "" && (at == w.After || (at < w.After) != w.Backward) {
				continue
			}
			seen[m.ID] = true
			some = append(some, WithCursor[*Media]{at, m})
		}
	}
	slices.SortFunc(some, func(a, b WithCursor[*Media]) int { return cmp.Compare(a.At, b.At) })
	if w.Backward {
		slices.Reverse(some)
	}
	return some
}

// SharedIndividually returns the items that are shared with user individually, through an album or
// playlist, or by age, sorted by name. It omits libraries that are shared as a whole. Cue tracks are replaced
// by their parent file if that is shared, and omitted otherwise.
func (v *View) SharedIndividually(user UserID) (all []WithCursor[*Media]) {
	w := Query{User: user, Whose: Shared, By: ByName}
	for x := range merge(false, v.partialStreams(w)) {
		whole := v.ParentOf(x.Thing)
		there := func(other WithCursor[*Media]) bool { return other.Thing.ID == whole.ID }
		if v.MayRead(user, whole) && (whole == x.Thing || !slices.ContainsFunc(all, there)) {
			all = append(all, WithCursor[*Media]{x.At, whole})
		}
	}
	return all
}

// Cursor returns the cursor that the item has, or would have, in a sort order. It returns "" if the
// order does not include the item.
func (m *Media) Cursor(by Order) string {
	if !m.IsListed() {
		return ""
	}
	x := *m
	x.setSortKeys(x.Tags())
	return x.StoredCursor(by)
}

// StoredCursor is like Cursor for an unchanged record of the state, and much faster.
func (m *Media) StoredCursor(by Order) string {
	if !m.IsListed() {
		return ""
	}
	at := media.Indexes[string(by)].Key(m)
	if m.ID != "" {
		at = media.Key(string(by), m)
	}
	return strings.TrimPrefix(at, key(string(m.Owner)))
}

// Albums yields album keys with their cursors, sorted by title for ByTitle, and otherwise by artist
// and title. If artists is set, it yields artist keys instead.
func (v *View) Albums(w Query, artists bool) iter.Seq[WithCursor[AlbumKey]] {
	place, keys := func(k AlbumKey) string { return k.SortKey(w.By) }, v.albumsByArtist
	switch {
	case artists:
		place, keys = AlbumKey.ArtistCursor, v.artists
	case w.By == ByTitle:
		keys = v.albumsByTitle
	}
	var streams []iter.Seq[WithCursor[AlbumKey]]
	whole := v.Libraries(w)
	for _, owner := range whole {
		streams = append(streams, func(yield func(WithCursor[AlbumKey]) bool) {
			for k := range keys(owner, w.After) {
				if !yield(WithCursor[AlbumKey]{place(k), k}) {
					return
				}
			}
		})
	}
	var some []WithCursor[AlbumKey]
	if w.Whose == Shared || w.Whose == All {
		for g := range v.GrantsTo(w.User) {
			k, ok := v.SharedAlbumKey(g)
			if !ok || slices.Contains(whole, g.Owner) {
				continue
			}
			keys := []AlbumKey{k}
			if artists {
				keys = k.artists()
			}
			for _, k := range keys {
				if at := place(k); at > w.After {
					some = append(some, WithCursor[AlbumKey]{at, k})
				}
			}
		}
	}
	if len(some) == 0 {
		return merge(false, streams)
	}
	slices.SortFunc(some, func(a, b WithCursor[AlbumKey]) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Thing.Owner, b.Thing.Owner))
	})
	return merge(false, append(streams, slices.Values(slices.CompactFunc(some, func(a, b WithCursor[AlbumKey]) bool { return a.Thing == b.Thing }))))
}

// artists yields the owner's artists by name. Each artist of a collaboration is yielded separately.
func (v *View) artists(owner UserID, after string) iter.Seq[AlbumKey] {
	var names []string
	joint := map[string]bool{}
	for _, of := range v.collaborations(owner) {
		joint[of] = true
		names = append(names, SplitNames(of)...)
	}
	slices.Sort(names)
	return func(yield func(AlbumKey) bool) {
		names := names
		before := func(next string) bool { // yields the names that sort before next
			for ; len(names) > 0 && (next == "" || names[0] <= next); names = names[1:] {
				if again := len(names) > 1 && names[1] == names[0]; again || names[0] == next || after != "" && key(names[0]) <= after {
					continue
				}
				if !yield(AlbumKey{Owner: owner, Artist: names[0]}) {
					return false
				}
			}
			return true
		}
		for one := range media.Groups(v.records, string(ByArtist), key(string(owner)), after, 1) {
			if joint[one[0]] {
				continue
			}
			if one[0] != "" && !before(one[0]) || !yield(AlbumKey{Owner: owner, Artist: one[0]}) {
				return
			}
		}
		before("")
	}
}

func (v *View) albumsByArtist(owner UserID, after string) iter.Seq[AlbumKey] {
	return func(yield func(AlbumKey) bool) {
		for names := range media.Groups(v.records, string(ByArtist), key(string(owner)), after, 2) {
			if names[1] != "" && !yield(AlbumKey{owner, names[0], names[1]}) { // skip songs without an album
				return
			}
		}
	}
}

func (v *View) albumsByTitle(owner UserID, after string) iter.Seq[AlbumKey] {
	return func(yield func(AlbumKey) bool) {
		prefix := key(string(owner))
		media.EachCount(v.records, "albums", prefix+after, func(k string, _ int64) bool {
			rest, mine := strings.CutPrefix(k, prefix)
			if !mine || rest == after {
				return mine
			}
			names := strings.Split(rest, "\x00")
			return yield(AlbumKey{owner, names[1], names[0]})
		})
	}
}

// SharedAlbums returns the albums that are shared with user as such, and not through a whole library.
func (v *View) SharedAlbums(user UserID) (all []AlbumKey) {
	for g := range v.GrantsTo(user) {
		if k, ok := v.SharedAlbumKey(g); ok && !v.readsLibrary(user, g.Owner) && !slices.Contains(all, k) {
			all = append(all, k)
		}
	}
	return all
}

// FindAlbums yields the albums in a query that have a song for which fits is true.
func (v *View) FindAlbums(w Query, fits func(*Media) bool) iter.Seq[AlbumKey] {
	w.By, w.Kind = ByArtist, "audio"
	return func(yield func(AlbumKey) bool) {
		seen := map[AlbumKey]bool{} // songs of different libraries are interleaved
		w.Fits = func(m *Media) bool { return !seen[m.StoredAlbumKey()] && fits(m) }
		for x := range v.Query(w) {
			k := x.Thing.StoredAlbumKey()
			if k.Album == "" || seen[k] {
				continue
			}
			if seen[k] = true; !yield(k) {
				return
			}
		}
	}
}

// merge merges sequences that are sorted by cursor into one.
func merge[T any](backward bool, streams []iter.Seq[WithCursor[T]]) iter.Seq[WithCursor[T]] {
	if backward {
		return Merge(func(a, b WithCursor[T]) int { return cmp.Compare(b.At, a.At) }, streams)
	}
	return Merge(func(a, b WithCursor[T]) int { return cmp.Compare(a.At, b.At) }, streams)
}

// Merge merges sorted sequences into one. Of equal values, that of the earlier sequence comes first.
func Merge[T any](compare func(a, b T) int, streams []iter.Seq[T]) iter.Seq[T] {
	if len(streams) == 1 {
		return streams[0]
	}
	return func(yield func(T) bool) {
		type head struct {
			value T
			next  func() (T, bool)
		}
		var heads []head
		for _, s := range streams {
			next, stop := iter.Pull(s)
			defer stop()
			if first, ok := next(); ok {
				heads = append(heads, head{first, next})
			}
		}
		for len(heads) > 0 {
			best := 0
			for i := range heads {
				if compare(heads[i].value, heads[best].value) < 0 {
					best = i
				}
			}
			if !yield(heads[best].value) {
				return
			}
			if next, ok := heads[best].next(); ok {
				heads[best].value = next
			} else {
				heads = slices.Delete(heads, best, best+1)
			}
		}
	}
}
