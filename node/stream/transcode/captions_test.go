package transcode

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/node/convert/plan/plantest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/media/subtitle"
	"malla/node/nodetest/suite"
	"malla/node/subtitles"
)

func TestCaptionsAreReadAsText(t *testing.T) {
	r := ffmpegtest.Runner(t)
	srt := mediatest.Write(t, "a.srt", []byte("1\n00:00:01,123 --> 00:00:02,456\nA <i>b</i> < c & d <font color=\"red\">red</font>\n\n"+
		"2\n00:00:03,000 --> 00:00:04,000\n{\\an8}ni\xf1o\ncaf\xe9 &amp; 3 > 2\n\n"))
	ass := mediatest.Write(t, "b.ass", []byte(`[Script Info]
ScriptType: v4.00+

[V4+ Styles]
Format: Name, Fontname, Fontsize, Italic, Alignment
Style: Default,Arial,20,0,2
Style: Top,Arial,20,1,8

[Events]
Format: Layer, Start, End, Style, Name, MarginL, MarginR, MarginV, Effect, Text
Dialogue: 1,0:00:02.50,0:00:03.50,Top,,0,0,0,,Arriba
Dialogue: 0,0:00:01.50,0:00:02.50,Default,,0,0,0,,{\k20}u{\k20}no\N\N{\b1}dos{\b0}\htres
Dialogue: 1,0:00:01.50,0:00:02.50,Default,,0,0,0,,{\k20}u{\k20}no\N\N{\b1}dos{\b0}\htres
Dialogue: 0,0:00:03.50,0:00:04.50,Default,,0,0,0,,{\p1}m 0 0 l 100 0 100 100{\p0}
`))
	in := ffmpegtest.Make(t, "film.mkv", "-f", "lavfi", "-i", "testsrc2=size=64x48:rate=10:duration=5", "-sub_charenc_mode", "ignore", "-i", srt, "-i", ass,
		"-map", "0", "-map", "1", "-map", "2", "-c:v", "mpeg4", "-c:s", "copy", "-metadata:s:s:0", "language=spa")
	const ms = time.Millisecond
	want := map[int][]subtitles.Cue{
		1: {
			{From: 1123 * ms, To: 2456 * ms, Text: "A <i>b</i> &lt; c &amp; d red"},
			{From: 3000 * ms, To: 4000 * ms, Text: "niño\ncafé &amp; 3 &gt; 2", Place: subtitle.Top},
		},
		2: {
			{From: 1500 * ms, To: 2500 * ms, Text: "uno\n<b>dos</b> tres"},
			{From: 2500 * ms, To: 3500 * ms, Text: "<i>Arriba</i>", Place: subtitle.Top},
		},
	}
	got, err := New(r).Captions(t.Context(), ffmpeg.InputFile{Dir: filepath.Dir(in), Files: []string{filepath.Base(in)}, Info: ffmpegtest.Probe(t, r, in)})
	if err != nil {
		t.Fatalf("%v%s", err, ffmpegtest.Details(err))
	}
	for track := range want {
		if !slices.Equal(got[track], want[track]) {
			t.Errorf("track %d: %+v", track, got[track])
		}
	}
}

func TestChaptersAreRead(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	meta := mediatest.Write(t, "meta", []byte(";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=0\nEND=1123\ntitle=Uno <b> & dos\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=1123\nEND=2000\n"))
	for _, name := range []string{"film.mkv", "film.mp4"} {
		in := ffmpegtest.Make(t, name, "-i", meta, "-f", "lavfi", "-i", "testsrc2=size=64x48:rate=10:duration=2",
			"-map", "1", "-map_chapters", "0", "-c:v", "mpeg4")
		info := ffmpegtest.Probe(t, r, in)
		got, err := New(r).Chapters(t.Context(), in, info, info.StartTime())
		if err != nil {
			t.Fatal(err)
		}
		if len(got) != 2 || got[0].Text != "Uno &lt;b&gt; &amp; dos" || got[1].Text != "2" || got[1].From != 1123*time.Millisecond {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestChaptersWithoutALengthLastUntilTheNext(t *testing.T) {
	r := ffmpegtest.Runner(t)
	meta := ";FFMETADATA1\n"
	for _, times := range []string{"START=0\nEND=0", "START=10\nEND=12", "START=20\nEND=20"} {
		meta += "[CHAPTER]\nTIMEBASE=1/1\n" + times + "\n"
	}
	in := ffmpegtest.Make(t, "film.mkv", "-i", mediatest.Write(t, "meta", []byte(meta)), "-f", "lavfi", "-i", "color=s=32x32:r=1:d=30", "-c:v", "mpeg4")
	all, err := New(r).Chapters(t.Context(), in, ffmpegtest.Probe(t, r, in), 0)
	if err != nil {
		t.Fatal(err)
	}
	var got []float64
	for _, c := range all {
		got = append(got, c.To.Seconds())
	}
	if want := []float64{10, 12, 30}; !slices.Equal(got, want) {
		t.Errorf("got the ends %v, want %v", got, want)
	}
}

func TestSubtitlesDoNotEndWhereTheSystemKilledFFmpeg(t *testing.T) {
	suite.Slow(t)
	srt := mediatest.Write(t, "a.srt", []byte("1\n00:00:01,000 --> 00:00:02,000\nOne\n\n2\n00:00:03,000 --> 00:00:04,000\nTwo\n\n"))
	film := ffmpegtest.Make(t, "a.mkv", "-f", "lavfi", "-i", "testsrc2=size=64x48:rate=10:duration=5",
		"-i", srt, "-map", "0", "-map", "1", "-c:v", "mpeg4", "-c:s", "copy")
	r := ffmpegtest.Runner(t)
	v := ffmpeg.InputFile{Dir: filepath.Dir(film), Files: []string{filepath.Base(film)}, Info: ffmpegtest.Probe(t, r, film)}
	for end, want := range map[string]error{"kill -KILL $$": ffmpeg.ErrMemory, "kill -TERM $$": ffmpeg.ErrBusy, "echo 'Invalid data found' >&2; exit 1": nil} {
		r := ffmpegtest.WithFFmpeg(t, `"$real" "$@"; `+end) // some texts are there by then
		if got, err := New(r).Captions(t.Context(), v); !errors.Is(err, want) || err == nil && len(got[1]) != 2 {
			t.Errorf("%s: %v, %v", end, got, err)
		}
	}
}

func TestCaptionsAreReadOnlyFromTextTracks(t *testing.T) {
	written := filepath.Join(t.TempDir(), "args")
	r := ffmpegtest.WithFFmpeg(t, `echo "$@" >'`+written+`'; kill -TERM $$`)
	if _, err := New(r).Captions(t.Context(), ffmpeg.InputFile{Dir: t.TempDir(), Files: []string{"in", "in.1"},
		Info: plantest.RichFilm}); !errors.Is(err, ffmpeg.ErrBusy) {
		t.Fatalf("got %v, want %v", err, ffmpeg.ErrBusy)
	}
	args := string(mediatest.Read(t, written))
	for _, want := range []string{"-protocol_whitelist file,concat", "-i concat:file:in|file:in.1 ", "-map 0:4 ", "-map 0:5 ", "-max_alloc"} {
		if !strings.Contains(args, want) {
			t.Errorf("no %q in %s", want, args)
		}
	}
	if strings.Contains(args, "-map 0:6") || strings.Contains(args, "EVIL") {
		t.Error(args)
	}
}
