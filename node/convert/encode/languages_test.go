package encode

import (
	"strings"
	"testing"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestLanguagesSelectTracksWholeAndInSegments(t *testing.T) {
	suite.Long(t)
	r, in := ffmpegtest.Runner(t), richFilm(t, "-g", "13")
	for want, o := range map[string]spec.Options{
		"a:aac:eng* s:subrip:fre": {AudioLanguages: "en", SubtitleLanguages: "fra"},
		"a:aac:eng* a:aac:spa":    {AudioLanguages: "en,es", SubtitleLanguages: "none"},
		"s:ass":                   {AudioLanguages: "none", SubtitleLanguages: "und"},
		"":                        {AudioLanguages: "none", SubtitleLanguages: "none"},
	} {
		copied := convertedTo(t, r, in, "mkv", o)
		o.Preset = "ultrafast"
		outputs := []string{copied}
		if want != "" {
			outputs = append(outputs, bothWays(t, r, in, spectest.To("mkv", o))...)
		} else if why := plan.New(spectest.To("mkv", o), ffmpegtest.Probe(t, r, in)).Splitter(1e9, nil).WhyUnsplit(); !strings.Contains(why, "attached files") {
			t.Errorf("got %q, want one piece because only attachments are left", why)
		}
		for _, out := range outputs {
			got := strings.NewReplacer("v:h264", "", "a:ttf", "", "v:mjpeg(cover)", "").Replace(tracks(ffmpegtest.Probe(t, r, out)))
			if strings.TrimSpace(got) != want {
				t.Errorf("%s: got %s, want %s", out, got, want)
			}
		}
	}
}
