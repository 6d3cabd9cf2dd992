package ffmpeg

import (
	"path/filepath"
	"testing"

	"malla/node/nodetest/suite"
)

// TestEditListHidesTrimmedFrames: a film that was trimmed on a phone still has all from the key picture
// before the cut on, and tells players to begin later. Here that part is dark.
func TestEditListHidesTrimmedFrames(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	whole := makeMedia(t, "whole.mp4", "-f", "lavfi", "-i", "color=black:size=64x48:rate=25:duration=1", "-f", "lavfi", "-i", "color=white:size=64x48:rate=25:duration=3",
		"-filter_complex", "concat", "-c:v", "libx264", "-bf", "2", "-g", "45", "-sc_threshold", "0", "-pix_fmt", "yuv420p")
	in := makeMedia(t, "in.mp4", "-ss", "1.2", "-i", whole, "-c", "copy")
	info := probe(t, r, in)
	seen, err := r.Look(t.Context(), InputFile{Dir: filepath.Dir(in), Files: []string{"in.mp4"}, Info: info})
	if err != nil || len(seen.Scenes) == 0 || len(seen.Thumbs) == 0 {
		t.Fatalf("%+v, %v, want some Scenes and some Thumbs", seen, err)
	}
	if seen.Scenes[0].Y[0] < 200 || seen.Thumbs[0].Y[0] < 200 {
		t.Error("the poster is from before the cut")
	}
	made := map[string]string{"in pieces": inPieces(t, r, in, "mkv")}
	for _, format := range []string{"mp4", "mkv", "avi"} {
		made[format] = filepath.Join(t.TempDir(), "out."+format)
		convert(t, r, Params{Input: in, Info: info, Output: made[format], To: to(format, Options{}), Threads: 1})
	}
	for name, path := range made {
		all := pictures(t, path)
		if len(all) < 69 || len(all) > 71 || all[0][0] < 200 {
			t.Errorf("%s: %d pictures, the first as light as %d, want length from 69 to 71 and all[0][0] at least 200",
				name, len(all), all[0][0])
		}
	}
}
