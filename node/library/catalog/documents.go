package catalog

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/library/naming"
)

// A DocKind is the kind of something that a search can find.
type DocKind uint8

// The kinds.
const (
	removed DocKind = iota
	SongDoc
	ChapterDoc // a file of an audiobook
	SongVersionDoc
	ChapterVersionDoc
	AlbumDoc
	noAlbumDoc // the songs of an artist that are on no album
	ArtistDoc
	SeriesDoc
	FilmDoc
	EpisodeDoc
	VideoDoc // a home video or an extra
	docKinds // their number
)

// A library is the search index of one owner, with the counts of their songs and genres.
type library struct {
	wordIndex
	docs    []document // by number; 0 is not used
	kinds   []DocKind  // by number; apart from docs, because a search reads it for each match
	lengths []uint8    // of the titles, by number
	years   []uint16   // of songs, albums and films, by number; 0 if unknown
	ids     textTable  // by number
	counts  [docKinds]int
	genreNo map[string]uint32 // the numbers of the distinct values of the genre tag; that of "" is 0
	uses    map[genreUse]int32
	totals  []GenreCount // by genre number

	mainOf map[uint32]state.MediaID // conversion of a song -> its main version
}

// A document is something that a search can find. Its ID is that of an item, or else a key.
type document struct {
	parent uint32 // the album of a song or the series of an episode; 0 if it has none
	genre  uint32
	check  uint32 // hash of its text; for a parent, the number of its children
	extent        // of a song
}

// An ownedDoc identifies a document among those of all libraries.
type ownedDoc struct {
	owner state.UserID
	doc   uint32
}

// A genreUse counts the songs of an album that have a genre.
type genreUse struct {
	genre, parent uint32
}

func (x *index) library(owner state.UserID) *library {
	l := x.words[owner]
	if l == nil {
		l = &library{
			docs: make([]document, 1), kinds: make([]DocKind, 1), lengths: make([]uint8, 1), wordIndex: wordIndex{labels: map[string]*postings{}},
			years: make([]uint16, 1), totals: make([]GenreCount, 1), genreNo: map[string]uint32{"": 0}, uses: map[genreUse]int32{},
			mainOf: map[uint32]state.MediaID{},
		}
		l.ids.append("")
		x.words[owner] = l
	}
	return l
}

// needsCompaction reports whether most of the search index is taken by removed documents.
func (x *index) needsCompaction() bool {
	const few = 10_000
	all, live := 0, 0
	for _, l := range x.words {
		all += len(l.docs)
		for _, n := range l.counts {
			live += n
		}
	}
	return all > 2*live+few
}

func (l *library) id(doc uint32) string { return string(l.ids.text(doc)) }

// lookUp returns the document with an ID, or 0.
func (l *library) lookUp(id string) uint32 {
	if doc, ok := l.ids.find(id); ok && l.kinds[doc] != removed {
		return doc
	}
	return 0
}

// A content is what a document says.
type content struct {
	kind        DocKind
	title, text string // folded
	genres      string
	otherGenres string    // of the other versions of a video; they are not counted
	artists     [2]string // of a song and of its album
	parent      uint32
	year        uint16
	extent
}

const (
	bookLabel = "book"
	longTitle = 63 // bytes; longer titles count as equally long
)

func genreLabel(name string) string { return "genre " + state.Folded(name) }

func artistLabel(name string) string { return "artist " + state.Folded(name) }

// create adds a document that does not exist.
func (l *library) create(id string, c content, check uint32) uint32 {
	doc := uint32(len(l.docs))
	genre, ok := l.genreNo[c.genres]
	if !ok {
		genre, l.totals = uint32(len(l.totals)), append(l.totals, GenreCount{Text: strings.Clone(c.genres)})
		l.genreNo[l.totals[genre].Text] = genre
	}
	l.ids.append(id)
	l.docs, l.kinds = append(l.docs, document{c.parent, genre, check, c.extent}), append(l.kinds, c.kind)
	l.lengths, l.years = append(l.lengths, uint8(min(len(c.title), longTitle))), append(l.years, c.year)
	var labels []string
	for _, name := range state.SplitNames(c.genres + ";" + c.otherGenres) {
		labels = append(labels, genreLabel(name))
	}
	for _, name := range slices.Concat(state.SplitNames(c.artists[0]), state.SplitNames(c.artists[1])) {
		labels = append(labels, artistLabel(name))
	}
	if c.kind == ChapterDoc || c.kind == ChapterVersionDoc {
		labels = append(labels, bookLabel)
	}
	l.add(doc, c.title, c.text, labels...)
	l.count(doc, 1)
	return doc
}

