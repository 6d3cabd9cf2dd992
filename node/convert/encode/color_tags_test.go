package encode

import (
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"malla/node/convert/proof"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

// These fail only with FFmpeg 7 and later.
func TestColorTagsThatFiltersRefuseAreConverted(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	for name, tags := range ffmpegtest.OddColors {
		t.Run(name, func(t *testing.T) {
			if ffmpegtest.IsVersion5() {
				suite.LongExcept(t, "YCgCo")
			}
			in := ffmpegtest.WithColors(t, tags)
			source := ffmpegtest.Probe(t, r, in)
			wantMatrix := map[string]string{"YCgCo": "ycgco", "constant luminance": "bt2020c"}[name]
			for _, out := range bothWays(t, r, in, spectest.To("mkv", spec.Options{Preset: "ultrafast", Crop: "0:16:0:0"})) {
				if got := ffmpegtest.Probe(t, r, out).Main().Color.Matrix; wantMatrix != "" && got != wantMatrix {
					t.Errorf("%s: got the matrix %q, want %q", filepath.Base(out), got, wantMatrix)
				}
			}

			task := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: source, Threads: 1}, Score: true}
			task.Request = spectest.To("mkv", spec.Options{Preset: "ultrafast", HDR: spec.HDRKeep})
			report, err := New(r).Convert(t.Context(), task, nil)
			if err != nil || report.SSIM < 0.99 {
				t.Fatalf("got the SSIM %v and %v%s, want nearly 1", report.SSIM, err, ffmpegtest.Details(err))
			}
			if _, err := New(r).Prove(t.Context(), task.Params, proof.Claim{Made: report.Output}, func(ffmpeg.Progress) {}); err != nil {
				t.Errorf("compare with the original: %v%s", err, ffmpegtest.Details(err))
			}
			frame, err := New(r).greyFrame(t.Context(), newAttempt(task), 1)
			if err != nil || len(frame) == 0 || slices.Min(frame) < 100 || slices.Max(frame) > 150 {
				t.Errorf("look for black bars: got %d pixels and %v, want a grey frame", len(frame), err)
			}
		})
	}
}

// This fails only with FFmpeg 7 and later.
func TestColorTagsOfVP9MayHaveAReservedMatrix(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.ivf", "-f", "lavfi", "-i", "color=gray:size=64x64:rate=5:duration=1", "-c:v", "libvpx-vp9",
		"-bsf:v", "vp9_metadata=color_space=6")
	in = ffmpegtest.Make(t, "in.webm", "-i", in, "-c", "copy")
	if got := ffmpegtest.Probe(t, r, in).Main().Color.Matrix; got != media.ReservedColor {
		t.Fatalf("the source has the matrix %q, want a reserved one", got)
	}

	out := convertedTo(t, r, in, "mp4", spec.Options{Preset: "ultrafast", VideoCodec: "h264"})
	if got := ffmpegtest.Probe(t, r, out).Main().Codec; got != "h264" {
		t.Errorf("got the codec %q, want h264", got)
	}
}

func TestColorTagsOfTheContainerSurviveACopy(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	unspecified := ffmpegtest.WithColors(t, [4]int{2, 2, 1, 0})
	in := merged(t, "in.mkv", "--colour-transfer-characteristics", "0:18", "--colour-primaries", "0:9", "--colour-matrix", "0:1", unspecified)
	for _, format := range []string{"mkv", "mp4"} {
		out := convertedTo(t, r, in, format, spec.Options{VideoCodec: "copy"})
		got, err := exec.Command(suite.Tool(t, "mediainfo"), "--Inform=Video;%transfer_characteristics% %colour_primaries%", out).Output()
		if want := "HLG BT.2020\n"; err != nil || string(got) != want {
			t.Errorf("%s: got %q and %v, want %q", format, got, err, want)
		}
	}
}
