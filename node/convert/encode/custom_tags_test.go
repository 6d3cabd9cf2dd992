package encode

import (
	"bytes"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/media/tagmap"
	"malla/node/nodetest/suite"
)

// splitTo is like [convertedTo], in segments.
func splitTo(t *testing.T, r *ffmpeg.Runner, in, format string) string {
	t.Helper()
	info := ffmpegtest.Probe(t, r, in)
	x := ffmpegtest.Index(t, r, in, info)
	task := Task{Params: ffmpeg.Params{Input: in, Info: info, Threads: 1}, Request: spectest.To(format, spec.Options{Copy: spec.CopyNever})}
	out, err := encodeInPieces(t, r, task, x, everyKey(x))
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
		if !bytes.Contains(mediatest.Read(t, path), []byte(text)) {
			t.Errorf("%s lacks %q", filepath.Base(path), text)
		}
	}
}

func TestTagsReachTheirPlacesFromEachFormatToEach(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	args := ffmpegtest.With(ffmpegtest.ToneArgs,
		metadataArgs("", "title=Año 雨", "artist=The Examples", "ARTISTSORT=Examples, The", "LYRICS="+strings.Repeat("Lluvia 雨\n", 7000)+"End",
			"COMMENT=Remastered", "track=3", "TRACKTOTAL=12", "disc=1", "DISCTOTAL=2", "BPM=120",
			"ISRC=XXA012600001", "date=2004-05-17", "ORIGINALDATE=1969-07",
			"CONDUCTOR=Ana", "PERFORMER=Bob", "LABEL=Records", "GROUPING=Early", "MUSICBRAINZ_TRACKID=a",
			"MUSICBRAINZ_ALBUMID=b", "My Tag=mine", "COMPILATION=1")...)
	first := ffmpegtest.Make(t, "a.flac", args...)
	want := mediatest.AllTags(mediatest.Read(t, first), ffmpegtest.Probe(t, r, first))
	if len(want) != 21 {
		t.Fatalf("got the tags %v, want 21", slices.Sorted(maps.Keys(want)))
	}
	fields := []string{"comment=Remastered", "TRACKNUMBER=3", "TRACKTOTAL=12", "ARTISTSORT="}
	places := map[string][]string{
		"mp3":  {"USLT\x00", "COMM\x00", "TBPM", "TSRC", "TSOP", "TPE3", "TCMP", "TDAT", "UFID", "3/12", "MusicBrainz Album Id"},
		"m4a":  {"\xa9lyr", "\xa9cmt", "tmpo", "soar", "\x00\x03\x00\x0c"},
		"flac": fields, "ogg": fields, "wav": {"INAM", "USLT"},
	}
	inputs := []string{ffmpegtest.Make(t, "a.mka", args...), ffmpegtest.Make(t, "a.opus", args...), ffmpegtest.Make(t, "a.wv", args...)}
	for format, texts := range places {
		inputs = append(inputs, convertedTo(t, r, first, format, spec.Options{}))
		checkContains(t, inputs[len(inputs)-1], texts...)
	}
	for _, in := range suite.Size(inputs[:1], inputs) {
		for format := range places {
			out := convertedTo(t, r, in, format, spec.Options{})
			if got := mediatest.AllTags(mediatest.Read(t, out), ffmpegtest.Probe(t, r, out)); !maps.Equal(got, want) {
				t.Errorf("%s to %s: got %.20q, want %.20q", filepath.Ext(in), format, got, want)
			}
			if said := say(t, "-v", "error", "-i", out, "-f", "null", "-"); said != "" {
				t.Errorf("%s to %s: %s, want none", filepath.Ext(in), format, said)
			}
		}
	}
}

