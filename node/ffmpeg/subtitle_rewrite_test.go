package ffmpeg

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// cueList describes cues with their times in whole seconds.
func cueList(cues []Cue) string {
	var all []string
	for _, c := range cues {
		all = append(all, fmt.Sprintf("%.0f-%.0f %s%s", c.From.Seconds(), c.To.Seconds(), strings.ReplaceAll(c.Text, "\n", "/"), c.Place))
	}
	return strings.Join(all, ", ")
}

// onlyCues returns the only text track of a file.
func onlyCues(t *testing.T, r *Runner, path string) (media.Stream, []Cue) {
	t.Helper()
	info := probe(t, r, path)
	all, err := r.Captions(t.Context(), InputFile{Dir: filepath.Dir(path), Files: []string{filepath.Base(path)}, Info: info})
	if err != nil || len(all) != 1 {
		t.Fatalf("%s: got %d tracks, want 1: %v%s", filepath.Base(path), len(all), err, details(err))
	}
	track := info.TextTracks()[0]
	return track, all[track.Index]
}

var signs = map[string]string{
	"ass": `[Script Info]
ScriptType: v4.00+

[V4+ Styles]
Format: Name, Alignment
Style: Default,2
Style: Sign,8

[Events]
Format: Layer, Start, End, Style, Name, MarginL, MarginR, MarginV, Effect, Text
Dialogue: 0,0:00:01.00,0:00:05.00,Sign,,0,0,0,,Bakery
Dialogue: 0,0:00:01.00,0:00:05.00,Default,,0,0,0,,{\p1}m 0 0 l 100 0 100 50{\p0}
Dialogue: 0,0:00:03.00,0:00:04.00,Default,,0,0,0,,Tea & {\i1}rolls
`,
	"srt":    "1\n00:00:01,000 --> 00:00:05,000\n{\\an8}Bakery\n\n2\n00:00:03,000 --> 00:00:04,000\nTea & <i>rolls</i>\n\n",
	"webvtt": "WEBVTT\n\n00:01.000 --> 00:05.000 line:0\nBakery\n\norder\n00:03.000 --> 00:04.000\n<v Ana>Tea &amp; <i.loud>rolls</i>\n",
}

const (
	signsPlaced = "1-5 Bakery line:0, 3-4 Tea &amp; <i>rolls</i>"
	signsJoined = "1-3 Bakery, 3-4 Bakery/Tea &amp; <i>rolls</i>, 4-5 Bakery"
)

func TestSubtitlesThatOverlapAreJoined(t *testing.T) {
	for format, text := range signs {
		cues := cuesOf(parseSubtitles(text, format))
		if got := cueList(cues); got != signsPlaced {
			t.Errorf("%s: got %s, want %s", format, got, signsPlaced)
		}
		if got := cueList(oneAtATime(cues)); got != signsJoined {
			t.Errorf("%s: got %s, want %s", format, got, signsJoined)
		}
	}
}

func TestSubtitlesOfOrdinaryFilmsAreNotReadTwice(t *testing.T) {
	in := description{tracks: []media.TrackTimes{{Cues: []media.Period{{From: 1, To: 2}, {From: 2, To: 3}}}}}
	sub := Subtitle{Stream: media.Stream{Codec: "subrip"}, Encoder: "mov_text"}
	if sub.mayNeedRewrite(in) {
		t.Error("plain subtitles are extracted first")
	}
	if in.tracks[0].Cues[0].To = 2.5; !sub.mayNeedRewrite(in) {
		t.Error("overlapping subtitles are left to FFmpeg")
	}
}