func (l *library) count(doc uint32, n int) {
	d, kind := l.docs[doc], l.kinds[doc]
	l.counts[kind] += n
	if d.genre == 0 || kind == SongVersionDoc || kind == ChapterVersionDoc {
		return
	}
	total, use := &l.totals[d.genre], genreUse{d.genre, d.parent}
	if kind >= SeriesDoc {
		total.Videos += n
		return
	}
	if total.Songs += n; l.uses[use] == 0 {
		total.Albums++
	}
	if l.uses[use] += int32(n); l.uses[use] == 0 {
		total.Albums--
		delete(l.uses, use)
	}
}

// put adds or replaces the document of an item. It takes over a hold on the parent.
func (l *library) put(id state.MediaID, c content) {
	check := uint32(maphash.Comparable(seed, c))
	if doc := l.lookUp(string(id)); doc != 0 && l.docs[doc].check == check {
		l.release(c.parent)
		return
	}
	l.drop(id)
	l.create(string(id), c, check)
}

// drop removes the document of an item, if there is one.
func (l *library) drop(id state.MediaID) {
	if doc := l.lookUp(string(id)); doc != 0 {
		l.remove(doc)
	}
}

func (l *library) remove(doc uint32) {
	kind, id := l.kinds[doc], l.id(doc)
	l.count(doc, -1)
	l.kinds[doc] = removed
	delete(l.mainOf, doc)

	l.release(l.docs[doc].parent)
	if kind == AlbumDoc || kind == noAlbumDoc {
		artists, _, _ := strings.Cut(id[1:], "\x00")
		for _, name := range state.SplitNames(artists) {
			l.release(l.lookUp(artistPrefix + name))
		}
	}
}

// Prefixes of the IDs of documents that are not items.
const (
	albumPrefix  = "\x01"
	artistPrefix = "\x02"
	seriesPrefix = "\x03"
)

// hold returns the document of an album, an artist or a series, which exists until each hold is released.
func (l *library) hold(id string, c content) (doc uint32, isNew bool) {
	if doc = l.lookUp(id); doc != 0 {
		l.docs[doc].check++
		return doc, false
	}
	return l.create(id, c, 1), true
}

func (l *library) release(doc uint32) {
	if doc == 0 {
		return
	}
	if l.docs[doc].check--; l.docs[doc].check == 0 {
		l.remove(doc)
	}
}

// holdAlbum also holds the album's artists.
func (l *library) holdAlbum(k state.AlbumKey) uint32 {
	c := content{kind: noAlbumDoc}
	if k.Album != "" {
		c = content{kind: AlbumDoc, title: k.Title(), text: k.Artist}
	}
	doc, isNew := l.hold(albumPrefix+k.Artist+"\x00"+k.Album, c)
	if isNew {
		for _, name := range state.SplitNames(k.Artist) {
			l.hold(artistPrefix+name, content{kind: ArtistDoc, title: name})
		}
	}
	return doc
}

