package ffmpeg_test

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediafile"
	"malla/node/media/mediatest"
	"malla/node/media/tagmap"
	"malla/node/nodetest/suite"
)

// checkTags wants tags of a file, whether its headers are read here or by FFmpeg.
func checkTags(t *testing.T, r *ffmpeg.Runner, name string, data []byte, want map[string]string) {
	t.Helper()
	path := mediatest.Write(t, "x", data)
	ffmpegtest.CheckSkim(t, r, path)
	info, err := r.Probe(t.Context(), path)
	if err != nil {
		t.Errorf("%s: %v%s", name, err, ffmpegtest.Details(err))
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
	path := ffmpegtest.Make(t, "a.m4a", ffmpegtest.ToneArgs...)
	var tags tagmap.Tags
	tags.Set("title", "Song")
	for name, value := range words {
		tags.Set(name, value)
	}
	return mediatest.WithTags(t, mediatest.Read(t, path), media.MOV, tags)
}

func TestReleasesAreKnownAsMusicBrainzDoes(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	song := mediatest.Read(t, ffmpegtest.Make(t, "a.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-id3v2_version", "0")...))
	tagged := func(file string, tags ...string) []byte {
		args := ffmpegtest.ToneArgs
		for _, tag := range tags {
			args = ffmpegtest.With(args, "-metadata", tag)
		}
		return mediatest.Read(t, ffmpegtest.Make(t, file, args...))
	}
	id := mediatest.ID3Frame(3, "TXXX", 0, []byte("\x00MusicBrainz Album Id\x00an-id"))
	for name, data := range map[string][]byte{
		"FLAC":    tagged("a.flac", "MUSICBRAINZ_ALBUMID=an-id", "ORIGINALDATE=1969", "ORIGINALYEAR=1968"),
		"Opus":    tagged("a.opus", "MUSICBRAINZ_ALBUMID=an-id", "ORIGINALDATE=1969"),
		"WMA":     tagged("a.wma", "MusicBrainz/Album Id=an-id", "WM/OriginalReleaseYear=1969"),
		"M4A":     m4aWith(t, map[string]string{"MusicBrainz Album Id": "an-id", "originaldate": "1969"}),
		"ID3v2.3": append(mediatest.ID3Tag(3, 0, id, mediatest.ID3Frame(3, "TORY", 0, []byte("\x001969"))), song...),
		"ID3v2.4": append(mediatest.ID3Tag(4, 0, id, mediatest.ID3Frame(4, "TDOR", 0, []byte("\x001969"))), song...),
	} {
		checkTags(t, r, name, data, map[string]string{"musicbrainz_albumid": "an-id", "original_date": "1969"})
	}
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
	r := ffmpegtest.Runner(t)
	song := mediatest.Read(t, ffmpegtest.Make(t, "a.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-id3v2_version", "0")...))
	wav := mediatest.Read(t, ffmpegtest.Make(t, "a.wav", ffmpegtest.With(ffmpegtest.ToneArgs, "-bitexact")...))
	id3 := mediatest.ID3Tag(3, 0, mediatest.ID3Frame(3, "TIT2", 0, []byte("\x00Song")), mediatest.ID3Frame(3, "TPE1", 0, []byte("\x00Ana")))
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
	full := mediatest.ID3Tag(3, 0, mediatest.ID3Frame(3, "TIT2", 0, []byte("\x01\xff\xfeA\x00\xf1\x00o\x00")), mediatest.ID3Frame(3, "TPE2", 0,
		[]byte("\x00All")), mediatest.ID3Frame(3, "TPE1", 0, []byte("\x00Ana")), mediatest.ID3Frame(3, "TYER", 0, []byte("\x002001")))
	for name, row := range map[string]struct {
		data []byte
		want map[string]string
	}{
		"APEv2 alone": {slices.Concat(song, mediatest.APEFields(true, "Title", "Song", "Artist",
			"Ana\x00Bob", "Album Artist", "All", "Year", "2004", "Track", "2/9")),
			map[string]string{"title": "Song", "artist": "Ana;Bob", "album_artist": "All", "date": "2004", "track": "2/9"}},
		"ReplayGain of mp3gain behind ID3v2": {slices.Concat(id3, song, mediatest.APEFields(false, "REPLAYGAIN_TRACK_GAIN", "-7.2 dB", "Title", "Other")),
			map[string]string{"title": "Song", "artist": "Ana", "replaygain_track_gain": "-7.2 dB"}},
		"three kinds": {slices.Concat(id3, song, mediatest.APEFields(true, "Album", "Ape"), id3v1("Old", "Old", "Old", "1999", 7, 17)),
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
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	song := mediatest.Read(t, ffmpegtest.Make(t, "a.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-id3v2_version", "0")...))
	cbr := mediatest.Read(t, ffmpegtest.Make(t, "b.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-id3v2_version", "0", "-write_xing", "0")...))
	for _, headed := range []bool{true, false} {
		large := mediatest.APEFields(headed, "Title", "Song", "Cover Art (Front)", string(bytes.Repeat([]byte{0xff, 0xfb, 0x90, 0x64, 0, 1, 2}, 5000)))
		for _, data := range [][]byte{song, cbr} {
			plain, err := r.Probe(t.Context(), mediatest.Write(t, "x", data))
			if err != nil {
				t.Fatal(err)
			}
			info, err := r.Probe(t.Context(), mediatest.Write(t, "x", slices.Concat(data, large)))
			if err != nil || info.Duration != plain.Duration || info.Tags["title"] != "Song" {
				t.Errorf("%v s with a tag, %v s without, %v, %v", info.Duration, plain.Duration, info.Tags, err)
			}
		}
	}
}

