package ffmpeg

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

func TestCaptionsAreReadAsText(t *testing.T) {
	r := newRunner(t, Limits{})
	srt := writeFile(t, "a.srt", []byte("1\n00:00:01,123 --> 00:00:02,456\nA <i>b</i> < c & d <font color=\"red\">red</font>\n\n"+
		"2\n00:00:03,000 --> 00:00:04,000\n{\\an8}ni\xf1o\ncaf\xe9 &amp; 3 > 2\n\n"))
	ass := writeFile(t, "b.ass", []byte(`[Script Info]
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
	in := makeMedia(t, "film.mkv", "-f", "lavfi", "-i", "testsrc2=size=64x48:rate=10:duration=5", "-sub_charenc_mode", "ignore", "-i", srt, "-i", ass,
		"-map", "0", "-map", "1", "-map", "2", "-c:v", "mpeg4", "-c:s", "copy", "-metadata:s:s:0", "language=spa")
	const ms = time.Millisecond
	want := map[int][]Cue{
		1: {{1123 * ms, 2456 * ms, "A <i>b</i> &lt; c &amp; d red", ""}, {3000 * ms, 4000 * ms, "niño\ncafé &amp; 3 &gt; 2", media.Top}},
		2: {{1500 * ms, 2500 * ms, "uno\n<b>dos</b> tres", ""}, {2500 * ms, 3500 * ms, "<i>Arriba</i>", media.Top}},
	}
	got, err := r.Captions(t.Context(), InputFile{Dir: filepath.Dir(in), Files: []string{filepath.Base(in)}, Info: probe(t, r, in)})
	if err != nil {
		t.Fatalf("%v%s", err, details(err))
	}
	for track := range want {
		if !slices.Equal(got[track], want[track]) {
			t.Errorf("track %d: %+v", track, got[track])
		}
	}
}

func TestChaptersAreRead(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	meta := writeFile(t, "meta", []byte(";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=0\nEND=1123\ntitle=Uno <b> & dos\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=1123\nEND=2000\n"))
	for _, name := range []string{"film.mkv", "film.mp4"} {
		in := makeMedia(t, name, "-i", meta, "-f", "lavfi", "-i", "testsrc2=size=64x48:rate=10:duration=2", "-map", "1", "-map_chapters", "0", "-c:v", "mpeg4")
		info := probe(t, r, in)
		got, err := r.Chapters(t.Context(), in, info, info.StartTime())
		if err != nil {
			t.Fatal(err)
		}
		if len(got) != 2 || got[0].Text != "Uno &lt;b&gt; &amp; dos" || got[1].Text != "2" || got[1].From != 1123*time.Millisecond {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestChaptersWithoutALengthLastUntilTheNext(t *testing.T) {
	r := newRunner(t, Limits{})
	meta := ";FFMETADATA1\n"
	for _, times := range []string{"START=0\nEND=0", "START=10\nEND=12", "START=20\nEND=20"} {
		meta += "[CHAPTER]\nTIMEBASE=1/1\n" + times + "\n"
	}
	in := makeMedia(t, "film.mkv", "-i", writeFile(t, "meta", []byte(meta)), "-f", "lavfi", "-i", "color=s=32x32:r=1:d=30", "-c:v", "mpeg4")
	all, err := r.Chapters(t.Context(), in, probe(t, r, in), 0)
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

func TestCuesOfOddFiles(t *testing.T) {
	cues := cuesOf(parseSubtitles("1\n00:00:01,000 --> 00:00:01,000\nuno\n\n2\n00:00:03,000 --> 00:00:03,000\ndos\n\n3\n01:00:00,000 --> 01:00:01,000\n\n\n", "srt"))
	if len(cues) != 2 || cues[0].To != 3*time.Second || cues[1].To != 8*time.Second {
		t.Errorf("got %+v, want length 2 and cues[0].To %v and cues[1].To %v", cues, 3*time.Second, 8*time.Second)
	}
	if got, want := cueText("uno\r\rSTYLE\x00\r\n\r\n --> <b onclick=x>dos</b>\n"), "uno\nSTYLE\n--&gt; &lt;b onclick=x&gt;dos</b>"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if many := fillEndTimes(make([]Cue, 1_000_000)); many[0].To != 5*time.Second { // in no time
		t.Errorf("%+v", many[0])
	}
	for text, want := range map[string]string{"\xcf\xf0\xe8\xe2\xe5\xf2": "Привет", "plain": "plain", "Привет\n\xcf\xf0": "Привет\nПр"} {
		if got := media.ToUTF8([]byte(text), "rus"); got != want {
			t.Errorf("%q is read as %q, want %q", text, got, want)
		}
	}
	args := strings.Join(captionArgs(InputFile{Dir: "/d", Files: []string{"in", "in.1"}, Info: richInfo}.cueSource()), " ")
	for _, want := range []string{"-protocol_whitelist file,concat", "-i concat:file:in|file:in.1 ", "-map 0:4 ", "-map 0:5 ", "-max_alloc"} {
		if !strings.Contains(args, want) {
			t.Errorf("no %q in %s", want, args)
		}
	}
	if strings.Contains(args, "-map 0:6") || strings.Contains(args, "EVIL") {
		t.Error(args)
	}
}