// updateSongs indexes the given items again, as far as they are songs.
func (x *index) updateSongs(v *state.View, items []*state.Media, gone []state.Departure) {
	changed := map[ownedDoc]bool{} // albums
	markAlbumOf := func(owner state.UserID, song state.MediaID) {
		l := x.library(owner)
		changed[ownedDoc{owner, l.docs[l.lookUp(string(song))].parent}] = true
	}
	for _, d := range gone {
		if d.Kind == "audio" {
			markAlbumOf(d.Owner, d.File)
			x.library(d.Owner).dropSong(d.File)
		}
	}
	isBook := BookFinder(v)
	for _, m := range items {
		if m.Content.Kind != "audio" {
			continue
		}
		l := x.library(m.Owner)
		markAlbumOf(m.Owner, m.ID)
		if m.HasCueTracks() {
			l.drop(m.ID)
			continue
		}
		song := m.Song()
		c := content{kind: SongDoc, title: state.Folded(cmp.Or(song.Title, stemOf(m.Name))), text: m.SearchText(), genres: song.Genre, year: uint16(song.Year)}
		c.artists, c.extent = [2]string{song.Artist, song.AlbumArtist}, extentOf(m.Size(), m.Content.Duration)
		if isBook(m) {
			c.kind = ChapterDoc
		}
		main := v.MainVersion(m)
		if main == m {
			c.parent = l.holdAlbum(m.StoredAlbumKey())
		} else {
			c.kind += SongVersionDoc - SongDoc
		}
		if l.put(m.ID, c); main != m {
			l.mainOf[l.lookUp(string(m.ID))] = main.ID
		}
		changed[ownedDoc{m.Owner, c.parent}] = true
	}
	for a := range changed {
		if l := x.library(a.owner); l.kinds[a.doc] == AlbumDoc {
			l.years[a.doc] = l.yearOf(v, l.album(a.owner, a.doc))
		}
	}
}

// yearOf returns [state.Album.Year] for an album whose songs are indexed.
func (l *library) yearOf(v *state.View, k state.AlbumKey) uint16 {
	for m := range state.AlbumGrouping(v).Items(k.String()) {
		if year := l.years[l.lookUp(string(m.ID))]; year != 0 {
			return year
		}
	}
	return 0
}

// dropSong is like drop, but leaves a video that has taken over the ID.
func (l *library) dropSong(id state.MediaID) {
	if doc := l.lookUp(string(id)); doc != 0 && l.kinds[doc] < AlbumDoc {
		l.remove(doc)
	}
}

// indexFamilies indexes the entries of families that have replaced those in old.
func (x *index) indexFamilies(v *state.View, old *Catalog, families []*family) {
	for _, f := range families {
		for _, e := range f.entries {
			x.indexEntry(v, old, e)
		}
	}
	for _, f := range families {
		was, ok := old.families.Get(f.key)
		if !ok {
			continue
		}
		for _, e := range was.entries {
			if now := x.current.EntryOf(e.main.ID); now == nil || now.main.ID != e.main.ID || now.Owner != e.Owner {
				x.library(e.Owner).drop(e.main.ID)
			}
		}
	}
}

// indexEntry indexes an entry under the ID of its main version.
func (x *index) indexEntry(v *state.View, old *Catalog, e *Entry) {
	if was := old.EntryOf(e.main.ID); was != nil && was.Year == e.Year && slices.Equal(was.Videos, e.Videos) && seriesPeople(was) == seriesPeople(e) {
		return
	}
	l, main := x.library(e.Owner), e.main
	c := content{kind: VideoDoc, title: state.Folded(main.Title.Title), genres: main.Genres}
	for _, video := range e.Videos {
		if m := v.Item(video.ID); m != nil {
			c.text += m.SearchText() + "\n" + searchable(video.details.Value().People)
		}
		if video.Genres != main.Genres {
			c.otherGenres += video.Genres + ";"
		}
	}
	switch e.Kind {
	case naming.Film:
		c.kind, c.year = FilmDoc, uint16(e.Year)
	case naming.Episode:
		people := searchable(seriesPeople(e)) // they are part of the ID, because documents do not change
		id := fmt.Sprint(seriesPrefix, e.Series.Key, " ", maphash.String(seed, people))
		c.parent, _ = l.hold(id, content{kind: SeriesDoc, title: c.title, text: people})
		c.kind, c.title, c.text = EpisodeDoc, state.Folded(main.Name), c.text+c.title
	case naming.Extra: // it has the title of its film
		c.title, c.text = "", c.text+c.title
	}
	l.put(main.ID, c)
}

// seriesPeople returns the cast and crew of an episode's series, or "" for other entries.
func seriesPeople(e *Entry) string {
	if e.Series == nil {
		return ""
	}
	return e.Series.Details().People
}

// searchable returns a list of people as a line of a document's text.
func searchable(people string) string {
	return state.Folded(strings.ReplaceAll(people, ";", " ")) + "\n"
}
