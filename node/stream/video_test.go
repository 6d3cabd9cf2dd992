package stream

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/Eyevinn/mp4ff/mp4"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
	"malla/node/stream/transcode"
)

// disk has one file.
type disk struct{ path string }

type file struct{ *os.File }

func (f file) Size() int64 {
	info, err := f.Stat()
	if err != nil {
		return 0
	}
	return info.Size()
}

func (d disk) Open(context.Context, blobs.Ref) (blobs.Reader, error) {
	f, err := os.Open(d.path)
	return file{f}, err
}

func (d disk) Reserve(int64) (func(), error) { return func() {}, nil }

// Chunks fails, as do links on a disk that has none.
func (disk) Chunks(context.Context, blobs.Blob) ([]blobs.Ref, error) {
	return nil, errors.ErrUnsupported
}

func (disk) LinkChunk(context.Context, blobs.Ref, blobs.Ref, string) error {
	return errors.ErrUnsupported
}

// servedDisk has that file in a served folder.
type servedDisk struct{ disk }

func (d servedDisk) ServedPath(blobs.Ref) (string, bool) { return d.path, true }

// film is an item that was made by ffmpeg with these arguments.
func film(t *testing.T, name string, args ...string) (*videoMaker, state.Media, plan) {
	t.Helper()
	return filmAt(t, ffmpegtest.Make(t, name, args...))
}

