package encode

import (
	"os"
	"path/filepath"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func wantVideoTraits(t *testing.T, r *ffmpeg.Runner, want media.Traits, paths ...string) {
	t.Helper()
	for _, path := range paths {
		got, _ := ffmpegtest.Probe(t, r, path).Video()
		got.OpenEnded = false // as every clip is; it says nothing about the video
		for i, share := range want.Sphere.Bounds {
			if mediatest.Near(got.Sphere.Bounds[i], share, 0.01) { // ffprobe rounds to pixels
				got.Sphere.Bounds[i] = share
			}
		}
		if got.Traits != want || got.SampleAspect > 1.01 {
			t.Errorf("%s in %s: got %s with pixel aspect %v, want %s", got.Codec, filepath.Base(path), got.Encode(), got.SampleAspect, want.Encode())
		}
		if out, err := ffmpegtest.Command(t, "-v", "error", "-i", path, "-f", "null", "-").CombinedOutput(); err != nil || len(out) > 0 {
			t.Errorf("decode %s: %v: %s, want none", filepath.Base(path), err, out)
		}
	}
}

var (
	plainVideoArgs = []string{"-f", "lavfi", "-i", "color=gray:size=512x256:rate=10:duration=2",
		"-f", "lavfi", "-i", "sine=duration=2", "-g", "10", "-preset", "ultrafast"}

	hdr10 = media.Traits{
		Mastering: media.Mastering{Points: [8]uint16{13250, 34500, 7500, 3000, 34000, 16000, 15635, 16450}, Max: 40_000_000, Min: 50},
		Light:     media.LightLevel{MaxCLL: 3200, MaxFALL: 450},
	}
)

// videoWith makes a video whose container has the traits.
func videoWith(t *testing.T, format string, traits media.Traits) string {
	t.Helper()
	info, _ := plantest.Feature720(2)
	info.Streams[0].Traits = traits
	a := newAttempt(Task{Params: ffmpeg.Params{Info: info}, Request: spectest.To(format, spec.Options{Copy: spec.CopyNever})})
	path := ffmpegtest.Make(t, "in."+format, append(append(plainVideoArgs, a.plan.Format.MuxArgs...), a.videoHeaderArgs()...)...)
	report := ffmpeg.Result{Bytes: int64(len(mediatest.Read(t, path)))}
	if err := FixHeader(ffmpegtest.Runner(t), a.header(), path, a.plan.Format.Container, &report); err != nil {
		t.Fatal(err)
	}
	if st, err := os.Stat(path); err != nil || st.Size() != report.Bytes {
		t.Fatalf("the report has the wrong size %d: %v", report.Bytes, err)
	}
	return path
}

func TestVideoHeaderIsReadByFFmpeg(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	want := hdr10
	want.Projection, want.Sphere, want.Stereo = media.Cubemap, media.Sphere{Pose: [3]int{-90, 10, 5}, Padding: 4}, "top_bottom"
	wantVideoTraits(t, ffmpegtest.Runner(t), want, videoWith(t, "mp4", want), videoWith(t, "mkv", want))
}
