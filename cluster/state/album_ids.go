package state

import (
	"iter"
	"strconv"
	"strings"
)

// attemptMark separates a number from the title in the ID of an album whose first choice was taken.
const attemptMark = "\x02"

// AlbumGrouping returns how songs form albums. The keys are those of [AlbumKey.String], and so is the ID of
// a new album.
func AlbumGrouping(v *View) Grouping {
	return Grouping{
		View: v, Kind: AlbumWork,
		KeyOf: func(m *Media) string {
			if m.Content.Kind != "audio" || m.HasCueTracks() {
				return ""
			}
			if k := m.StoredAlbumKey(); k.Album != "" && v.MainVersion(m) == m {
				return k.String()
			}
			return ""
		},
		Items: func(text string) iter.Seq[*Media] {
			k, _ := ParseAlbumKey(text)
			return v.songs(k)
		},
		NewID: func(text string, attempt int) string {
			if attempt == 0 {
				return text
			}
			k, _ := ParseAlbumKey(text)
			k.Album += attemptMark + strconv.Itoa(attempt)
			return k.String()
		},
		KeyIn: func(id string) string {
			k, ok := ParseAlbumKey(id)
			if !ok {
				return ""
			}
			k.Album, _, _ = strings.Cut(k.Album, attemptMark)
			return k.String()
		},
	}
}

// AlbumID returns the permanent ID of an album, or the ID of an artist.
func (v *View) AlbumID(k AlbumKey) string {
	if k.Album == "" {
		return k.String()
	}
	return AlbumGrouping(v).ID(k.String())
}

// AlbumIDOf is like AlbumID for the album of a song. A conversion is on the album of its original.
func (v *View) AlbumIDOf(song *Media) string {
	song = v.MainVersion(song)
	k := song.StoredAlbumKey()
	if k.Album == "" || song.HasCueTracks() {
		return v.AlbumID(k)
	}
	return AlbumGrouping(v).IDOf(song, k.String())
}

// AlbumWithID returns the current key of the album or artist with the given ID. It may have no songs. ok is
// false if the ID leads nowhere.
func (v *View) AlbumWithID(id string) (k AlbumKey, ok bool) {
	if k, ok = ParseAlbumKey(id); !ok || k.Album == "" {
		return k, ok
	}
	return ParseAlbumKey(AlbumGrouping(v).Key(id))
}
