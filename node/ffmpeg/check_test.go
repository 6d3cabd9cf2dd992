package ffmpeg

import (
	"errors"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// faithful compares a film of a minute with an output that equals it.
func faithful(o Options) comparison {
	film := func() description {
		return description{
			Info: media.Info{Container: media.Matroska, Kind: media.Video, Duration: 60, Chapters: 3, Streams: []media.Stream{
				{Type: "video", Codec: "h264", PixFmt: "yuv420p", Width: 640, Height: 360, FPS: 25},
				{Index: 1, Type: "audio", Codec: "aac", Channels: 6, Layout: "5.1", SampleRate: 48000, Language: "eng", Title: "Surround"},
				{Index: 2, Type: "audio", Codec: "aac", Channels: 2, Layout: "stereo", SampleRate: 48000},
				{Index: 3, Type: "subtitle", Codec: "subrip"},
			}},
			tracks: []media.TrackTimes{
				{Packets: 1500, End: 60, Tail: 0.04, Longest: 0.04},
				{Packets: 2800, End: 60, Tail: 0.02, Longest: 0.02},
				{Packets: 2300, End: 50, Tail: 0.02, Longest: 0.02},
				{Packets: 3, Cues: []media.Period{{From: 1, To: 4}, {From: 2, To: 3}, {From: 40, To: 42}}},
			},
			tags: []string{"<b>", "lyrics", "title"},
		}
	}
	o.Copy = copyNever
	c := comparison{to: to("mkv", o), in: film(), out: film()}
	c.kept = c.to.mapStreams(c.in.Info)
	return c
}

func TestCheckJudgesEachDifference(t *testing.T) {
	for _, row := range []struct {
		name, log string
		change    func(c *comparison)
		fails     bool
		says      string
	}{
		{"nothing differs", "", func(*comparison) {}, false, ""},
		{"the encoder adds padding", "", func(c *comparison) { c.out.tracks[1].End += 0.06 }, false, ""},
		{"a gap was closed", "", func(c *comparison) { c.out.tracks[2].End = 48 }, true, "Audio track 2 ends at 48.0 s instead of 50.0 s."},
		{"the sound is late", "", func(c *comparison) { c.out.tracks[2].End = 52 }, true, "ends at 52.0 s"},
		{"the sound is a little early", "", func(c *comparison) { c.out.tracks[2].End = 49.7 }, false, "ends at 49.7 s"},
		{"the sound is damaged", "Invalid data", func(c *comparison) { c.out.tracks[2].End = 48 }, false, "ends at 48.0 s"},
		{"a timestamp is damaged", "", func(c *comparison) { c.in.tracks[1].End, c.in.tracks[1].Longest = 9060, 9000 }, false, ""},
		{"a track is empty", "", func(c *comparison) { c.out.tracks[2] = media.TrackTimes{} }, true, "ends at 0.0 s"},
		{"the picture stops", "", func(c *comparison) { c.out.tracks[0].End = 30 }, false, "The video track ends at 30.0 s"},
		{"the file is truncated", "", func(c *comparison) { c.in.tracks, c.out.Duration = nil, 6 }, false, "ends at 6.0 s of 60.0 s"},
		{"a copy has gaps", "", func(c *comparison) { c.kept.Copied.Sound, c.out.tracks[1].Drift = true, 2 }, true, "gaps"},
		{"surround became stereo", "", func(c *comparison) { c.out.Streams[1].Channels = 2 }, true, "2 of 6 channels"},
		{"speakers moved", "", func(c *comparison) { c.out.Streams[1].Layout = "6.0" }, false, "6.0 instead of 5.1"},
		{"the surround pair has another name", "", func(c *comparison) { c.out.Streams[1].Layout = "5.1(side)" }, false, ""},
		{"subtitles were merged", "", func(c *comparison) { c.out.tracks[3].Cues = slices.Delete(c.out.tracks[3].Cues, 1, 2) }, false, ""},
		{"a subtitle moved", "", func(c *comparison) { c.out.tracks[3].Cues[2].From++ }, false, "lacks 1 of its 3"},
		{"the subtitles are gone", "", func(c *comparison) { c.out.Streams = c.out.Streams[:3] }, false, "1 subtitle track was left out"},
		{"a chapter is gone", "", func(c *comparison) { c.out.Chapters-- }, false, "1 chapter mark"},
		{"the name is gone", "", func(c *comparison) { c.out.Streams[1].Title = "" }, false, "Audio track 1 lost its name"},
		{"the rate differs", "", func(c *comparison) { c.out.Streams[1].SampleRate = 44100 }, false, "48000 Hz to 44100 Hz"},
		{"the picture is stretched", "", func(c *comparison) { c.out.Streams[0].SampleAspect = 0.75 }, false, "1.78:1 to 1.33:1"},
		{"the sphere is flat", "", func(c *comparison) { c.kept.Film.Projection = media.Equirectangular }, false, "360°"},
		{"the flag is gone", "", func(c *comparison) { c.kept.Subtitles[0].Forced = true }, false, "forced"},
		{"tags are gone", "", func(c *comparison) { c.out.tags = []string{"title"} }, false, "2 tags were left out (lyrics, …)."},
	} {
		c := faithful(Options{})
		row.change(&c)
		notes, err := c.judge(Report{Log: row.log}, true)
		if notes = append(notes, c.tagNotes(nil)...); err != nil {
			notes = []string{err.Error()}
		}
		if errors.Is(err, ErrBadOutput) != row.fails || len(notes) != min(1, len(row.says)) || !strings.Contains(strings.Join(notes, ""), row.says) {
			t.Errorf("%s: got %q, %v, want %q", row.name, notes, err, row.says)
		}
	}
}

func TestCheckIgnoresWhatWasAskedFor(t *testing.T) {
	c := faithful(Options{Channels: 2, From: 30, To: 55})
	c.out.Duration, c.out.Chapters, c.out.Streams[1].Channels, c.out.tags = 25, 1, 2, []string{"<b>", "title"}
	c.out.tracks[0].End, c.out.tracks[1].End, c.out.tracks[2].End = 25, 25, 20
	c.out.tracks[3].Cues = []media.Period{{From: 10, To: 12}}
	notes, err := c.judge(Report{}, true)
	if notes = append(notes, c.tagNotes(map[string]string{"lyrics": ""})...); err != nil || len(notes) > 0 {
		t.Errorf("got %q, %v, want none", notes, err)
	}
}

func TestNotesCoverEveryFieldOfAStream(t *testing.T) {
	covered := strings.Fields(strings.Join([]string{
		"Index Type Cover Traits Unused Merged Programme Spliced Outlasted", // which streams are compared
		"Start Duration FPS",  // the check compares the times
		"BitRate",             // follows from the options
		"Mirrored Interlaced", // applied to the pixels; see fieldNotes
		"Default",             // set anew in every output
	}, " "))
	for _, p := range properties {
		covered = append(covered, strings.Fields(p.fields)...)
	}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[media.Stream]()) {
		if !slices.Contains(covered, field.Name) {
			t.Errorf("a conversion could lose %s without a note: add it to properties, or say here why it needs none", field.Name)
		}
	}
}

