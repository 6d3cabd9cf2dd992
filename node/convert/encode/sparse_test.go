package encode

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

// heavy are the arguments of a film of some 30 MB: noise that does not shrink. FFmpeg may probe a third of it.
func heavy(args ...string) []string {
	return ffmpegtest.With([]string{"-f", "lavfi", "-i", "color=gray:size=240x180:rate=10:duration=30,noise=alls=100:allf=t",
		"-f", "lavfi", "-i", "sine=duration=30", "-g", "10", "-pix_fmt", "yuv420p", "-threads", "2"}, args...)
}

// holed copies the wanted bytes of a file into a file of its size that has
// nothing else.
func holed(t testing.TB, path string, wanted []media.Span) string {
	t.Helper()
	data := mediatest.Read(t, path)
	sparse := filepath.Join(t.TempDir(), "sparse")
	f, err := os.Create(sparse)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := f.Truncate(int64(len(data))); err != nil {
		t.Fatal(err)
	}
	for _, s := range wanted {
		if _, err := f.WriteAt(data[s.From:s.To], s.From); err != nil {
			t.Fatal(err)
		}
	}
	return sparse
}

func length(spans []media.Span) (n int64) {
	for _, s := range spans {
		n += s.To - s.From
	}
	return n
}

func TestSegmentNeedsOnlyItsBytes(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	rows := []struct{ file, codec string }{{"in.mp4", "libx264"}, {"in.mkv", "libx264"}, {"in.webm", "libvpx"}, {"in.avi", "mpeg4"}}
	codecs := map[string][]string{
		"libx264": {"-c:v", "libx264", "-preset", "superfast", "-qp", "2"},
		"libvpx":  {"-c:v", "libvpx", "-deadline", "realtime", "-cpu-used", "8", "-b:v", "30M", "-qmax", "4", "-c:a", "libopus"},
		"mpeg4":   {"-c:v", "mpeg4", "-q:v", "1"},
	}
	for _, row := range rows {
		t.Run(row.file, func(t *testing.T) {
			t.Parallel()
			suite.LongExcept(t, "in.avi")
			in := ffmpegtest.Make(t, row.file, heavy(codecs[row.codec]...)...)
			p := Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in)}, Request: spectest.To("mp4", spec.Options{Preset: "ultrafast"})}
			x := ffmpegtest.Index(t, r, in, p.Info)
			segments := everyKey(x)
			if len(segments) < 10 {
				t.Fatalf("%d segments, keys %v, want length at least 10", len(segments), x.Keys)
			}
			s := segments[len(segments)-3]
			encode := func(input string) ([]byte, error) {
				p.Input, p.Output = input, filepath.Join(t.TempDir(), "part")
				if _, err := New(r).Segment(t.Context(), p, x, s, nil); err != nil {
					return nil, err
				}
				return mediatest.Read(t, p.Output), nil
			}
			whole, err := encode(in)
			if err != nil {
				t.Fatalf("%v%s", err, ffmpegtest.Details(err))
			}
			wanted := x.Needs(s)
			if got := length(wanted); got > x.Size*4/5 {
				t.Errorf("needs %d of %d bytes: %v", got, x.Size, wanted)
			}
			part, err := encode(holed(t, in, wanted))
			if err != nil {
				t.Fatalf("%v%s", err, ffmpegtest.Details(err))
			}
			if !bytes.Equal(whole, part) {
				t.Error("a file with holes gives other bytes")
			}
			if _, err := encode(holed(t, in, x.Needs(segments[0]))); !errors.Is(err, ffmpeg.ErrStarved) {
				t.Errorf("without its bytes: %v, want %v", err, ffmpeg.ErrStarved)
			}
		})
	}
}

func TestSegmentOfARemuxHasTheBytesThatFFmpegProbes(t *testing.T) {
	suite.Long(t)
	r, in, shape := ffmpegtest.Runner(t), filepath.Join(t.TempDir(), "film.mkv"), testmedia.BluRay.Scaled(72)
	shape.Megabits = 2 // like the logos at the start of a film
	if err := shape.Write(t.Context(), in, 30); err != nil {
		t.Fatal(err)
	}
	p := Task{Params: ffmpeg.Params{Output: in + ".part", Info: ffmpegtest.Probe(t, r, in)}, Request: spectest.To("mp4", spec.Options{Preset: "ultrafast"})}
	x, s := ffmpegtest.Index(t, r, in, p.Info), media.Segment{From: 504, To: 528}
	spans := plan.New(p.Request, p.Info).Timeline(x).SegmentSpans(s)
	p.Input = holed(t, in, spans)
	if _, err := New(r).Segment(t.Context(), p, x, s, nil); err != nil || length(spans) > x.Size*4/5 {
		t.Errorf("got %v%s with %v of %d bytes, want a segment from a part of them", err, ffmpegtest.Details(err), spans, x.Size)
	}
}
