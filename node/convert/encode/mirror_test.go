package encode

import (
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func shown(t testing.TB, film []byte, a, b, c, d int32) string {
	t.Helper()
	return mediatest.Write(t, "in.mp4", mediatest.Displayed(film, a, b, c, d))
}

// corners are the greys of a film's first picture, row by row, as 0 to 3.
func corners(t testing.TB, path string) [4]int {
	t.Helper()
	raw := mediatest.Read(t, ffmpegtest.Make(t, "corners.raw", "-i", path, "-map", "0:v", "-frames:v", "1",
		"-vf", "scale=2:2:flags=area", "-pix_fmt", "gray", "-f", "rawvideo"))
	var out [4]int
	for i := range out {
		out[i] = (int(raw[i]) + 32) / 64
	}
	return out
}

func TestMirroredFilmIsMirroredInEveryFormat(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	film := mediatest.Read(t, ffmpegtest.Make(t, "grey.mp4",
		"-f", "lavfi", "-i", "color=black:size=64x32:rate=10:duration=0.3,geq=lum=gt(X\\,31)*64+gt(Y\\,15)*128:cb=128:cr=128",
		"-c:v", "libx264", "-preset", "ultrafast", "-pix_fmt", "yuv420p"))
	for _, row := range []struct {
		name       string
		a, b, c, d int32
		want       [4]int
		formats    []string
	}{
		{"upside down", 1, 0, 0, -1, [4]int{2, 3, 0, 1}, []string{"mp4", "mov", "mkv", "webm", "avi"}},
		{"left to right", -1, 0, 0, 1, [4]int{1, 0, 3, 2}, []string{"mkv"}},
		{"along a diagonal", 0, 1, 1, 0, [4]int{0, 2, 1, 3}, []string{"mp4", "mkv"}},
		{"along the other diagonal", 0, -1, -1, 0, [4]int{3, 1, 2, 0}, []string{"mkv"}},
	} {
		in := shown(t, film, row.a, row.b, row.c, row.d)
		info := ffmpegtest.Probe(t, r, in)
		if s, _ := info.Video(); !s.Mirrored || corners(t, in) != row.want {
			t.Fatalf("%s: %+v shows %v, want %v, mirrored", row.name, s, corners(t, in), row.want)
		}
		for _, format := range row.formats {
			t.Run(row.name+" to "+format, func(t *testing.T) {
				t.Parallel()
				p := Task{Params: ffmpeg.Params{Input: in, Output: t.TempDir() + "/out." + format, Info: info, Threads: 1},
					Request: spectest.To(format, spec.Options{})}
				out := convert(t, r, p)
				if got := corners(t, p.Output); got != row.want {
					t.Errorf("%v, want %v: %+v", got, row.want, out.Streams[0])
				}
			})
		}
	}
	if s, _ := ffmpegtest.Probe(t, r, shown(t, film, 0, 1, -1, 0)).Video(); s.Mirrored || s.Rotation != 90 {
		t.Errorf("a turned film is %+v, want Mirrored false and Rotation 90", s)
	}
}