func TestEpisodesAreKnownByTheirTags(t *testing.T) {
	t.Parallel()
	r := ffmpegtest.Runner(t)
	data := mediatest.Read(t, ffmpegtest.Make(t, "a.mp4", "-f", "lavfi", "-i", "testsrc2=size=64x48:rate=5:duration=1",
		"-c:v", "libx264", "-pix_fmt", "yuv420p",
		"-metadata", "show=Series", "-metadata", "season_number=2", "-metadata", "episode_sort=5", "-metadata", "media_type=10"))
	if _, ok, _ := mediafile.Skim(bytes.NewReader(data), int64(len(data))); !ok {
		t.Error("the headers tell nothing")
	}
	checkTags(t, r, "an episode of iTunes", data, map[string]string{"show": "Series", "season_number": "2", "episode_sort": "5", "media_type": "10"})
}

// Sounds of programs have few frames, and their tags stand right behind them.
func TestShortSongsWithTagsAreRead(t *testing.T) {
	t.Parallel()
	r := ffmpegtest.Runner(t)
	beep := mediatest.Read(t, ffmpegtest.Make(t, "a.mp3", "-f", "lavfi", "-i", "sine=duration=0.01", "-id3v2_version", "0", "-write_xing", "0"))
	for name, tail := range map[string][]byte{"ID3v1": id3v1("Beep", "", "", "", 0, 255), "APEv2": mediatest.APEFields(true, "Title", "Beep"),
		"APEv2 without a header": mediatest.APEFields(false, "Title", "Beep")} {
		info, err := r.Probe(t.Context(), mediatest.Write(t, "x", slices.Concat(beep, tail)))
		if err != nil || !mediatest.Near(info.Duration, 0.05, 0.03) || info.Tags["title"] != "Beep" {
			t.Errorf("%s: %v s, %v, %v", name, info.Duration, info.Tags, err)
		}
	}
	if info, err := r.Probe(t.Context(), mediatest.Write(t, "x", append(slices.Clone(beep), make([]byte, 500)...))); err != nil {
		t.Errorf("zeros behind it: %+v, %v", info, err)
	}
}

func TestTagsOfAnMP3KeepTheirLanguagesAndData(t *testing.T) {
	t.Parallel()
	frames := [][]byte{
		mediatest.ID3Frame(3, "USLT", 0, []byte("\x00spa\x00Lluvia\x00")), mediatest.ID3Frame(3, "USLT", 0, []byte("\x00deu\x00Regen\x00")),
		mediatest.ID3Frame(3, "COMM", 0, []byte("\x00engOccasion\x00Party\x00")), mediatest.ID3Frame(3, "POPM", 0, []byte("me\x00\xc4")),
		mediatest.ID3Frame(3, "SYLT", 0, []byte("\x00eng\x02\x01\x00Rain\x00\x00\x00\x00\x10")), mediatest.ID3Frame(3, "PRIV", 0, []byte("me\x00\x01\x02")),
		mediatest.ID3Frame(3, "WOAS", 0, []byte("https://example.com")),
	}
	in := mediatest.ID3Tag(3, 0, frames...)
	tags, _ := mediafile.ReadTags(bytes.NewReader(in), int64(len(in)), media.Info{Container: media.MP3})
	out := mediatest.WithTags(t, mediatest.ID3Tag(3, 0), media.MP3, tags)
	for _, frame := range frames {
		if bytes.Count(out, frame) != 1 {
			t.Errorf("got %q, want it to hold %q", out, frame)
		}
	}
}

func TestTagsOfAnyLengthKeepOggPagesInOrder(t *testing.T) {
	t.Parallel()
	plain := mediatest.Read(t, ffmpegtest.Make(t, "a.ogg", ffmpegtest.ToneArgs...))
	var tags tagmap.Tags
	tags.Set("lyrics", strings.Repeat("la", 100_000))
	data := mediatest.WithTags(t, plain, media.Ogg, tags)
	for i, page := range bytes.Split(data, []byte("OggS"))[1:] {
		if int(page[14]) != i {
			t.Errorf("page %d has the number %d", i, page[14])
		}
	}
	if info, ok, _ := mediafile.Skim(bytes.NewReader(data), int64(len(data))); !ok || mediatest.AllTags(data, info)["lyrics"] != tags.Get("lyrics") {
		t.Error("the song or its lyrics cannot be read")
	}
	if !bytes.Equal(mediatest.WithTags(t, data, media.Ogg, nil), plain) {
		t.Error("removing the lyrics does not restore FFmpeg's file")
	}
}
