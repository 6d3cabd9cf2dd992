package ffmpeg_test

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// element is one of Matroska.
func element(id string, parts ...[]byte) []byte {
	body := slices.Concat(parts...)
	return append(binary.BigEndian.AppendUint64([]byte(id), uint64(len(body))|1<<56), body...)
}

// matroskaTag is one that tells of a level; names and values follow each other.
func matroskaTag(target []byte, texts ...string) []byte {
	parts := [][]byte{element("\x63\xc0", target)}
	for i := 0; i < len(texts); i += 2 {
		parts = append(parts, element("\x67\xc8", element("\x45\xa3", []byte(texts[i])), element("\x44\x87", []byte(texts[i+1]))))
	}
	return element("\x73\x73", parts...)
}

// matroskaWith puts tags where a file has room for its index.
func matroskaWith(t *testing.T, file string, tags ...[]byte) []byte {
	t.Helper()
	data := slices.Clone(mediatest.Read(t, file))
	all := element("\x12\x54\xc3\x67", tags...)
	for at := 0; ; at++ {
		next := bytes.Index(data[at:], []byte("\xec\x01\x00\x00\x00\x00\x00"))
		if next < 0 {
			t.Fatalf("there is no room for tags: got %v, want at least 0", next)
		}
		at += next
		if room := int(binary.BigEndian.Uint64(data[at+1:]) &^ (1 << 56)); room > len(all) && at+room < len(data) {
			copy(data[at:], append(all, element("\xec", make([]byte, room-len(all)))...))
			return data
		}
	}
}

// Matroska tells by a number whether a tag is of a song or of its album, which FFmpeg leaves out.
func TestTagsOfAlbumsAndSeriesInMatroska(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	room := []string{"-map_metadata", "-1", "-fflags", "+bitexact", "-reserve_index_space", "3000"}
	sound := ffmpegtest.Make(t, "a.mka", ffmpegtest.With(ffmpegtest.ToneArgs, room...)...)
	film := ffmpegtest.Make(t, "a.mkv", ffmpegtest.With([]string{"-f", "lavfi", "-i", "testsrc2=size=64x48:rate=5:duration=1", "-c:v", "mpeg4"}, room...)...)
	level := func(n byte, more ...[]byte) []byte {
		return append(element("\x68\xca", []byte{n}), slices.Concat(more...)...)
	}
	album := []string{"TITLE", "Album", "ARTIST", "All", "DATE_RELEASED", "2001", "TOTAL_PARTS", "9", "PART_NUMBER", "1"}
	song := []string{"TITLE", "Song", "ARTIST", "Ana", "ARTIST", "Bob", "PART_NUMBER", "3"}
	whole := map[string]string{"title": "Song", "album": "Album", "artist": "Ana;Bob", "album_artist": "All", "date": "2001", "track": "3"}
	for name, row := range map[string]struct {
		file string
		tags [][]byte
		want map[string]string
	}{
		"album and song": {sound, [][]byte{matroskaTag(level(50), album...), matroskaTag(level(30), song...)}, whole},
		"song and album": {sound, [][]byte{matroskaTag(level(30), song...), matroskaTag(level(50), album...)}, whole},
		"levels by name": {sound, [][]byte{matroskaTag(level(50, element("\x63\xca", []byte("ALBUM"))), album...),
			matroskaTag(level(30, element("\x63\xca", []byte("TRACK"))), song...)}, whole},
		"a song's track": {sound, [][]byte{matroskaTag(nil, album...), matroskaTag(element("\x63\xc5", []byte{1}), song...)}, whole},
		"FFmpeg's own": {sound, [][]byte{matroskaTag(nil, "TITLE", "Song", "ARTIST", "Ana", "ALBUM", "Album")},
			map[string]string{"title": "Song", "album": "Album", "artist": "Ana", "album_artist": ""}},
		"a film": {film, [][]byte{matroskaTag(level(50), "TITLE", "Film", "DATE_RELEASED", "2001")},
			map[string]string{"title": "Film", "date": "2001", "show": ""}},
		"a film of several": {film, [][]byte{matroskaTag(level(50), "TITLE", "Film", "PART_NUMBER", "2"), matroskaTag(level(70), "TITLE", "Trilogy")},
			map[string]string{"title": "Film", "show": "", "episode_sort": ""}},
		"episode, series": {film, [][]byte{matroskaTag(level(50), "TITLE", "Pilot", "PART_NUMBER", "5"), matroskaTag(level(60), "PART_NUMBER", "2"),
			matroskaTag(level(70), "TITLE", "Series")}, map[string]string{"title": "Pilot", "show": "Series", "season_number": "2", "episode_sort": "5"}},
	} {
		checkTags(t, r, name, matroskaWith(t, row.file, row.tags...), row.want)
	}
}