// filmAt returns a maker, an item and a plan for a file.
func filmAt(t *testing.T, path string) (*videoMaker, state.Media, plan) {
	t.Helper()
	name, r := filepath.Base(path), ffmpegtest.Runner(t)
	info, err := r.Probe(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	x, err := r.Index(t.Context(), path, info)
	if err != nil || x.Unfit != "" {
		t.Fatal(err, x.Unfit)
	}
	p := newPlan(info, x)
	m := &videoMaker{Blobs: disk{path}, FFmpeg: transcode.New(r), Scratch: t.TempDir(), Threads: 1,
		Plan: func(context.Context, state.Media) (plan, error) { return p, nil }}
	item := state.Media{ID: "m1", Name: name}
	item.Content.Blob = blobs.Blob{Ref: blobs.RefOf([]byte(name)), Size: info.Size}
	p.blob = item.Content.Blob
	return m, item, p
}

// written makes a whole quality and returns its playlist's path.
func written(t *testing.T, m *videoMaker, item state.Media, p plan, name string) string {
	t.Helper()
	dir := t.TempDir()
	keep := func(part string, data []byte) error {
		path := filepath.Join(dir, part)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		return os.WriteFile(path, data, 0o600)
	}
	for n := range p.clips() {
		if err := m.make(t.Context(), item, fmt.Sprintf("%s/%d.m4s", name, n), keep); err != nil {
			t.Fatalf("clip %d of %s: %v", n, name, err)
		}
	}
	path := filepath.Join(dir, name+".m3u8")
	if err := os.WriteFile(path, p.list(name, p.starts[1:]), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// shown are the seconds at which the pictures of a film are shown, by ffmpeg.
func shown(t *testing.T, path string) []float64 {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "ffprobe", "-v", "error", "-select_streams", "v:0",
		"-show_entries", "frame=pts_time", "-of", "csv=p=0", path).Output()
	if err != nil {
		t.Fatal(err)
	}
	var all []float64
	for line := range strings.Lines(string(out)) {
		if line = strings.Trim(line, ", \n"); line == "" {
			continue // side data of the picture before
		}
		at, err := strconv.ParseFloat(line, 64)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, at)
	}
	return all
}

// TestVideoShowsEveryFrameOnceAtItsTime plays whole films of several kinds.
func TestVideoShowsEveryFrameOnceAtItsTime(t *testing.T) {
	suite.Slow(t)
	moving, tone := "testsrc2=size=320x180:rate=24:duration=8", "sine=frequency=330:sample_rate=48000:duration=8"
	for name, row := range map[string]struct {
		args      []string
		qualities []string
	}{
		"reordered.mkv": {[]string{"-f", "lavfi", "-i", moving, "-f", "lavfi", "-i", tone, "-c:v", "libx264", "-preset", "veryfast", "-g", "48"},
			[]string{"copy", "v360"}},
		"hevc.mkv": {[]string{"-f", "lavfi", "-i", moving, "-c:v", "libx265", "-preset", "ultrafast",
			"-x265-params", "log-level=error:pools=1"}, []string{"v360"}},
		"ntsc.mp4": {[]string{"-f", "lavfi", "-i", "testsrc2=size=320x180:rate=30000/1001:duration=7", "-c:v", "libx264", "-preset", "veryfast"},
			[]string{"copy", "v360"}},
		"uneven.mkv": {[]string{"-f", "lavfi", "-i", moving, "-vf", "settb=1/1000,setpts=N*41+mod(N*7\\,29)", "-fps_mode", "passthrough",
			"-enc_time_base", "1/1000", "-c:v", "libx264", "-preset", "veryfast", "-g", "60"}, []string{"copy", "v360"}},
		"interlaced.mp4": {[]string{"-f", "lavfi", "-i", moving, "-c:v", "libx264", "-preset", "veryfast",
			"-flags", "+ildct+ilme", "-x264-params", "tff=1"}, []string{"v360"}},
		"late.mkv": {[]string{"-f", "lavfi", "-i", tone, "-itsoffset", "0.7", "-f", "lavfi", "-i", moving,
			"-c:v", "libx264", "-preset", "veryfast"}, []string{"v360"}},
		"old.avi": {[]string{"-f", "lavfi", "-i", moving, "-c:v", "mpeg4"}, []string{"v360"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			suite.LongExcept(t, "interlaced.mp4")
			m, item, p := film(t, name, row.args...)
			want := make([]float64, len(p.index.Pictures))
			for i := range want {
				want[i] = float64(p.index.PresentationTime(i)) / float64(p.index.Clock())
			}
			for _, q := range row.qualities {
				got := shown(t, written(t, m, item, p, q))
				if len(got) != len(want) {
					t.Errorf("%s: %d pictures of %d", q, len(got), len(want))
					continue
				}
				for i := range got {
					if d := got[i] - want[i]; d > 0.001 || d < -0.001 {
						t.Errorf("%s: picture %d is shown at %.4f s instead of %.4f", q, i, got[i], want[i])
						break
					}
				}
			}
		})
	}
}

// TestPicturesThatCannotBeShown keeps the others where they are.
func TestPicturesThatCannotBeShown(t *testing.T) {
	of := func(at ...int64) (made track) {
		for _, t := range at {
			made.samples = append(made.samples, mp4.FullSample{DecodeTime: uint64(t)})
		}
		return made
	}
	due := []int64{100, 140, 180, 220, 260}
	for _, row := range []struct {
		name  string
		made  track
		first bool
		want  []int64
	}{
		{"all are there", of(0, 40, 80, 120), false, due},
		{"the first of a film", of(0, 40), true, []int64{100, 220, 260}},
		{"the last of a clip", of(0, 40), false, []int64{100, 140, 260}},
		{"one in the middle", of(0, 80, 120), false, []int64{100, 180, 220, 260}},
	} {
		if got := row.made.shown(due, row.first); !slices.Equal(got, row.want) {
			t.Errorf("%s: %v, want %v", row.name, got, row.want)
		}
	}
}

// TestFilmsAsPeopleHaveThem: a song with one picture, a picture alone, and colours that few
// players know.
func TestFilmsAsPeopleHaveThem(t *testing.T) {
	suite.Slow(t)
	const picture = "testsrc2=size=160x96:rate=25:duration=1"
	for _, one := range []struct {
		name           string
		args           []string
		pictures       int
		seconds, close float64
	}{
		{"song.mkv", []string{"-f", "lavfi", "-i", picture, "-f", "lavfi", "-i", "sine=duration=5",
			"-vf", "trim=end_frame=1", "-c:v", "libx264", "-c:a", "aac"}, 1, 5, 0.1},
		{"picture.mp4", []string{"-f", "lavfi", "-i", picture, "-frames:v", "1", "-c:v", "libx264"}, 1, 0.04, 0.001},
		{"colours.mp4", []string{"-f", "lavfi", "-i", picture, "-pix_fmt", "yuv444p", "-c:v", "libx264"}, 25, 1, 0.001},
	} {
		m, item, p := film(t, one.name, one.args...)
		if end := p.starts[p.clips()]; math.Abs(end-one.seconds) > one.close {
			t.Errorf("%s ends after %v s", one.name, end)
		}
		for _, q := range p.qualities("") {
			if got := len(shown(t, written(t, m, item, p, q.name))); got != one.pictures {
				t.Errorf("%s in %s shows %d pictures, want %v", one.name, q.name, got, one.pictures)
			}
		}
	}
}

func (disk) ServedPath(blobs.Ref) (string, bool) { return "", false }
