package stream

import (
	"bytes"
	"context"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
	"malla/node/stream/transcode"
)

// opened is how the file at path is watched: as it is, or by a copy where it cannot be
// entered.
func opened(t *testing.T, path string) (*videoMaker, state.Media, plan) {
	t.Helper()
	r := ffmpegtest.Runner(t)
	info, err := r.Probe(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	item := state.Media{ID: "m1", Name: filepath.Base(path)}
	item.Content.Blob = blobs.Blob{Ref: blobs.RefOf([]byte(path)), Size: info.Size}
	from := disk{path}
	recall := func(state.Content) media.Info { return info }
	s := &plans{recall: recall, index: func(context.Context, state.Media) (media.Index, error) { return r.Index(t.Context(), path, info) }}
	s.remux = func(ctx context.Context, item state.Media) (made remuxed, err error) {
		copied := filepath.Join(t.TempDir(), "copy")
		m := &remuxMaker{Blobs: from, Intake: intake{copied}, FFmpeg: transcode.New(r),
			Scratch: t.TempDir(), Recall: recall, Left: func() int64 { return 1 << 40 }}
		err = m.make(ctx, item, "refit-1", func(_ string, data []byte) error { return made.read(data) })
		from.path = copied
		return made, err
	}
	p, err := s.of(t.Context(), item)
	if err != nil {
		t.Fatal(err)
	}
	return &videoMaker{Blobs: from, FFmpeg: transcode.New(r), Scratch: t.TempDir(), Threads: 1,
		Plan: func(context.Context, state.Media) (plan, error) { return p, nil }}, item, p
}

// counted is a film of so many seconds whose n-th picture is as light as [numbers] reads.
func counted(seconds string, args ...string) []string {
	return append([]string{"-f", "lavfi", "-i", "nullsrc=size=64x48:rate=25:duration=" + seconds + ",geq=lum='20+4*mod(N,50)':cb=128:cr=128",
		"-pix_fmt", "yuv420p", "-threads", "1", "-c:v", "libx264", "-preset", "veryfast", "-crf", "5", "-keyint_min", "1"}, args...)
}

// numbers are those of a film's pictures, from 0 to 49 each two seconds.
func numbers(t *testing.T, path string) []int {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-i", path, "-fps_mode", "passthrough",
		"-vf", "extractplanes=y,setrange=pc,scale=1:1", "-f", "rawvideo", "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	var all []int
	for _, light := range out {
		all = append(all, int(math.Round((float64(light)-20)/4)))
	}
	return all
}

// TestOddFilmsShowEachPictureAtItsTime watches films that cameras, cutters and recorders
// write, in each quality.
func TestOddFilmsShowEachPictureAtItsTime(t *testing.T) {
	suite.Slow(t)
	quick := counted("4", "-bf", "3", "-g", "50", "-force_key_frames", "1.92,2.12")
	for _, row := range []struct {
		name  string
		make  func(t *testing.T) string
		first int // number of the first picture
		count int
	}{
		{"cuts in quick succession in Matroska", func(t *testing.T) string { return ffmpegtest.Make(t, "quick.mkv", quick...) }, 0, 100},
		{"cuts in quick succession in a transport stream", func(t *testing.T) string { return ffmpegtest.Make(t, "quick.ts", quick...) }, 0, 100},
		{"cut on a phone", func(t *testing.T) string {
			return ffmpegtest.Make(t, "cut.mp4", "-ss", "1.2", "-i", ffmpegtest.Make(t, "whole.mp4", counted("5", "-bf", "2", "-g", "75")...), "-c", "copy")
		}, 30, 95},
		{"broken off by a power cut", func(t *testing.T) string {
			path := ffmpegtest.Make(t, "whole.mp4", counted("5", "-g", "25", "-movflags", "frag_keyframe+empty_moov")...)
			data, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			last := bytes.LastIndex(data, []byte("moof"))
			if err := os.Truncate(path, int64(last+(len(data)-last)/2)); err != nil {
				t.Fatal(err)
			}
			return path
		}, 0, 100},
	} {
		t.Run(strings.ReplaceAll(row.name, " ", "_"), func(t *testing.T) {
			suite.LongExcept(t, "cut_on_a_phone", "broken_off_by_a_power_cut")
			t.Parallel()
			m, item, p := opened(t, row.make(t))
			for _, q := range p.qualities("") {
				path := written(t, m, item, p, q.name)
				got, at := numbers(t, path), shown(t, path)
				if len(got) < row.count || len(got) > row.count+25 || len(at) != len(got) {
					t.Errorf("%s: %d pictures at %d times instead of %d", q.name, len(got), len(at), row.count)
				}
				for i := range min(row.count, len(got), len(at)) {
					want := row.first + int(math.Round(at[i]*25))
					if got[i] != want%50 {
						t.Errorf("%s: picture %d of each two seconds is shown at %.2f s instead of %d", q.name, got[i], at[i], want%50)
						break
					}
				}
			}
		})
	}
}