// filmWithGap returns a film of 4 s whose sound lacks the second second.
func filmWithGap(t testing.TB, name string, more ...string) string {
	return makeMedia(t, name, append([]string{"-f", "lavfi", "-i", "color=s=32x32:r=5:d=4", "-f", "lavfi", "-i", "sine=d=4:r=16000",
		"-af", "aselect='not(between(t,1,2))'", "-c:v", "libx264", "-preset", "ultrafast", "-c:a", "aac"}, more...)...)
}

func TestCheckEncodesOnlyTheSoundThatHasAGap(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	for _, name := range []string{"gap.mkv", "gap.mp4"} {
		in := filmWithGap(t, name)
		p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: probe(t, r, in), To: to("mp4", Options{}), Threads: 1}
		report, err := r.Convert(t.Context(), p, nil)
		if err != nil || report.Copied != (Copying{Film: true}) || len(report.Notes) != 2 || !strings.Contains(report.Notes[1], "gaps") {
			t.Errorf("%s: copied %+v, %q, %v", name, report.Copied, report.Notes, err)
		}
	}
}

func TestCheckRefusesSoundThatLostItsGap(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	in := filmWithGap(t, "gap.mkv")
	info := probe(t, r, in)
	input, err := r.describe(t.Context(), info, in)
	if err != nil {
		t.Fatal(err)
	}
	for _, format := range []string{"mp4", "mkv", "mp3", "flac"} {
		s := to(format, Options{Copy: copyNever})
		args := []string{"-i", in, "-af", "asetpts=N/SR/TB,atrim=end=2.5", "-c:a", s.audio.encoder}
		if s.format.Kind == media.Audio {
			args = append(args, "-vn")
		}
		p := Params{Output: makeMedia(t, "out."+format, args...), Info: info, To: s}
		err := r.check(t.Context(), p, comparison{to: s, kept: s.mapStreams(info), in: input}, &Report{})
		if !errors.Is(err, ErrBadOutput) || !strings.Contains(err.Error(), "The audio track ends at 2.") {
			t.Errorf("%s: got %v, want %v and \"The audio track ends at 2.\" in it", format, err, ErrBadOutput)
		}
	}
}

