package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"malla/node/nodetest/suite"
)

func TestTranscodeRepeatsOlderSurroundResultsOnce(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		records := transcodeRecords{dir: filepath.Join(r.env.ConfigDir, "transcoded")}
		for layout, want := range map[string]string{"5.1": "converted", "stereo": "skipped"} {
			r.makeMedia(layout+".flac", "-f lavfi -i anullsrc=d=0.3:cl="+layout) // silence has a low bit rate with any node
			in := r.at(layout + ".flac")
			for _, format := range []string{"m4a", "aac", "opus"} {
				out := in + "." + format
				r.ok("transcode", in, out)
				old := records.find(out)
				old.FullAudio = false
				if err := records.add(out, old); err != nil {
					t.Fatal(err)
				}
				for _, want := range []string{want, "skipped"} {
					if got := r.ok("transcode", in, out, "--json"); !strings.Contains(got, `"status":"`+want) {
						t.Errorf("%s: got %s, want it %s", out, got, want)
					}
				}
			}
		}
	})
}
