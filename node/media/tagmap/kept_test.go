package tagmap

import (
	"maps"
	"testing"

	"malla/node/media"
)

// Programs call the same tag by many names, in the same file too.
func TestTagsAreFoundUnderAllTheirNames(t *testing.T) {
	for _, row := range []struct {
		what       string
		from, want map[string]string
	}{
		{"Picard in FLAC", map[string]string{"MUSICBRAINZ_ALBUMID": "id", "ORIGINALDATE": "1969-09-26", "ORIGINALYEAR": "1969", "DATE": "2009"},
			map[string]string{"musicbrainz_albumid": "id", "original_date": "1969-09-26", "date": "2009"}},
		{"Picard in MP3 and M4A", map[string]string{"MusicBrainz Album Id": "id", "originalyear": "1969", "TDOR": "1969-09-26"},
			map[string]string{"musicbrainz_albumid": "id", "original_date": "1969-09-26"}},
		{"Picard in WMA", map[string]string{"MusicBrainz/Album Id": "id", "WM/OriginalReleaseYear": "1969"},
			map[string]string{"musicbrainz_albumid": "id", "original_date": "1969"}},
		{"ID3v2.3", map[string]string{"TORY": "1969"}, map[string]string{"original_date": "1969"}},
		{"ID3v2.2", map[string]string{"TPA": "1/2", "TCM": "Ana", "TOR": "1969", "artist": "Bob"},
			map[string]string{"disc": "1/2", "composer": "Ana", "original_date": "1969", "artist": "Bob"}},
		{"foobar2000", map[string]string{"ALBUM ARTIST": "Various Artists", "ARTIST": "Bob", "Disk": "2"},
			map[string]string{"album_artist": "Various Artists", "artist": "Bob", "disc": "2"}},
		{"two spellings", map[string]string{"albumartist": "One", "ALBUM ARTIST": "Two", "BAND": "Three",
			"ARTISTS": "Ana;Bob", "ARTIST": "Ana & Bob", "Performer": "Cora (piano)"},
			map[string]string{"album_artist": "One", "artist": "Ana & Bob"}},
		{"an empty spelling", map[string]string{"artist": " ", "AUTHOR": "Ana", "Release Date": "2001", "date": ""},
			map[string]string{"artist": "Ana", "date": "2001"}},
		{"dates", map[string]string{"DATE_RECORDED": "1999", "date": "2001"}, map[string]string{"date": "2001"}},
		{"a soloist", map[string]string{"COMPOSER": "Beethoven", "PERFORMER": "Ana", "CONDUCTOR": "Carla", "ENSEMBLE": "Orchestra"},
			map[string]string{"composer": "Beethoven", "artist": "Ana", "album_artist": "Orchestra"}},
		{"an orchestra", map[string]string{"COMPOSER": "Beethoven", "CONDUCTOR": "Carla", "ORCHESTRA": "Orchestra"},
			map[string]string{"composer": "Beethoven", "artist": "Orchestra"}},
		{"a conductor", map[string]string{"COMPOSER": "Beethoven", "CONDUCTOR": "Carla"}, map[string]string{"composer": "Beethoven", "artist": "Carla"}},
		{"a composer alone", map[string]string{"COMPOSER": "Beethoven"}, map[string]string{"composer": "Beethoven", "artist": "Beethoven"}},
	} {
		from := map[string]media.Text{}
		for name, value := range row.from {
			from[name] = media.Text(value)
		}
		got := map[string]string{}
		CopyKept(got, from)
		if !maps.Equal(got, row.want) {
			t.Errorf("%s: got %q, want %q", row.what, got, row.want)
		}
	}
}