func TestCheckFindsAGapInAFragmentedFile(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	in := filmWithGap(t, "gap.mp4", "-movflags", "frag_keyframe+empty_moov")
	p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: probe(t, r, in), To: to("mkv", Options{}), Threads: 1}
	if report, err := r.Convert(t.Context(), p, nil); err != nil || report.Copied != (Copying{Film: true}) {
		t.Errorf("copied %+v, %q, %v, want only the video copied", report.Copied, report.Notes, err)
	}
	if p.To = to("mkv", Options{Preset: "ultrafast"}); len(r.tracksToMend(t.Context(), p, description{Info: p.Info})) != 1 {
		t.Error("the gap is not found before the video is encoded")
	}
}

func TestNotesAreEmptyIfLanguagesAreOnlySpelledDifferently(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	args := []string{"-f", "lavfi", "-i", "color=s=32x32:r=5:d=1", "-f", "lavfi", "-i", "sine=d=1", "-map", "0"}
	for i, code := range append(slices.Sorted(maps.Keys(quickTimeLanguages)), "de", "pt-BR") {
		args = append(args, "-map", "1", "-metadata:s:a:"+strconv.Itoa(i), "language="+code)
	}
	in := makeMedia(t, "in.mkv", args...)
	for _, format := range []string{"mov", "mp4"} {
		p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: probe(t, r, in), To: to(format, Options{Copy: copyNever}), Threads: 1}
		if report, err := r.Convert(t.Context(), p, nil); err != nil || len(report.Notes) > 0 {
			t.Errorf("%s: got %q, %v, want none", format, report.Notes, err)
		}
	}
}

func TestNotesNameWhatTheCheckCannotSee(t *testing.T) {
	song := media.Info{Container: media.Ogg, Kind: media.Audio, Streams: []media.Stream{
		{Type: "audio", Codec: "vorbis", Channels: 2, SampleRate: 44100, Traits: media.Traits{Spliced: true}},
		{Index: 1, Type: "audio", Codec: "vorbis", Channels: 2, SampleRate: 44100, Traits: media.Traits{Unused: media.OtherProgramme}},
	}}
	s := to("aac", Options{})
	s.gapless.Samples = 44100
	checkPhrases(t, "notes", s.Notes(song), "several programmes", "tags of the first", "gapless", "!supports only one")
}

func TestCheckAcceptsTracksOfUnequalLength(t *testing.T) {
	const (
		late  = "V:red:d=30:r=5 -itsoffset 25 A:600"
		short = "V:red:d=6 A:600:d=6 A:300 -map 0 -map 1 -map 2"
	)
	for name, row := range map[string]struct {
		args    string
		to      Conversion
		seconds float64
		notes   []string
	}{
		"late.mkv":   {late, to("flac", Options{}), 2, nil},
		"short.mp4":  {short, to("mp4", Options{From: 3}), 3, []string{"end before"}},
		"only.mkv":   {"V:red:d=6 A:600", to("webm", Options{From: 3}), 3, []string{"end before"}},
		"live.mp4":   {short + " -movflags empty_moov", to("mkv", Options{From: 3}), 3, nil},
		"longer.mp4": {"V:red A:600 A:300:d=3 -map 0 -map 1 -map 2", to("mkv", Options{}), 3, []string{"video was copied", "audio was copied"}},
	} {
		t.Run(name, func(t *testing.T) {
			suite.Slow(t)
			r, in := newRunner(t, Limits{}), recorded(t, name, 2, row.args)
			report, err := r.Convert(t.Context(), Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: probe(t, r, in), To: row.to}, nil)
			if err != nil || !near(report.made.Duration, row.seconds, 0.2) || len(report.Notes) != len(row.notes) {
				t.Fatalf("got %+v, %q, %v, want %.0f s and %q", report.made, report.Notes, err, row.seconds, row.notes)
			}
			checkPhrases(t, "notes", report.Notes, row.notes...)
		})
	}
}

func TestCheckAcceptsACopyWhoseSubtitleEndsLast(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for _, end := range []string{"00:02,700", "10:00,000"} {
		in := recorded(t, "in.mkv", 2, "V:red A:600 -i "+writeFile(t, "text", []byte("1\n00:00:01,000 --> 00:"+end+"\nLong\n"))+" -c:a aac -c:s srt")
		report, err := r.Convert(t.Context(), Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: probe(t, r, in), To: to("mp4", Options{})}, nil)
		if err != nil || report.Copied != both {
			t.Errorf("until %s: got %q, %v, want a copy", end, report.Notes, err)
		}
	}
}
