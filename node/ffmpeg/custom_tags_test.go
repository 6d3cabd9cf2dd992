package ffmpeg

import (
	"bytes"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// convertedTo converts a file, which must lose nothing, and returns the path of the output.
func convertedTo(t *testing.T, r *Runner, in, format string, o Options) string {
	t.Helper()
	out := filepath.Join(t.TempDir(), "out."+format)
	report, err := r.Convert(t.Context(), Params{Input: in, Output: out, Info: probe(t, r, in), To: to(format, o), Threads: 1}, nil)
	if err != nil {
		t.Fatalf("%s to %s: %v%s", filepath.Base(in), format, err, details(err))
	}
	for _, note := range report.Notes {
		if want := "copied without encoding"; !strings.Contains(note, want) {
			t.Errorf("%s to %s: got the note %q, want %q in it", filepath.Base(in), format, note, want)
		}
	}
	return out
}

// splitTo is like [convertedTo], in segments.
func splitTo(t *testing.T, r *Runner, in, format string) string {
	t.Helper()
	info := probe(t, r, in)
	x := index(t, r, in, info)
	out, err := encodeInPieces(t, r, Params{Input: in, Info: info, To: to(format, Options{Copy: copyNever}), Threads: 1}, x, everyKey(x))
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func metadataArgs(of string, tags ...string) (args []string) {
	for _, tag := range tags {
		args = append(args, "-metadata"+of, tag)
	}
	return args
}

func checkContains(t *testing.T, path string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !bytes.Contains(readFile(t, path), []byte(text)) {
			t.Errorf("%s lacks %q", filepath.Base(path), text)
		}
	}
}

func TestTagsReachTheirPlacesFromEachFormatToEach(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	args := with(toneArgs, metadataArgs("", "title=Año 雨", "artist=The Examples", "ARTISTSORT=Examples, The", "LYRICS="+strings.Repeat("Lluvia 雨\n", 7000)+"End",
		"COMMENT=Remastered", "track=3", "TRACKTOTAL=12", "disc=1", "DISCTOTAL=2", "BPM=120", "ISRC=XXA012600001", "date=2004-05-17", "ORIGINALDATE=1969-07",
		"CONDUCTOR=Ana", "PERFORMER=Bob", "LABEL=Records", "GROUPING=Early", "MUSICBRAINZ_TRACKID=a", "MUSICBRAINZ_ALBUMID=b", "My Tag=mine", "COMPILATION=1")...)
	first := makeMedia(t, "a.flac", args...)
	want := allTags(readFile(t, first), probe(t, r, first))
	if len(want) != 21 {
		t.Fatalf("got the tags %v, want 21", slices.Sorted(maps.Keys(want)))
	}
	fields := []string{"comment=Remastered", "TRACKNUMBER=3", "TRACKTOTAL=12", "ARTISTSORT="}
	places := map[string][]string{
		"mp3":  {"USLT\x00", "COMM\x00", "TBPM", "TSRC", "TSOP", "TPE3", "TCMP", "TDAT", "UFID", "3/12", "MusicBrainz Album Id"},
		"m4a":  {"\xa9lyr", "\xa9cmt", "tmpo", "soar", "\x00\x03\x00\x0c"},
		"flac": fields, "ogg": fields, "wav": {"INAM", "USLT"},
	}
	inputs := []string{makeMedia(t, "a.mka", args...), makeMedia(t, "a.opus", args...), makeMedia(t, "a.wv", args...)}
	for format, texts := range places {
		inputs = append(inputs, convertedTo(t, r, first, format, Options{}))
		checkContains(t, inputs[len(inputs)-1], texts...)
	}
	for _, in := range suite.Rows(1, inputs) {
		for format := range places {
			out := convertedTo(t, r, in, format, Options{})
			if got := allTags(readFile(t, out), probe(t, r, out)); !maps.Equal(got, want) {
				t.Errorf("%s to %s: got %.20q, want %.20q", filepath.Ext(in), format, got, want)
			}
			if said := say(t, "-v", "error", "-i", out, "-f", "null", "-"); said != "" {
				t.Errorf("%s to %s: %s, want none", filepath.Ext(in), format, said)
			}
		}
	}
}

func TestTagsOfAnMP3KeepTheirLanguagesAndData(t *testing.T) {
	t.Parallel()
	frames := [][]byte{
		id3Frame(3, "USLT", 0, []byte("\x00spa\x00Lluvia\x00")), id3Frame(3, "USLT", 0, []byte("\x00deu\x00Regen\x00")),
		id3Frame(3, "COMM", 0, []byte("\x00engOccasion\x00Party\x00")), id3Frame(3, "POPM", 0, []byte("me\x00\xc4")),
		id3Frame(3, "SYLT", 0, []byte("\x00eng\x02\x01\x00Rain\x00\x00\x00\x00\x10")), id3Frame(3, "PRIV", 0, []byte("me\x00\x01\x02")),
		id3Frame(3, "WOAS", 0, []byte("https://example.com")),
	}
	in := id3Tagged(3, 0, frames...)
	tags, _ := media.ReadTags(bytes.NewReader(in), int64(len(in)), media.Info{Container: media.MP3})
	out := withTags(t, id3Tagged(3, 0), media.MP3, tags)
	for _, frame := range frames {
		if bytes.Count(out, frame) != 1 {
			t.Errorf("got %q, want it to hold %q", out, frame)
		}
	}
}

func TestTagsOfAnyLengthKeepOggPagesInOrder(t *testing.T) {
	t.Parallel()
	plain := readFile(t, makeMedia(t, "a.ogg", toneArgs...))
	var tags media.Tags
	tags.Set("lyrics", strings.Repeat("la", 100_000))
	data := withTags(t, plain, media.Ogg, tags)
	for i, page := range bytes.Split(data, []byte("OggS"))[1:] {
		if int(page[14]) != i {
			t.Errorf("page %d has the number %d", i, page[14])
		}
	}
	if info, ok, _ := media.Skim(bytes.NewReader(data), int64(len(data))); !ok || allTags(data, info)["lyrics"] != tags.Get("lyrics") {
		t.Error("the song or its lyrics cannot be read")
	}
	if !bytes.Equal(withTags(t, data, media.Ogg, nil), plain) {
		t.Error("removing the lyrics does not restore FFmpeg's file")
	}
}

func TestTagsOfOpusGainBecomeReplayGain(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	plain := makeMedia(t, "a.opus", with(toneArgs, "-metadata", "R128_TRACK_GAIN=-2560")...)
	data := readFile(t, makeMedia(t, "a.webm", "-i", plain, "-c", "copy"))
	data[bytes.Index(data, []byte("OpusHead"))+17] = 0xfa // -6 dB
	quiet := writeFile(t, "quiet.webm", data)
	full := float64(slices.Max(decodedSamples(t, plain)))
	for in, level := range map[string]float64{plain: 1, quiet: 0.5, makeMedia(t, "quiet.opus", "-i", quiet, "-c", "copy"): 0.5} {
		if tags, want := probe(t, r, in).Tags, "-2560"; tags["r128_track_gain"] != want {
			t.Errorf("%s has the tags %v, want tags[\"r128_track_gain\"] %q", filepath.Base(in), tags, want)
		}
		for _, format := range []string{"mp3", "ogg", "flac"} {
			out := convertedTo(t, r, in, format, Options{})
			tags, got := probe(t, r, out).Tags, float64(slices.Max(decodedSamples(t, out)))/full
			if tags["replaygain_track_gain"] != "-5.00 dB" || tags["r128_track_gain"] != "" || !near(got, level, 0.1) {
				t.Errorf("%s to %s: got %v at level %.2f, want -5 dB at %v", filepath.Base(in), format, tags, got, level)
			}
		}
	}
	loud := convertedTo(t, r, convertedTo(t, r, plain, "flac", Options{}), "mp3", Options{Loudness: -16})
	if said := say(t, "-v", "info", "-i", loud, "-f", "null", "-"); strings.Contains(said, "replaygain") {
		t.Errorf("a gain is left after normalising:\n%s", said)
	}
}

func TestTagsAndTrackNamesOfVideosStayWithoutStatistics(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	first := makeMedia(t, "a.mkv", slices.Concat([]string{"-f", "lavfi", "-i", "testsrc2=size=64x48:rate=10:duration=2"}, toneArgs,
		[]string{"-i", writeFile(t, "a.srt", []byte("1\n00:00:00,100 --> 00:00:01,000\nHi\n")), "-c:v", "libx264", "-g", "5", "-pix_fmt", "yuv420p", "-c:a", "ac3", "-ar", "48000", "-c:s", "srt"},
		metadataArgs("", "title=Film", "comment=Good", "IMDB=tt1", "BPM=90", "show=Series", "DATE_RELEASED=2001"),
		metadataArgs(":s", "BPS-eng=7654321", "NUMBER_OF_FRAMES=7654321", "DURATION-eng=7654321", "_STATISTICS_TAGS-eng=7654321"),
		metadataArgs(":s:v", "title=Wide"), metadataArgs(":s:a", "title=Español"), metadataArgs(":s:s", "title=Signs"))...)
	want := allTags(readFile(t, first), probe(t, r, first))
	for _, in := range suite.Rows(1, []string{first, convertedTo(t, r, first, "mp4", Options{}), convertedTo(t, r, first, "mov", Options{})}) {
		for _, format := range suite.Rows(2, []string{"mkv", "mp4", "mov", "webm"}) {
			for how, out := range map[string]string{"whole": convertedTo(t, r, in, format, Options{}), "split": splitTo(t, r, in, format)} {
				info, names := probe(t, r, out), ""
				for _, s := range info.Streams {
					names += s.Title + ","
				}
				got, stale := allTags(readFile(t, out), info), bytes.Contains(readFile(t, out), []byte("7654321"))
				if names != "Wide,Español,Signs," || !maps.Equal(got, want) || stale {
					t.Errorf("%s to %s, %s: got %s %v, statistics %v; want %v", filepath.Ext(in), format, how, names, got, stale, want)
				}
			}
		}
	}
}

func TestTagsLoseATotalBelowTheNewNumber(t *testing.T) {
	for total, want := range map[string]string{"1": "", "2": "2"} {
		p := Params{To: to("mp3", Options{}), Retag: map[string]string{"track": "2"}}
		if got := p.outputTags(media.Tags{{Name: "track_total", Value: total}}, Copying{}).Get("track_total"); got != want {
			t.Errorf("track 2 of %s: got the total %q, want %q", total, got, want)
		}
	}
}

func TestTagsOfWMAAreWrittenOnce(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r, in := newRunner(t, Limits{}), makeMedia(t, "a.wma", with(toneArgs, "-metadata", "artist=Ana", "-metadata", "comment=Hello")...)
	p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: probe(t, r, in), To: to("mp3", Options{})}
	convert(t, r, p)
	if out := string(readFile(t, p.Output)); strings.Contains(out, "TXXX") || !strings.Contains(out, "Ana") || !strings.Contains(out, "Hello") {
		t.Errorf("got %q, want only the artist and the comment", out[:200])
	}
}
