package classify

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
)

const releaseTag = "musicbrainz_albumid"

// An edition is a set of songs in one folder that belong to one of several albums with the same title and artist.
type edition struct {
	songs      []*state.Media
	place      string // its folder, prefixed with what distinguishes it from other editions there
	release    string
	label      string // what its folder says and its title does not: deluxe
	year       int
	oneYear    bool                 // all songs that have a year have the same
	laterDisc  bool                 // it has no first disc
	oldest     uint64               // when its first song was added
	tracks     map[[2]int]blobs.Ref // SHA-256 of the files, by disc and track number
	duplicates bool                 // different files have the same track number
}

// An album is one or more editions that complete each other.
type album struct {
	name  string
	parts []*edition
}

// Editions distinguishes albums with the same title and artist, given their songs by folder. Albums
// differ if they have different MusicBrainz release IDs, different years, folders that name different
// editions, or different files for the same track. It returns an edition name for each song; that of
// the oldest album is empty. The songs must have the tags from [Folder.Tags]. Their order and their
// present editions do not matter.
func Editions(songs map[string][]*state.Media) map[state.MediaID]string {
	var all []*edition
	for folder, some := range songs {
		if len(some) > 0 {
			all = append(all, editionsIn(folder, inTrackOrder(some))...)
		}
	}
	slices.SortFunc(all, func(a, b *edition) int {
		return cmp.Or(cmp.Compare(a.oldest, b.oldest), cmp.Compare(a.place, b.place), cmp.Compare(a.songs[0].ID, b.songs[0].ID))
	})
	var albums []album
	names := map[state.MediaID]string{}
	for _, now := range all {
		at := slices.IndexFunc(albums, func(a album) bool { return !slices.ContainsFunc(a.parts, now.contradicts) })
		if at < 0 {
			at, albums = len(albums), append(albums, album{name: now.nameAmong(albums)})
		}
		albums[at].parts = append(albums[at].parts, now)
		for _, m := range now.songs {
			names[m.ID] = albums[at].name
		}
	}
	return names
}

// nameAmong returns a name that none of the older albums has: e's year if possible, otherwise its place.
func (e *edition) nameAmong(older []album) string {
	if len(older) == 0 {
		return ""
	}
	name := e.place
	if e.year > 0 && !slices.ContainsFunc(older, func(a album) bool { return a.parts[0].year == e.year }) {
		name = strconv.Itoa(e.year)
	}
	for slices.ContainsFunc(older, func(a album) bool { return same(a.name, name) }) {
		name = "+" + name
	}
	return name
}

