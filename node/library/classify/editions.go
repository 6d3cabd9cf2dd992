package classify

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"malla/blobs"
	"malla/cluster/state"
)

const releaseTag = "musicbrainz_albumid"

// An edition is one of several albums with the same title and artist.
type edition struct {
	songs      []*state.Media
	place      string // its folder, prefixed with what distinguishes it from other editions there
	release    string
	year       int
	oneYear    bool                 // all songs have the same year
	oldest     uint64               // when its first song was added
	tracks     map[[2]int]blobs.Ref // SHA-256 of the files, by disc and track number
	duplicates bool                 // different files have the same track number
	name       string
}

// Editions distinguishes albums with the same title and artist, given their songs by folder. Albums
// differ if they have different MusicBrainz release IDs, different years, or different files for
// the same track. It returns an edition name for each song; see [nameEditions].
func Editions(songs map[string][]*state.Media) map[state.MediaID]string {
	var all []*edition
	for folder, some := range songs {
		all = append(all, editionsIn(folder, some)...)
	}
	slices.SortFunc(all, func(a, b *edition) int { return cmp.Or(cmp.Compare(a.oldest, b.oldest), cmp.Compare(a.place, b.place)) })
	var albums []*edition
	for _, now := range all {
		at := slices.IndexFunc(albums, now.completes)
		if at < 0 {
			albums = append(albums, now)
			continue
		}
		maps.Copy(albums[at].tracks, now.tracks)
		albums[at].songs = append(albums[at].songs, now.songs...)
	}
	nameEditions(albums)
	names := map[state.MediaID]string{}
	for _, album := range albums {
		for _, m := range album.songs {
			names[m.ID] = album.name
		}
	}
	return names
}

// nameEditions names albums that are sorted by age. An album keeps the name that it has, because the name
// is part of the key that links, shares and ratings refer to. Otherwise the oldest one has no name,
// and the others are named after their year or their place.
func nameEditions(albums []*edition) {
	taken := map[string]bool{}
	for _, e := range albums {
		// A song that has just arrived has no name yet, or that of its previous album.
		settled := slices.MinFunc(e.songs, func(a, b *state.Media) int { return cmp.Or(cmp.Compare(a.Modified, b.Modified), cmp.Compare(a.ID, b.ID)) })
		if name := settled.Guessed.Map()[state.EditionTag]; name != "" && !taken[state.Folded(name)] {
			e.name, taken[state.Folded(name)] = name, true
		}
	}
	for i, e := range albums {
		if i == 0 || e.name != "" {
			continue
		}
		name := e.place
		if e.year > 0 && !slices.ContainsFunc(albums[:i], func(older *edition) bool { return older.year == e.year }) {
			name = strconv.Itoa(e.year)
		}
		e.name = name
		for n := 2; taken[state.Folded(e.name)]; n++ {
			e.name = strconv.Itoa(n) + " " + name
		}
		taken[state.Folded(e.name)] = true
	}
}

func releaseOf(m *state.Media) string { return m.Content.Tags.Map()[releaseTag] }

// editionsIn returns the editions in one folder. There is only one, unless track numbers repeat and
// the release ID, the format or the year separates them.
func editionsIn(folder string, songs []*state.Media) []*edition {
	whole := editionOf(folder, songs)
	if !whole.duplicates {
		return []*edition{whole}
	}
	for i, mark := range []func(*state.Media) string{
		releaseOf,
		func(m *state.Media) string { return m.Content.Container },
		func(m *state.Media) string { return strconv.Itoa(m.Song().Year) },
	} {
		marked := map[string][]*state.Media{}
		for _, m := range songs {
			marked[mark(m)] = append(marked[mark(m)], m)
		}
		var all []*edition
		for name, some := range marked {
			all = append(all, editionOf(name+" "+folder, some))
		}
		const most = 3                                                                                      // more groups than this suggest the years of a compilation's songs
		converted := i == 1 && slices.ContainsFunc(all, func(e *edition) bool { return len(e.songs) == 1 }) // a single song is not an album
		if len(all) <= most && !converted && !slices.ContainsFunc(all, func(e *edition) bool { return e.duplicates }) {
			return all
		}
	}
	return []*edition{whole}
}

func editionOf(place string, songs []*state.Media) *edition {
	e := &edition{songs: slices.Clip(songs), place: place, oneYear: true, oldest: songs[0].Created, tracks: map[[2]int]blobs.Ref{}}
	for _, m := range songs {
		s := m.Song()
		e.release, e.year, e.oldest = cmp.Or(e.release, releaseOf(m)), cmp.Or(e.year, s.Year), min(e.oldest, m.Created)
		e.oneYear = e.oneYear && s.Year == e.year && s.Year > 0 && s.Disc < 2 // the discs of a box set are from different years
		if at := [2]int{s.Disc, s.Track}; s.Track > 0 {
			there, known := e.tracks[at]
			e.tracks[at], e.duplicates = m.Content.Blob.SHA256, e.duplicates || known && there != m.Content.Blob.SHA256
		}
	}
	return e
}

// completes reports whether e and other may be parts of the same album.
func (e *edition) completes(other *edition) bool {
	if e.release != "" && other.release != "" && e.release != other.release {
		return false
	}
	if (e.release == "" || other.release == "") && e.oneYear && other.oneYear && e.year != other.year {
		return false
	}
	for track, file := range e.tracks {
		if there, ok := other.tracks[track]; ok && there != file {
			return false
		}
	}
	return true
}