func TestSubtitlesKeepTimesPlacesAndFlags(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for format, text := range signs {
		in := makeMedia(t, "in.mkv", "-f", "lavfi", "-i", "color=size=64x48:rate=10:duration=6", "-f", "lavfi", "-i", "sine=duration=6", "-f", format, "-i", writeFile(t, "signs", []byte(text)),
			"-c:v", "mpeg4", "-g", "30", "-c:s", "copy", "-metadata:s:s", "language=spa", "-disposition:s", "forced+hearing_impaired")
		for _, row := range suite.Rows(1, []struct {
			to   Conversion
			want string
		}{
			{to("mp4", Options{}), signsJoined}, {to("webm", Options{}), signsPlaced}, {to("mkv", Options{}), signsPlaced},
			{to("webm", Options{From: 2, To: 5}), "1-2 Tea &amp; <i>rolls</i>"},
		}) {
			for _, out := range bothWays(t, r, in, row.to) {
				if s, cues := onlyCues(t, r, out); cueList(cues) != row.want || s.Language != "spa" || !s.Forced || !s.HearingImpaired {
					t.Errorf("%s in %s: got %s (%s, %s), want %s", format, filepath.Base(out), cueList(cues), s.Language, s.Encode(), row.want)
				}
			}
		}
	}
}

// captionedVideo makes a video that shows HELLO from 1 s to 3 s. It is encoded with B-frames, so
// the letters are stored out of order. The later pairs of bytes are sent meanwhile.
func captionedVideo(t *testing.T, name, encoder string, later ...string) string {
	said := map[int]string{10: "\x94\x20", 11: "\x94\x70", 12: "\xc8\x45", 13: "\x4c\x4c", 14: "\x4f\x80", 30: "\x94\x2f", 31: "\x94\x2f", 90: "\x94\x2c"}
	for i, pair := range later {
		said[40+i] = pair
	}
	delimiter := []byte("\x00\x00\x00\x01\x09")
	frames := bytes.Split(readFile(t, makeMedia(t, "plain.h264", "-f", "lavfi", "-i", "color=size=64x48:rate=30:duration=4", "-preset", "ultrafast", "-x264-params", "aud=1")), delimiter)
	for n, frame := range frames[1:] {
		frames[1+n] = slices.Concat(frame[:1], []byte("\x00\x00\x01\x06\x04\x0e\xb5\x00\x31GA94\x03\x41\xff\xfc"+(said[n] + "\x80\x80")[:2]+"\xff\x80"), frame[1:])
	}
	return makeMedia(t, name, "-r", "30", "-i", writeFile(t, "cc.h264", bytes.Join(frames, delimiter)), "-f", "lavfi", "-i", "sine=duration=4", "-c:v", encoder, "-bf", "2", "-g", "60")
}

func TestSubtitlesFromClosedCaptions(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for name, encoder := range map[string]string{"in.ts": "mpeg2video", "in.mp4": "libx264"} {
		in := captionedVideo(t, name, encoder)
		wantHello := func(at float64, paths ...string) {
			t.Helper()
			for _, path := range paths {
				if _, c := onlyCues(t, r, path); len(c) != 1 || c[0].Text != "HELLO" || !near(c[0].From.Seconds(), at, 0.05) || !near(c[0].To.Seconds(), at+2, 0.05) {
					t.Errorf("%s as %s: got %v, want HELLO at %v s", name, filepath.Base(path), c, at)
				}
			}
		}
		p := Params{Input: in, Output: filepath.Join(t.TempDir(), "remuxed"), Info: probe(t, r, in)}
		if _, err := r.Remux(t.Context(), p); err != nil {
			t.Fatal(err)
		}
		wantHello(1, in, p.Output)
		for _, c := range suite.Rows(2, []Conversion{to("webm", Options{}), to("mp4", Options{Copy: copyNever}), to("mp4", Options{FPS: 24}),
			to("mkv", Options{VideoCodec: x265.Name}), to("webm", Options{From: 0.5})}) {
			wantHello(1-c.from, bothWays(t, r, in, c)...)
		}
		for format, lost := range map[string]bool{"webm": false, "avi": true} {
			p.To = to(format, Options{})
			if report, err := r.Convert(t.Context(), p, nil); err != nil || strings.Contains(fmt.Sprint(report.Notes), "captions") != lost {
				t.Errorf("%s: got the notes %q, %v", format, report.Notes, err)
			}
		}
	}
}