// inTrackOrder returns the songs sorted by disc, track and name.
func inTrackOrder(songs []*state.Media) []*state.Media {
	tags := make(map[*state.Media]state.Song, len(songs))
	for _, m := range songs {
		tags[m] = m.Song()
	}
	return slices.SortedFunc(slices.Values(songs), func(a, b *state.Media) int {
		x, y := tags[a], tags[b]
		return cmp.Or(cmp.Compare(x.Disc, y.Disc), cmp.Compare(x.Track, y.Track), cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
}

func releaseOf(m *state.Media) string { return m.Content.Tags.Map()[releaseTag] }

func yearOf(m *state.Media) string { return strconv.Itoa(m.Song().Year) }

// maxInOneFolder is the number of editions that a folder may have. More groups suggest the years of a compilation's songs.
const maxInOneFolder = 3

// editionsIn returns the editions in one folder. There is only one, unless track numbers repeat and
// the release ID, the format or the year separates them, or it has several self-titled albums.
func editionsIn(folder string, songs []*state.Media) []*edition {
	split := func(mark func(*state.Media) string) (all []*edition) {
		marked := map[string][]*state.Media{}
		for _, m := range songs {
			marked[mark(m)] = append(marked[mark(m)], m)
		}
		for name, some := range marked {
			e := editionOf(folder, some)
			e.place = name + " " + folder
			all = append(all, e)
		}
		return all
	}
	whole := editionOf(folder, songs)
	if !whole.duplicates {
		if whole.hasSelfTitledAlbums() {
			return split(yearOf)
		}
		return []*edition{whole}
	}
	for i, mark := range []func(*state.Media) string{releaseOf, func(m *state.Media) string { return m.Content.Container }, yearOf} {
		all := split(mark)
		converted := i == 1 && slices.ContainsFunc(all, func(e *edition) bool { return len(e.songs) == 1 }) // a single song is not an album
		if len(all) <= maxInOneFolder && !converted && !slices.ContainsFunc(all, func(e *edition) bool { return e.duplicates }) {
			return all
		}
	}
	return []*edition{whole}
}

// hasSelfTitledAlbums reports whether e's songs are from several albums that are named like their artist. Their years
// are far apart, and they are not numbered as one album.
func (e *edition) hasSelfTitledAlbums() bool {
	const apart = 5 // years
	if first := e.songs[0].Song(); e.oneYear || !same(first.Album, first.By()) {
		return false
	}
	var all []song
	var years []int
	for _, m := range e.songs {
		s := m.Song()
		all, years = append(all, song{Song: s}), append(years, s.Year)
	}
	slices.Sort(years)
	years = slices.Compact(years)
	for i := 1; i < len(years); i++ {
		if years[i]-years[i-1] < apart {
			return false
		}
	}
	return years[0] > 0 && len(years) <= maxInOneFolder && !hasDistinctTracks(all)
}

// editionOf describes songs that are in track order.
func editionOf(folder string, songs []*state.Media) *edition {
	first := songs[0].Song()
	e := &edition{
		songs: songs, place: folder, label: labelOf(folder, first.Album), oneYear: true, laterDisc: first.Disc > 1,
		oldest: songs[0].Created, tracks: map[[2]int]blobs.Ref{},
	}
	for _, m := range songs {
		s := m.Song()
		e.release, e.year, e.oldest = cmp.Or(e.release, releaseOf(m)), cmp.Or(e.year, s.Year), min(e.oldest, m.Created)
		e.oneYear = e.oneYear && (s.Year == e.year || s.Year == 0)
		if at := [2]int{s.Disc, s.Track}; s.Track > 0 {
			there, known := e.tracks[at]
			e.tracks[at], e.duplicates = m.Content.Blob.SHA256, e.duplicates || known && there != m.Content.Blob.SHA256
		}
	}
	if e.year == 0 {
		e.year = parseAlbumName(path.Base(folder), "").year
	}
	e.oneYear = e.oneYear && e.year > 0
	return e
}

var editionWords = regexp.MustCompile(`\b(deluxe|expanded|anniversary|remaster)(?:ed)?\b|([\pL']+) edition\b`)

// labelOf returns the word with which a folder or its parent names an edition, unless the album's title has it too.
func labelOf(folder, title string) string {
	for _, name := range []string{path.Base(folder), path.Base(path.Dir(folder))} {
		for _, m := range editionWords.FindAllStringSubmatch(strings.ReplaceAll(state.Folded(name), "_", " "), -1) {
			if word := m[1] + m[2]; word != "standard" && !strings.Contains(state.Folded(title), word) {
				return word
			}
		}
	}
	return ""
}

// contradicts reports whether e and other cannot be parts of the same album.
func (e *edition) contradicts(other *edition) bool {
	switch {
	case e.release != "" && other.release != "":
		if e.release != other.release {
			return true
		}
	case e.laterDisc || other.laterDisc: // the discs of a box set are from different years, and a bonus disc has a label
	case e.label != other.label, e.oneYear && other.oneYear && e.year != other.year:
		return true
	}
	for track, file := range e.tracks {
		if there, ok := other.tracks[track]; ok && there != file {
			return true
		}
	}
	return false
}
