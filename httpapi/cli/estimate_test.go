package cli

import (
	"encoding/json"
	"math"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/cli/transcode"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

// transcodeJob transcodes one file, and returns its job.
func (r *transcodeRig) transcodeJob(from, to string, flags ...string) api.Job {
	r.t.Helper()
	var result transcode.Result
	out := r.ok(append([]string{"transcode", "--json", r.at(from), r.at(to)}, flags...)...)
	if err := json.NewDecoder(strings.NewReader(out)).Decode(&result); err != nil || result.Job == nil {
		r.t.Fatalf("got %s: %v", out, err)
	}
	return *result.Job
}

func (r *transcodeRig) writeScene(name string, seconds float64) {
	if err := (testmedia.Scene{Width: 256, Height: 144, Seconds: seconds}).Write(r.t.Context(), r.at(name)); err != nil {
		r.t.Fatal(err)
	}
}

func TestEstimateWritesNothing(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		lays(t, r.at("a.wav"), tone(2, 440))
		if e := r.transcodeJob("a.wav", "a.mp3", "--estimate", "--bitrate", "64k").Expected; e == nil || e.Size < 16_000 || e.Size > 18_000 || e.Seconds <= 0 {
			t.Errorf("got %+v, want about 16 kB", e)
		}
		r.wantFiles(".", "a.wav")
		r.wantEmptyMesh()
		r.ok("put", r.at("a.wav"))
		if out := r.ok("convert", "a.wav", "flac", "--estimate"); !strings.Contains(out, "a.wav: about ") || strings.Contains(r.ok("ls"), "flac") {
			t.Errorf("got %q and the library %q", out, r.ok("ls"))
		}
	})
}

func TestTargetSSIMIsEstimatedAndReached(t *testing.T) {
	suite.Long(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.writeScene("a.mp4", 3)
		flags := []string{"-o", "target_ssim=0.96", "--preset", "veryfast"}
		e := r.transcodeJob("a.mp4", "b.mkv", append(flags, "--estimate")...).Expected
		job := r.transcodeJob("a.mp4", "b.mkv", flags...)
		if math.Abs(job.SSIM-0.96) > 0.015 || job.CRF != e.CRF || math.Abs(float64(e.Size)/float64(job.OutputSize)-1) > 0.3 {
			t.Errorf("got SSIM %v at CRF %v in %d bytes, expected %+v", job.SSIM, job.CRF, job.OutputSize, e)
		}
		if out, want := r.ok("job", job.ID), "SSIM 0.9"; !strings.Contains(out, want) {
			t.Errorf("got %s, want %q in it", out, want)
		}
	})
}

func TestSizeLimitIsFilledBySegments(t *testing.T) {
	suite.Long(t)
	withTranscodeRig(t, 2, func(t *testing.T, r *transcodeRig) {
		r.writeScene("a.mp4", 20)
		job := r.transcodeJob("a.mp4", "b.mp4", "--size-mb", "0.4", "--preset", "veryslow")
		if job.Segments < 2 || job.OutputSize > 400_000 || job.OutputSize < 380_000 {
			t.Errorf("got %d bytes from %d segments: %s, want job.Segments at least 2 and job.OutputSize from 380_000 to 400_000",
				job.OutputSize, job.Segments, job.Whole)
		}
		r.wantEmptyMesh()
	})
}
