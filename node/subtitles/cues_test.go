package subtitles_test

import (
	"strings"
	"testing"

	"malla/node/subtitles"
	"malla/node/subtitles/subtitlestest"
)

func TestSubtitlesThatOverlapAreJoined(t *testing.T) {
	for format, text := range subtitlestest.Signs {
		cues := subtitles.CuesOf(subtitles.Parse(text, format))
		if got := subtitlestest.CueList(cues); got != subtitlestest.SignsPlaced {
			t.Errorf("%s: got %s, want %s", format, got, subtitlestest.SignsPlaced)
		}
		if got := subtitlestest.CueList(subtitles.OneAtATime(cues)); got != subtitlestest.SignsJoined {
			t.Errorf("%s: got %s, want %s", format, got, subtitlestest.SignsJoined)
		}
	}
}

func FuzzCues(f *testing.F) {
	for _, text := range subtitlestest.Signs {
		f.Add(text + `<font color="#ff0000">&lt;a&#10;&#10;</font>`)
	}
	allowed := strings.NewReplacer("<i>", "", "</i>", "", "<b>", "", "</b>", "", "<u>", "", "</u>", "")
	f.Fuzz(func(t *testing.T, text string) {
		for format := range subtitlestest.Signs {
			track, _ := subtitles.MarkColours(subtitles.Parse(text, format))
			cues := subtitles.CuesOf(track)
			for _, c := range cues {
				if strings.ContainsAny(allowed.Replace(c.Text)+string(c.Place), "<>\r") || strings.Contains(c.Text, "\n\n") {
					t.Errorf("the cue %q has markup", c.Text)
				}
			}
			subtitles.SubRip(subtitles.OneAtATime(cues), subtitles.ASSText)
		}
	})
}
