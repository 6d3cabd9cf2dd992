package ffmpeg

import (
	"bytes"
	"encoding/binary"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// checkTags wants tags of a file, whether its headers are read here or by FFmpeg.
func checkTags(t *testing.T, r *Runner, name string, data []byte, want map[string]string) {
	t.Helper()
	path := writeFile(t, "x", data)
	checkSkim(t, r, path)
	info, err := r.Probe(t.Context(), path)
	if err != nil {
		t.Errorf("%s: %v%s", name, err, details(err))
		return
	}
	for tag, value := range want {
		if info.Tags[tag] != value {
			t.Errorf("%s: %s is %q, want %q", name, tag, info.Tags[tag], value)
		}
	}
}

// m4aWith is an M4A with tags that have names of their own.
func m4aWith(t *testing.T, words map[string]string) []byte {
	t.Helper()
	path := makeMedia(t, "a.m4a", toneArgs...)
	var tags media.Tags
	tags.Set("title", "Song")
	for name, value := range words {
		tags.Set(name, value)
	}
	return withTags(t, readFile(t, path), media.MOV, tags)
}

func withTags(t *testing.T, data []byte, c media.Container, tags media.Tags) []byte {
	t.Helper()
	patches, err := media.WriteTags(bytes.NewReader(data), int64(len(data)), c, tags, media.Gapless{})
	if len(patches) == 0 {
		t.Fatalf("no tags: %v: got length %d, want more than 0", err, len(patches))
	}
	for _, p := range patches {
		data = slices.Concat(data[:p.From], p.Data, data[p.To:])
	}
	return data
}

// allTags returns the tags of a file by their canonical names.
func allTags(data []byte, info media.Info) map[string]string {
	tags, _ := media.ReadTags(bytes.NewReader(data), int64(len(data)), info)
	all := map[string]string{}
	for _, name := range media.TagNames(bytes.NewReader(data), int64(len(data)), info) {
		all[name] = tags.Get(name)
	}
	return all
}

func TestReleasesAreKnownAsMusicBrainzDoes(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	song := readFile(t, makeMedia(t, "a.mp3", with(toneArgs, "-id3v2_version", "0")...))
	tagged := func(file string, tags ...string) []byte {
		args := toneArgs
		for _, tag := range tags {
			args = with(args, "-metadata", tag)
		}
		return readFile(t, makeMedia(t, file, args...))
	}
	id := id3Frame(3, "TXXX", 0, []byte("\x00MusicBrainz Album Id\x00an-id"))
	for name, data := range map[string][]byte{
		"FLAC":    tagged("a.flac", "MUSICBRAINZ_ALBUMID=an-id", "ORIGINALDATE=1969", "ORIGINALYEAR=1968"),
		"Opus":    tagged("a.opus", "MUSICBRAINZ_ALBUMID=an-id", "ORIGINALDATE=1969"),
		"WMA":     tagged("a.wma", "MusicBrainz/Album Id=an-id", "WM/OriginalReleaseYear=1969"),
		"M4A":     m4aWith(t, map[string]string{"MusicBrainz Album Id": "an-id", "originaldate": "1969"}),
		"ID3v2.3": append(id3Tagged(3, 0, id, id3Frame(3, "TORY", 0, []byte("\x001969"))), song...),
		"ID3v2.4": append(id3Tagged(4, 0, id, id3Frame(4, "TDOR", 0, []byte("\x001969"))), song...),
	} {
		checkTags(t, r, name, data, map[string]string{"musicbrainz_albumid": "an-id", "original_date": "1969"})
	}
}

// apeFields is an APEv2 tag with texts. Some programs leave out its header.
func apeFields(headed bool, texts ...string) []byte {
	var items []byte
	for i := 0; i < len(texts); i += 2 {
		items = binary.LittleEndian.AppendUint32(items, uint32(len(texts[i+1])))
		items = append(items, "\x00\x00\x00\x00"+texts[i]+"\x00"+texts[i+1]...)
	}
	mark := func(flags uint32) []byte {
		b := binary.LittleEndian.AppendUint32([]byte("APETAGEX"), 2000)
		for _, n := range []uint32{uint32(len(items) + 32), uint32(len(texts) / 2), flags, 0, 0} {
			b = binary.LittleEndian.AppendUint32(b, n)
		}
		return b
	}
	if !headed {
		return append(items, mark(0)...)
	}
	return slices.Concat(mark(0xa0000000), items, mark(0x80000000))
}

// id3v1 is a tag with fields of fixed length.
func id3v1(title, artist, album, year string, track, genre byte) []byte {
	b := make([]byte, 128)
	for at, text := range map[int]string{0: "TAG", 3: title, 33: artist, 63: album, 93: year} {
		copy(b[at:], text)
	}
	b[126], b[127] = track, genre
	return b
}

func TestOtherTagsFillGaps(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	song := readFile(t, makeMedia(t, "a.mp3", with(toneArgs, "-id3v2_version", "0")...))
	wav := readFile(t, makeMedia(t, "a.wav", with(toneArgs, "-bitexact")...))
	id3 := id3Tagged(3, 0, id3Frame(3, "TIT2", 0, []byte("\x00Song")), id3Frame(3, "TPE1", 0, []byte("\x00Ana")))
	chunk := func(kind string, body []byte) []byte {
		return slices.Concat([]byte(kind), binary.LittleEndian.AppendUint32(nil, uint32(len(body))), body, make([]byte, len(body)%2))
	}
	waves := func(chunks ...[]byte) []byte {
		data := slices.Concat(append([][]byte{wav}, chunks...)...)
		binary.LittleEndian.PutUint32(data[4:], uint32(len(data)-8))
		return data
	}
	info := func(texts ...string) []byte {
		body := []byte("INFO")
		for i := 0; i < len(texts); i += 2 {
			body = append(body, chunk(texts[i], []byte(texts[i+1]+"\x00"))...)
		}
		return chunk("LIST", body)
	}
	full := id3Tagged(3, 0, id3Frame(3, "TIT2", 0, []byte("\x01\xff\xfeA\x00\xf1\x00o\x00")), id3Frame(3, "TPE2", 0, []byte("\x00All")), id3Frame(3, "TPE1", 0, []byte("\x00Ana")), id3Frame(3, "TYER", 0, []byte("\x002001")))
	for name, row := range map[string]struct {
		data []byte
		want map[string]string
	}{
		"APEv2 alone": {slices.Concat(song, apeFields(true, "Title", "Song", "Artist", "Ana\x00Bob", "Album Artist", "All", "Year", "2004", "Track", "2/9")),
			map[string]string{"title": "Song", "artist": "Ana;Bob", "album_artist": "All", "date": "2004", "track": "2/9"}},
		"ReplayGain of mp3gain behind ID3v2": {slices.Concat(id3, song, apeFields(false, "REPLAYGAIN_TRACK_GAIN", "-7.2 dB", "Title", "Other")),
			map[string]string{"title": "Song", "artist": "Ana", "replaygain_track_gain": "-7.2 dB"}},
		"three kinds": {slices.Concat(id3, song, apeFields(true, "Album", "Ape"), id3v1("Old", "Old", "Old", "1999", 7, 17)),
			map[string]string{"title": "Song", "artist": "Ana", "album": "Ape", "date": "1999", "track": "7", "genre": "Rock"}},
		"ID3v1 by who knows no genre": {slices.Concat(id3, song, id3v1("Old", "Old", "A\xf1o", "", 0, 0)),
			map[string]string{"title": "Song", "album": "Año", "genre": "", "date": "", "track": ""}},
		"ID3v1 with a genre of few programs": {slices.Concat(id3, song, id3v1("", "", "Old", "", 0, 100)), map[string]string{"album": "Old", "genre": ""}},
		"WAV with two kinds": {waves(info("INAM", "Info", "IPRD", "Album"), chunk("id3 ", full)),
			map[string]string{"title": "Info", "album": "Album", "artist": "Ana", "album_artist": "All", "date": "2001"}},
		"WAV with Latin letters": {waves(info("INAM", "A\xf1o"), chunk("id3 ", full)), map[string]string{"title": "Año"}},
	} {
		checkTags(t, r, name, row.data, row.want)
	}
}

// A large cover in an APEv2 tag made a song seem longer.
func TestTagsAreNoSound(t *testing.T) {
	t.Parallel()
	r := newRunner(t, Limits{})
	song := readFile(t, makeMedia(t, "a.mp3", with(toneArgs, "-id3v2_version", "0")...))
	cbr := readFile(t, makeMedia(t, "b.mp3", with(toneArgs, "-id3v2_version", "0", "-write_xing", "0")...))
	for _, headed := range []bool{true, false} {
		large := apeFields(headed, "Title", "Song", "Cover Art (Front)", string(bytes.Repeat([]byte{0xff, 0xfb, 0x90, 0x64, 0, 1, 2}, 5000)))
		for _, data := range [][]byte{song, cbr} {
			plain, err := r.Probe(t.Context(), writeFile(t, "x", data))
			if err != nil {
				t.Fatal(err)
			}
			info, err := r.Probe(t.Context(), writeFile(t, "x", slices.Concat(data, large)))
			if err != nil || info.Duration != plain.Duration || info.Tags["title"] != "Song" {
				t.Errorf("%v s with a tag, %v s without, %v, %v", info.Duration, plain.Duration, info.Tags, err)
			}
		}
	}
}

// Phones and other players know the usual names alone.
func TestConversionsHaveTagsByTheirUsualNames(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	song := readFile(t, makeMedia(t, "a.mp3", with(toneArgs, "-id3v2_version", "0")...))
	for file, data := range map[string][]byte{
		"a.flac": readFile(t, makeMedia(t, "a.flac", with(toneArgs, "-metadata", "TITLE=Song", "-metadata", "ARTIST=Ana", "-metadata", "ALBUM ARTIST=All", "-metadata", "DISK=2")...)),
		"a.mp3":  slices.Concat(song, apeFields(true, "Title", "Song", "Artist", "Ana", "Album Artist", "All", "Disc", "2")),
	} {
		in := writeFile(t, file, data)
		for _, format := range []string{"m4a", "mp3", "ogg"} {
			out := filepath.Join(t.TempDir(), "out")
			convert(t, r, Params{Input: in, Output: out, Info: probe(t, r, in), To: to(format, Options{})})
			said, err := program(t, "-v", "error", "-i", out, "-f", "ffmetadata", "-map_metadata:g", map[bool]string{true: "0:s:0", false: "0:g"}[format == "ogg"], "-").CombinedOutput()
			for _, tag := range []string{"title=Song", "artist=Ana", "album_artist=All", "disc=2"} {
				if err != nil || !strings.Contains(strings.ToLower(string(said)), strings.ToLower(tag)+"\n") {
					t.Errorf("%s in %s lacks %s: %v\n%s", file, format, tag, err, said)
				}
			}
		}
	}
}

func TestEpisodesAreKnownByTheirTags(t *testing.T) {
	t.Parallel()
	r := newRunner(t, Limits{})
	data := readFile(t, makeMedia(t, "a.mp4", "-f", "lavfi", "-i", "testsrc2=size=64x48:rate=5:duration=1", "-c:v", "libx264", "-pix_fmt", "yuv420p",
		"-metadata", "show=Series", "-metadata", "season_number=2", "-metadata", "episode_sort=5", "-metadata", "media_type=10"))
	if _, ok, _ := media.Skim(bytes.NewReader(data), int64(len(data))); !ok {
		t.Error("the headers tell nothing")
	}
	checkTags(t, r, "an episode of iTunes", data, map[string]string{"show": "Series", "season_number": "2", "episode_sort": "5", "media_type": "10"})
}

// Sounds of programs have few frames, and their tags stand right behind them.
func TestShortSongsWithTagsAreRead(t *testing.T) {
	t.Parallel()
	r := newRunner(t, Limits{})
	beep := readFile(t, makeMedia(t, "a.mp3", "-f", "lavfi", "-i", "sine=duration=0.01", "-id3v2_version", "0", "-write_xing", "0"))
	for name, tail := range map[string][]byte{"ID3v1": id3v1("Beep", "", "", "", 0, 255), "APEv2": apeFields(true, "Title", "Beep"), "APEv2 without a header": apeFields(false, "Title", "Beep")} {
		info, err := r.Probe(t.Context(), writeFile(t, "x", slices.Concat(beep, tail)))
		if err != nil || !near(info.Duration, 0.05, 0.03) || info.Tags["title"] != "Beep" {
			t.Errorf("%s: %v s, %v, %v", name, info.Duration, info.Tags, err)
		}
	}
	if info, err := r.Probe(t.Context(), writeFile(t, "x", append(slices.Clone(beep), make([]byte, 500)...))); err != nil {
		t.Errorf("zeros behind it: %+v, %v", info, err)
	}
}
