package convert

import (
	"bytes"
	"encoding/json"
	"errors"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert/encode"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

// converted converts a file in one piece, and returns the path of the result.
func (r *rig) converted(t *testing.T, path, format, options string) string {
	t.Helper()
	request, err := spec.NewRequest(format, json.RawMessage(options))
	if err != nil {
		t.Fatal(err)
	}
	files := ffmpeg.Params{Input: path, Output: filepath.Join(t.TempDir(), "result."+format), Info: ffmpegtest.Probe(t, ffmpegtest.Runner(t), path)}
	if _, err := r.cfg.Encoder.Convert(t.Context(), encode.Task{Params: files, Request: request}, nil); err != nil {
		t.Fatal(err)
	}
	return files.Output
}

func (r *rig) imported(t *testing.T, path string) state.Media {
	t.Helper()
	item, _, err := r.importer(t).Import(t.Context(), "u1", filepath.Base(path), r.Blob(path), false)
	if err != nil {
		t.Fatal(err)
	}
	return item
}

// numbersIn returns the numbers of the frames in both halves of a clip of [numbered].
func numbersIn(t *testing.T, clip api.Picture) (upper, lower []int) {
	t.Helper()
	decode := ffmpegtest.Command(t, "-i", "pipe:0", ffmpeg.FPSModeFlag, "passthrough", "-pix_fmt", "gray", "-f", "rawvideo", "pipe:1")
	decode.Stdin = bytes.NewReader(clip.Data) // only a file with its index first can be read from a pipe
	frames, err := decode.Output()
	if size := clip.Width * clip.Height; err != nil || len(frames) == 0 || len(frames)%(2*size) != 0 {
		t.Fatalf("a clip of twice %d×%d has %d bytes of frames: %v", clip.Width, clip.Height, len(frames), err)
	}
	for half := range slices.Chunk(frames, clip.Width*clip.Height) {
		n := 0
		for bit := range 8 {
			n |= int(half[clip.Height/2*clip.Width+(2*bit+1)*clip.Width/16]>>7) << bit
		}
		if len(upper) == len(lower) {
			upper = append(upper, n)
		} else {
			lower = append(lower, n)
		}
	}
	return upper, lower
}

func TestCompareShowsTheFrameThatTheResultWasMadeFrom(t *testing.T) {
	suite.Slow(t)
	r, scratch := newSampleRig(t)
	for _, row := range []struct {
		name, file, args string
		format, options  string
		frame            int // of the input, at 2.02 s of the result
	}{
		{"trim and crop", "a.mkv", "-x264-params open-gop=1", "mp4", `{"from": 3.01, "to": 9, "crop": "12:24:0:0"}`, 126},
		{"trim and fewer frames", "b.mp4", "", "mkv", `{"from": 1.53, "fps": 10}`, 88},
		{"more frames", "c.mkv", "", "mp4", `{"fps": 60}`, 50},
		{"copy", "d.mkv", "", "mp4", `{}`, 50},
		{"late video", "e.mkv", "-vf setpts=PTS+0.4/TB " + ffmpeg.FPSModeFlag + " passthrough", "mkv", `{"fps": 15}`, 40},
		{"late video into MP4", "f.mkv", "-vf setpts=PTS+0.4/TB " + ffmpeg.FPSModeFlag + " passthrough", "mp4", `{"fps": 15}`, 40},
		{"variable rate", "g.mkv", "-vf select=not(between(mod(n\\,20)\\,7\\,11)) " + ffmpeg.FPSModeFlag + " vfr", "mkv", `{"crf": 30}`, 46},
		{"interlaced stream", "h.ts", "-c:v mpeg2video -bf 2 -flags +ildct+ilme -vf setfield=tff", "mp4", `{"from": 2}`, 100},
		{"fields become frames", "i.mkv", "-flags +ildct+ilme -vf setfield=tff", "mkv", `{"scan_type": "tff", "fps": 50}`, 50},
		{"HDR stays", "j.mp4", "-pix_fmt yuv420p10le " + ffmpegtest.HDRTags, "mkv",
			`{"video_codec": "hevc", "hdr": "keep", "preset": "ultrafast"}`, 50},
		{"AVI", "k.avi", "-c:v mpeg4 -c:a mp3", "avi", `{"from": 1}`, 75},
		{"size", "l.mp4", "", "mp4", `{"size_mb": 0.3, "from": 1}`, 75},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "trim and crop")
			begins := 2.02
			if row.name == "variable rate" { // frame 46 stays until frame 52, and the delay of AAC may move both by 21 ms
				begins = 46.0/25 + 0.021
			}
			inputs := []string{"-f", "lavfi", "-i", numbered, "-f", "lavfi", "-i", "sine=d=10:r=48000", "-g", "40", "-c:a", "aac"}
			path := ffmpegtest.Make(t, row.file, append(inputs, strings.Fields(row.args)...)...)
			result := ItemVideo(r.imported(t, r.converted(t, path, row.format, row.options)))
			for kind, original := range map[string]Video{"item": ItemVideo(r.imported(t, path)), "file": DiskVideo(path)} {
				c := Comparison{original, result, row.format, []byte(row.options)}
				for _, at := range suite.Size([]float64{2.02}, []float64{0, 2.02, 99}) {
					got, err := r.Compare(t.Context(), c, api.PreviewQuery{At: &at})
					if err != nil {
						t.Fatalf("%s at %v s: %v", kind, at, err)
					}
					before, after := numberIn(t, got.Original), numberIn(t, got.Result)
					isElsewhere := at == 2.02 && (math.Abs(float64(after-row.frame)) > 2 || math.Abs(got.At-begins) > 0.1)
					if before != after || isElsewhere {
						t.Errorf("%s at %v s: got frame %d of the original and %d of the result at %v s", kind, at, before, after, got.At)
					}
				}
				got, err := r.Compare(t.Context(), c, api.PreviewQuery{Motion: true})
				if err != nil {
					t.Fatalf("%s in motion: %v", kind, err)
				}
				if upper, lower := numbersIn(t, got.Motion); !slices.Equal(upper, lower) || upper[len(upper)-1]-upper[0] < 70 {
					t.Errorf("%s in motion: got frames %v above %v, want the same three seconds", kind, upper, lower)
				}
				if strings.Contains(row.options, "crop") && (got.Crop != [4]float64{0.125, 0.25} || math.Abs(got.Seconds-6) > 0.1) {
					t.Errorf("%s: got the crop %v and %v s, want an eighth, a quarter and 6 s", kind, got.Crop, got.Seconds)
				}
			}
		})
	}
	gone := DiskVideo(filepath.Join(scratch, "gone.mkv"))
	if _, err := r.Compare(t.Context(), Comparison{Original: gone, Result: gone}, api.PreviewQuery{}); !errors.Is(err, state.ErrConflict) {
		t.Errorf("a missing file: got %v, want a conflict", err)
	}
	if left, _ := os.ReadDir(scratch); len(left) > 0 || len(r.previewing) > 0 {
		t.Errorf("comparisons left %v, or a place", left)
	}
}

func TestPreviewInMotionHasTheSameFramesInBothHalves(t *testing.T) {
	suite.Long(t)
	r, _ := newSampleRig(t)
	item := r.add(t, "film.mkv", "-f", "lavfi", "-i", numbered, "-g", "40")
	for options, first := range map[string]int{`{"crop": "12:24:0:0"}`: 100, `{}`: 100, `{"fps": 10}`: 101} {
		ask := state.Conversion{Format: "mp4", Options: []byte(options)}
		got, err := r.Preview(t.Context(), item, ask, api.PreviewQuery{At: new(4.0), Motion: true})
		if err != nil || got.Original.Data != nil || got.Motion.Type != "video/mp4" {
			t.Fatalf("%s: got %s, %v, want only a clip", options, got.Motion.Type, err)
		}
		if upper, lower := numbersIn(t, got.Motion); !slices.Equal(upper, lower) || upper[0] != first || upper[len(upper)-1] < 172 {
			t.Errorf("%s: got frames %v above %v, want three seconds from frame %d", options, upper, lower, first)
		}
	}
}