func TestSubtitlesFromEveryCaptionChannel(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r, in := newRunner(t, Limits{}), captionedVideo(t, "in.mp4", "libx264", "\x1c\x29", "HO", "LA")
	for _, c := range []Conversion{to("webm", Options{}), to("mp4", Options{VideoCodec: mpeg4.Name}), to("mkv", Options{VideoCodec: mpeg4.Name})} {
		for _, out := range bothWays(t, r, in, c) {
			tracks, data := probe(t, r, out).TextTracks(), string(readFile(t, out))
			if len(tracks) != 2 || tracks[1].Title != "CC 2" || !strings.Contains(data, "HELLO") || !strings.Contains(data, "HOLA") {
				t.Errorf("%s: got %+v, want both channels", filepath.Base(out), tracks)
			}
			if last := probe(t, r, out); last.Duration > 4.2 || last.Main().Outlasted {
				t.Errorf("%s: a caption outlasts the film", filepath.Base(out))
			}
		}
	}
}

func TestSubtitlesKeepTheirTextAndColours(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	const event, red = "Dialogue: 0,0:00:05.00,0:00:06.00,Default,,0,0,0,,", "1\n00:00:01,000 --> 00:00:02,000\n<font color=\"#fe1234\">Red</font> white\n\n"
	for _, row := range []struct{ format, text, to, want string }{
		{"ass", signs["ass"] + event + "<In French> rock&notroll {\n", "mp4", "<In French> rock&notroll {"},
		{"ass", signs["ass"] + event + `00:00:01,000 --> 00:00:02,000\N1984` + "\n", "mp4", "00:00:01,000 --> 00:00:02,000\n1984"},
		{"webvtt", signs["webvtt"] + "\n00:05.000 --> 00:06.000\n&lt;b&gt; &amp;lt;\n", "mp4", "<b> &lt;"},
		{"webvtt", signs["webvtt"] + "\n00:05.000 --> 00:06.000\n&lt;b&gt; &amp;lt;\n", "webm", "&lt;b&gt; &amp;lt;"},
		{"srt", red, "mp4", "\xfe\x12\x34\xff"}, {"srt", red, "mov", "Red white"}, {"srt", red, "webm", "lost their colours"},
	} {
		in := makeMedia(t, "in.mkv", "-f", "lavfi", "-i", "color=size=64x48:rate=2:duration=6", "-f", row.format, "-i", writeFile(t, "text", []byte(row.text)), "-c:v", "mpeg4", "-c:s", "copy")
		p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: probe(t, r, in), To: to(row.to, Options{})}
		if report, err := r.Convert(t.Context(), p, nil); err != nil || !strings.Contains(fmt.Sprint(report.Notes, string(readFile(t, p.Output))), row.want) {
			t.Errorf("%s to %s lacks %q: %q, %v", row.format, row.to, row.want, report.Notes, err)
		}
	}
}

func TestSubtitlesSurviveAPanicOfTheirParser(t *testing.T) {
	if _, err := (parserInput{newRunner(t, Limits{}), (*media.CaptionReader)(nil)}).Write(nil); err == nil {
		t.Error("got no error")
	}
}

func FuzzCues(f *testing.F) {
	for _, text := range signs {
		f.Add(text + `<font color="#ff0000">&lt;a&#10;&#10;</font>`)
	}
	allowed := strings.NewReplacer("<i>", "", "</i>", "", "<b>", "", "</b>", "", "<u>", "", "</u>", "")
	f.Fuzz(func(t *testing.T, text string) {
		for format := range signs {
			track, _ := markColours(parseSubtitles(text, format))
			cues := cuesOf(track)
			for _, c := range cues {
				if strings.ContainsAny(allowed.Replace(c.Text)+string(c.Place), "<>\r") || strings.Contains(c.Text, "\n\n") {
					t.Errorf("the cue %q has markup", c.Text)
				}
			}
			subRipFile(oneAtATime(cues), assText)
		}
	})
}
