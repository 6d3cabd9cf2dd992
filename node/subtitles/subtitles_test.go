package subtitles

import (
	"testing"
	"time"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/charset"
	"malla/node/media/subtitle"
)

func TestCuesOfOddFiles(t *testing.T) {
	cues := CuesOf(parseSubtitles("1\n00:00:01,000 --> 00:00:01,000\nuno\n\n2\n00:00:03,000 --> 00:00:03,000\ndos\n\n3\n01:00:00,000 --> 01:00:01,000\n\n\n", "srt"))
	if len(cues) != 2 || cues[0].To != 3*time.Second || cues[1].To != 8*time.Second {
		t.Errorf("got %+v, want length 2 and cues[0].To %v and cues[1].To %v", cues, 3*time.Second, 8*time.Second)
	}
	if got, want := cueText("uno\r\rSTYLE\x00\r\n\r\n --> <b onclick=x>dos</b>\n"), "uno\nSTYLE\n--&gt; &lt;b onclick=x&gt;dos</b>"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if many := FillEndTimes(make([]Cue, 1_000_000)); many[0].To != 5*time.Second { // in no time
		t.Errorf("%+v", many[0])
	}
	for text, want := range map[string]string{"\xcf\xf0\xe8\xe2\xe5\xf2": "Привет", "plain": "plain", "Привет\n\xcf\xf0": "Привет\nПр"} {
		if got := charset.ToUTF8([]byte(text), "rus"); got != want {
			t.Errorf("%q is read as %q, want %q", text, got, want)
		}
	}
}

func TestSubtitlesSurviveAPanicOfTheirParser(t *testing.T) {
	if _, err := (parserInput{ffmpegtest.Runner(t), (*subtitle.CaptionReader)(nil)}).Write(nil); err == nil {
		t.Error("got no error")
	}
}

func TestCuesOfWebVTTTracks(t *testing.T) {
	for text, want := range map[string]string{
		" \na<00:01.500><c> b</c>\n \n\nc":          "a b\nc",
		"<v.loud Ana><b.x y>a</b> <c-3po> it&#39;s": "<b>a</b> &lt;c-3po&gt; it's",
		"<ruby>東<rt>とう":                             "東(とう)",
	} {
		if got := CuesOf(parseSubtitles("WEBVTT\n\n00:01.000 --> 00:02.000\n"+text+"\n", "webvtt")); len(got) != 1 || got[0].Text != want {
			t.Errorf("%q: got %+v, want %q", text, got, want)
		}
	}
}
