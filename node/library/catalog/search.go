package catalog

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"malla/cluster/state"
)

// A Hit is something that a search has found in a library.
type Hit struct {
	Item   state.MediaID  // a song, or the main version of an entry
	Album  state.AlbumKey // an album or an artist
	Series *Entry
}

// Hits are the results of one kind.
type Hits struct {
	Total int
	Best  []Hit // some of them: first those that have all words in their titles, the shortest title first
}

// Search returns what contains all the folded words in one library, by kind, with at most most hits of each. A
// series stands for its episodes, and a book for its chapters, unless their own titles match. Books are among
// the chapters.
func Search(v *state.View, owner state.UserID, words []string, most int) map[DocKind]Hits {
	x := lock(v)
	defer x.mu.Unlock()
	l := x.library(owner)
	found, titled := l.find(words, len(l.docs))
	l.addMainVersions(found)
	books := map[uint32]bool{}
	if l.counts[ChapterDoc] > 0 {
		for doc := range l.withLabel(bookLabel, len(l.docs)).and(found).all {
			if l.kinds[doc] == ChapterDoc {
				books[l.docs[doc].parent] = true
			}
		}
	}
	var totals [docKinds]int
	var ranked [docKinds][longTitle + 2][]uint32 // by the length of a matching title; the others come last
	for doc := range found.all {
		kind := l.kinds[doc]
		switch kind {
		case removed, SongVersionDoc, ChapterVersionDoc:
			continue
		case AlbumDoc:
			if books[doc] {
				kind = ChapterDoc
			}
		case EpisodeDoc:
			if !titled.has(doc) && titled.has(l.docs[doc].parent) {
				continue
			}
		case ChapterDoc:
			if book := l.docs[doc].parent; l.kinds[book] == AlbumDoc && (!titled.has(doc) || titled.has(book)) {
				continue
			}
		}
		some := &ranked[kind][longTitle+1]
		if totals[kind]++; titled.has(doc) {
			some = &ranked[kind][l.lengths[doc]]
		}
		if len(*some) < most {
			*some = append(*some, doc)
		}
	}
	all := map[DocKind]Hits{}
	for kind := range docKinds {
		hits := Hits{Total: totals[kind]}
		docs := slices.Concat(ranked[kind][:]...)
		for _, doc := range docs[:min(len(docs), most)] {
			hits.Best = append(hits.Best, x.hit(owner, doc))
		}
		all[kind] = hits
	}
	return all
}

// addMainVersions adds the songs of which only a conversion was found, and returns them.
func (l *library) addMainVersions(found docSet) (added []state.MediaID) {
	if len(l.mainOf) == 0 {
		return nil
	}
	for doc := range found.all {
		if kind := l.kinds[doc]; kind != SongVersionDoc && kind != ChapterVersionDoc {
			continue
		}
		if main := l.lookUp(string(l.mainOf[doc])); main != 0 && !found.has(main) {
			found.put(uint64(main), 1)
			added = append(added, l.mainOf[doc])
		}
	}
	return added
}

// FoundByConversion returns the songs of one library that lack some of the folded words, but have a conversion with all of them.
func FoundByConversion(v *state.View, owner state.UserID, words []string) []state.MediaID {
	x := lock(v)
	defer x.mu.Unlock()
	l := x.library(owner)
	if len(l.mainOf) == 0 {
		return nil
	}
	found, _ := l.find(words, len(l.docs))
	return l.addMainVersions(found)
}

func (x *index) hit(owner state.UserID, doc uint32) Hit {
	switch l := x.library(owner); l.kinds[doc] {
	case AlbumDoc, ArtistDoc:
		return Hit{Album: l.album(owner, doc)}
	case SeriesDoc:
		key, _, _ := strings.Cut(l.id(doc)[1:], " ")
		return Hit{Series: x.current.withKey(state.SeriesWork, key)}
	default:
		return Hit{Item: state.MediaID(l.id(doc))}
	}
}

// album returns the key of the document of an album or an artist.
func (l *library) album(owner state.UserID, doc uint32) state.AlbumKey {
	artist, album, _ := strings.Cut(l.id(doc)[1:], "\x00")
	return state.AlbumKey{Owner: owner, Artist: artist, Album: album}
}

// A Filter selects songs. The zero value selects all, without the conversions of others.
type Filter struct {
	Words            []string // folded
	Genre            string
	Artist           string // of the song or of its album
	FromYear, ToYear int    // inclusive; 0: no limit. Any limit leaves out songs without a year
	Audiobook        *bool  // true: only audiobooks; false: none
	Versions         bool   // include conversions

	ByConversion bool // Words also select the songs that are [FoundByConversion]
}