func TestTagsOfOpusGainBecomeReplayGain(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	plain := ffmpegtest.Make(t, "a.opus", ffmpegtest.With(ffmpegtest.ToneArgs, "-metadata", "R128_TRACK_GAIN=-2560")...)
	data := mediatest.Read(t, ffmpegtest.Make(t, "a.webm", "-i", plain, "-c", "copy"))
	data[bytes.Index(data, []byte("OpusHead"))+17] = 0xfa // -6 dB
	quiet := mediatest.Write(t, "quiet.webm", data)
	full := float64(slices.Max(decodedSamples(t, plain)))
	for in, level := range map[string]float64{plain: 1, quiet: 0.5, ffmpegtest.Make(t, "quiet.opus", "-i", quiet, "-c", "copy"): 0.5} {
		if tags, want := ffmpegtest.Probe(t, r, in).Tags, "-2560"; tags["r128_track_gain"] != want {
			t.Errorf("%s has the tags %v, want tags[\"r128_track_gain\"] %q", filepath.Base(in), tags, want)
		}
		for _, format := range []string{"mp3", "ogg", "flac"} {
			out := convertedTo(t, r, in, format, spec.Options{})
			tags, got := ffmpegtest.Probe(t, r, out).Tags, float64(slices.Max(decodedSamples(t, out)))/full
			if tags["replaygain_track_gain"] != "-5.00 dB" || tags["r128_track_gain"] != "" || !mediatest.Near(got, level, 0.1) {
				t.Errorf("%s to %s: got %v at level %.2f, want -5 dB at %v", filepath.Base(in), format, tags, got, level)
			}
		}
	}
	loud := convertedTo(t, r, convertedTo(t, r, plain, "flac", spec.Options{}), "mp3", spec.Options{Loudness: -16})
	if said := say(t, "-v", "info", "-i", loud, "-f", "null", "-"); strings.Contains(said, "replaygain") {
		t.Errorf("a gain is left after normalising:\n%s", said)
	}
}

func TestTagsAndTrackNamesOfVideosStayWithoutStatistics(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	first := ffmpegtest.Make(t, "a.mkv", slices.Concat([]string{"-f", "lavfi", "-i", "testsrc2=size=64x48:rate=10:duration=2"}, ffmpegtest.ToneArgs,
		[]string{"-i", mediatest.Write(t, "a.srt", []byte("1\n00:00:00,100 --> 00:00:01,000\nHi\n")), "-c:v", "libx264",
			"-g", "5", "-pix_fmt", "yuv420p", "-c:a", "ac3", "-ar", "48000", "-c:s", "srt"},
		metadataArgs("", "title=Film", "comment=Good", "IMDB=tt1", "BPM=90", "show=Series", "DATE_RELEASED=2001"),
		metadataArgs(":s", "BPS-eng=7654321", "NUMBER_OF_FRAMES=7654321", "DURATION-eng=7654321", "_STATISTICS_TAGS-eng=7654321"),
		metadataArgs(":s:v", "title=Wide"), metadataArgs(":s:a", "title=Español"), metadataArgs(":s:s", "title=Signs"))...)
	want := mediatest.AllTags(mediatest.Read(t, first), ffmpegtest.Probe(t, r, first))
	for _, in := range []string{first, convertedTo(t, r, first, "mp4", spec.Options{}), convertedTo(t, r, first, "mov", spec.Options{})} {
		for _, format := range []string{"mkv", "mp4", "mov", "webm"} {
			for how, out := range map[string]string{"whole": convertedTo(t, r, in, format, spec.Options{}), "split": splitTo(t, r, in, format)} {
				info, names := ffmpegtest.Probe(t, r, out), ""
				for _, s := range info.Streams {
					names += s.Title + ","
				}
				got, stale := mediatest.AllTags(mediatest.Read(t, out), info), bytes.Contains(mediatest.Read(t, out), []byte("7654321"))
				if names != "Wide,Español,Signs," || !maps.Equal(got, want) || stale {
					t.Errorf("%s to %s, %s: got %s %v, statistics %v; want %v", filepath.Ext(in), format, how, names, got, stale, want)
				}
			}
		}
	}
}

func TestTagsLoseATotalBelowTheNewNumber(t *testing.T) {
	for total, want := range map[string]string{"1": "", "2": "2"} {
		p := Task{Request: spectest.To("mp3", spec.Options{}), Retag: map[string]string{"track": "2"}}
		if got := newAttempt(p).outputTags(tagmap.Tags{{Name: "track_total", Value: total}}, spec.Copying{}).Get("track_total"); got != want {
			t.Errorf("track 2 of %s: got the total %q, want %q", total, got, want)
		}
	}
}

func TestTagsOfWMAAreWrittenOnce(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r, in := ffmpegtest.Runner(t), ffmpegtest.Make(t, "a.wma", ffmpegtest.With(ffmpegtest.ToneArgs, "-metadata", "artist=Ana", "-metadata", "comment=Hello")...)
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, in)},
		Request: spectest.To("mp3", spec.Options{})}
	convert(t, r, p)
	if out := string(mediatest.Read(t, p.Output)); strings.Contains(out, "TXXX") || !strings.Contains(out, "Ana") || !strings.Contains(out, "Hello") {
		t.Errorf("got %q, want only the artist and the comment", out[:200])
	}
}
