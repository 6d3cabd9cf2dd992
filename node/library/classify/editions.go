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
// the same track. It returns an edition name for each song; that of the oldest album is empty. The
// songs must have the tags from [Folder.Tags]. Their order and their present editions do not matter.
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
	var albums []*edition
	names := map[state.MediaID]string{}
	for _, now := range all {
		at := slices.IndexFunc(albums, now.completes)
		if at < 0 {
			if len(albums) > 0 {
				now.name = now.place
				if now.year > 0 && !slices.ContainsFunc(albums, func(other *edition) bool { return other.year == now.year }) {
					now.name = strconv.Itoa(now.year)
				}
			}
			at, albums = len(albums), append(albums, now)
		}
		maps.Copy(albums[at].tracks, now.tracks)
		for _, m := range now.songs {
			names[m.ID] = albums[at].name
		}
	}
	return names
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
	e := &edition{songs: songs, place: place, oneYear: true, oldest: songs[0].Created, tracks: map[[2]int]blobs.Ref{}}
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