func (f Filter) kinds() (wanted [docKinds]bool) {
	wanted[SongDoc], wanted[ChapterDoc] = f.Audiobook == nil || !*f.Audiobook, f.Audiobook == nil || *f.Audiobook
	wanted[SongVersionDoc], wanted[ChapterVersionDoc] = f.Versions && wanted[SongDoc], f.Versions && wanted[ChapterDoc]
	return wanted
}

// selected returns the documents that match the filter, whatever their kind, or nil for all.
func (l *library) selected(f Filter) docSet {
	found, _ := l.find(f.Words, len(l.docs))
	if f.ByConversion {
		l.addMainVersions(found)
	}
	if f.Genre != "" {
		found = l.withLabel(genreLabel(f.Genre), len(l.docs)).and(found)
	}
	if f.Artist != "" {
		found = l.withLabel(artistLabel(f.Artist), len(l.docs)).and(found)
	}
	if f.Audiobook != nil && *f.Audiobook {
		found = l.withLabel(bookLabel, len(l.docs)).and(found)
	}
	if f.FromYear > 0 || f.ToYear > 0 {
		found = l.inYears(max(f.FromYear, 1), cmp.Or(f.ToYear, math.MaxUint16)).and(found)
	}
	return found
}

// inYears returns the documents from a range of years, including both ends.
func (l *library) inYears(from, to int) docSet {
	found, to := newDocSet(len(l.years)), max(to, 0)
	for i := range found {
		var some uint64
		for bit, year := range l.years[64*i : min(64*i+64, len(l.years))] {
			some |= uint64(^((int(year) - from) | (to - int(year)))) >> 63 << (bit & 63) // faster than a branch
		}
		found[i] = some
	}
	return found
}

// A Selection is the result of a [Filter].
type Selection struct {
	Total int
	// Listed says whether the fields below are set. If many songs match, it is faster to look for them in the
	// order that is wanted.
	Listed bool
	Songs  []state.MediaID
	Albums []state.AlbumKey // that have one of the songs
}

// Select returns the songs of one library that match a filter. It lists them if there are at most most.
func Select(v *state.View, owner state.UserID, f Filter, most int) (s Selection) {
	x := lock(v)
	defer x.mu.Unlock()
	l, wanted := x.library(owner), f.kinds()
	found := l.selected(f)
	if found == nil {
		for kind, n := range l.counts {
			if wanted[kind] {
				s.Total += n
			}
		}
		s.Listed = s.Total == 0
		return s
	}
	var docs []uint32
	for doc := range found.all {
		if wanted[l.kinds[doc]] {
			if s.Total++; s.Total <= most {
				docs = append(docs, doc)
			}
		}
	}
	if s.Listed = s.Total <= most; !s.Listed {
		return s
	}
	seen := map[uint32]bool{0: true}
	for _, doc := range docs {
		s.Songs = append(s.Songs, state.MediaID(l.id(doc)))
		if album := l.docs[doc].parent; !seen[album] {
			if k := l.album(owner, album); k.Album != "" {
				s.Albums = append(s.Albums, k)
			}
			seen[album] = true
		}
	}
	return s
}

// findVideos returns the entries in one library that match the words and the genre of a filter.
func findVideos(v *state.View, owner state.UserID, f Filter) (all []*Entry) {
	x := lock(v)
	defer x.mu.Unlock()
	l := x.library(owner)
	for doc := range l.selected(f).all {
		if l.kinds[doc] == SeriesDoc {
			all = append(all, x.hit(owner, doc).Series)
		} else if l.kinds[doc] > SeriesDoc {
			all = append(all, x.current.EntryOf(state.MediaID(l.id(doc))))
		}
	}
	return all
}

// CountAlbums returns the numbers of albums and artists in one library.
func CountAlbums(v *state.View, owner state.UserID) (albums, artists int) {
	x := lock(v)
	defer x.mu.Unlock()
	l := x.library(owner)
	return l.counts[AlbumDoc], l.counts[ArtistDoc]
}

// A GenreCount says how often a library has a value of the genre tag, which may list several genres.
type GenreCount struct {
	Text                  string
	Songs, Albums, Videos int
}

// Genres returns the values of the genre tag in one library, sorted.
func Genres(v *state.View, owner state.UserID) []GenreCount {
	x := lock(v)
	defer x.mu.Unlock()
	all := slices.DeleteFunc(slices.Clone(x.library(owner).totals), func(c GenreCount) bool { return c.Songs+c.Videos == 0 })
	slices.SortFunc(all, func(a, b GenreCount) int { return cmp.Compare(a.Text, b.Text) })
	return all
}
