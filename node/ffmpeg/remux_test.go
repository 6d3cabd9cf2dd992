package ffmpeg

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/nodetest/suite"
)

// TestFilmsThatCannotBeCutAreRefitted looks whether the copy of each kind can be entered.
func TestFilmsThatCannotBeCutAreRefitted(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	x264 := []string{"-c:v", "libx264", "-preset", "veryfast"}
	for name, row := range map[string]struct {
		make  []string
		spoil func([]byte) []byte
	}{
		"in.ts":   {make: of(x264...)},
		"in.flv":  {make: of(with(x264, "-ar", "44100")...)},
		"in.mpg":  {make: of("-r", "25")},
		"in.rm":   {make: of("-c:v", "rv20", "-s", "64x48")},
		"in.wtv":  {make: of("-r", "25")},
		"in.wmv":  {make: of()},
		"in.264":  {make: of(with(x264, "-bf", "0", "-an", "-f", "h264")...)},
		"in.ogv":  {make: of("-c:v", "libtheora")},
		"in.avi":  {of("-c:v", "mpeg4"), func(b []byte) []byte { return b[:bytes.LastIndex(b, []byte("idx1"))] }},
		"b.avi":   {make: of(x264...)},
		"cut.mkv": {of(x264...), func(b []byte) []byte { return b[:len(b)*3/4] }},
	} {
		t.Run(strings.ReplaceAll(name, ".", "_"), func(t *testing.T) {
			t.Parallel()
			in := makeMedia(t, name, row.make...)
			if row.spoil != nil {
				if err := os.WriteFile(in, row.spoil(readFile(t, in)), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			info := probe(t, r, in)
			out := filepath.Join(t.TempDir(), "out.mkv")
			if _, err := r.Remux(t.Context(), Params{Input: in, Output: out, Info: info}); err != nil {
				t.Fatalf("%v%s", err, details(err))
			}
			info = probe(t, r, out)
			x := index(t, r, out, info)
			if x.Unfit != "" || len(x.Pictures) < 30 || len(x.Keys) == 0 {
				t.Errorf("%d pictures, %d keys, %s, want x.Unfit empty and at least 30 Pictures and some Keys", len(x.Pictures), len(x.Keys), x.Unfit)
			}
		})
	}
}
