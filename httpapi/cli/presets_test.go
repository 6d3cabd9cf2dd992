package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
	"malla/node/nodetest/suite"
)

func TestPresetOfAUserHidesTheBuiltInAV1(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		wantListed := func(want string) {
			t.Helper()
			var all []api.Preset
			if err := json.Unmarshal([]byte(r.ok("presets", "list", "--json")), &all); err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, p := range all {
				if p.HasName("av1") {
					got = append(got, p.Source+" "+p.Format)
				}
			}
			if strings.Join(got, ", ") != want {
				t.Errorf("got the presets %q named av1, want %q", got, want)
			}
		}
		admin := newShell(t)
		admin.env.Token = r.mesh.Node(0).Admin().Token
		admin.ok("presets", "save", "av1", "wav", "--everybody", "--server", r.mesh.Node(0).URL())
		wantListed("everybody wav")
		r.ok("presets", "save", "AV1", "mp3")
		r.ok("presets", "save", "av1", "flac")
		wantListed("own flac")

		r.songs("in/a.wav")
		r.ok("transcode", r.at("in"), r.at("out"), "--purpose", "av1")
		r.wantFiles("out", "a.flac")
		r.ok("put", r.at("in/a.wav"))
		if got := r.ok("convert", "a.wav", "--purpose", "av1", "--dry-run"); !strings.Contains(got, "a.wav to flac") {
			t.Errorf("got %q, want FLAC", got)
		}
		if got := r.ok("rules", "add", "av1", "--folder", "/", "--json"); !strings.Contains(got, `"format":"flac"`) {
			t.Errorf("got the rule %s, want FLAC", got)
		}

		r.ok("presets", "rename", "av1", "other")
		r.ok("presets", "rename", "other", "av1")
		r.ok("presets", "rm", "av1")
		admin.ok("presets", "rm", "av1", "--everybody", "--server", r.mesh.Node(0).URL())
		wantListed("built_in mkv")
		r.fails(exit.NotFound, "built-in", "presets", "rm", "av1")
	})
}
