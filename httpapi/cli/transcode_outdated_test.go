package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi/cli/local"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestTranscodeRepeatsOlderSurroundResultsOnce(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		for layout, want := range map[string]string{"5.1": "converted", "stereo": "skipped"} {
			r.makeMedia(layout+".flac", "-f lavfi -i anullsrc=d=0.3:cl="+layout) // silence has a low bit rate with any node
			in := r.at(layout + ".flac")
			for _, format := range []string{"m4a", "aac", "opus"} {
				out := in + "." + format
				r.ok("transcode", in, out)
				r.dropFromRecord(out, `,"full_audio":true`)
				for _, want := range []string{want, "skipped"} {
					if got := r.ok("transcode", in, out, "--json"); !strings.Contains(got, `"status":"`+want) {
						t.Errorf("%s: got %s, want it %s", out, got, want)
					}
				}
			}
		}
	})
}

// dropFromRecord removes a field from the record of a result, as if an older malla had written it.
func (r *transcodeRig) dropFromRecord(result, field string) {
	r.t.Helper()
	path, err := filepath.EvalSymlinks(result)
	if err != nil {
		r.t.Fatal(err)
	}
	name := local.ShortHash(path)
	file := filepath.Join(r.env.ConfigDir, "transcoded", name[:3]+".jsonl")

	lines := strings.Split(string(mediatest.Read(r.t, file)), "\n")
	for i, line := range lines {
		if strings.Contains(line, name) {
			lines[i] = strings.Replace(line, field, "", 1)
		}
	}
	lays(r.t, file, []byte(strings.Join(lines, "\n")))
}
