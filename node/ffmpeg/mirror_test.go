package ffmpeg

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"

	"malla/node/nodetest/suite"
)

// displayed gives an MP4 of one film another display matrix: a, b, c and d of
// ISO/IEC 14496-12, section 6.2.2. No option of ffmpeg does that in each version.
func displayed(film []byte, a, b, c, d int32) []byte {
	film = slices.Clone(film)
	const one, matrixAt = 1 << 16, 4 + 4 + 20 + 16 // of a track header of version 0
	at := bytes.Index(film, []byte("tkhd"))
	for i, n := range []int32{a * one, b * one, 0, c * one, d * one, 0, 0, 0, 1 << 30} {
		binary.BigEndian.PutUint32(film[at+matrixAt+4*i:], uint32(n))
	}
	return film
}

func shown(t testing.TB, film []byte, a, b, c, d int32) string {
	t.Helper()
	return writeFile(t, "in.mp4", displayed(film, a, b, c, d))
}

// turned is an MP4 that is shown a quarter turned to the left.
func turned(film []byte) []byte { return displayed(film, 0, -1, 1, 0) }

// corners are the greys of a film's first picture, row by row, as 0 to 3.
func corners(t testing.TB, path string) [4]int {
	t.Helper()
	raw := readFile(t, makeMedia(t, "corners.raw", "-i", path, "-map", "0:v", "-frames:v", "1", "-vf", "scale=2:2:flags=area", "-pix_fmt", "gray", "-f", "rawvideo"))
	var out [4]int
	for i := range out {
		out[i] = (int(raw[i]) + 32) / 64
	}
	return out
}

func TestMirroredFilmIsMirroredInEveryFormat(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	film := readFile(t, makeMedia(t, "grey.mp4", "-f", "lavfi", "-i", "color=black:size=64x32:rate=10:duration=0.3,geq=lum=gt(X\\,31)*64+gt(Y\\,15)*128:cb=128:cr=128",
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
		info := probe(t, r, in)
		if s, _ := info.Video(); !s.Mirrored || corners(t, in) != row.want {
			t.Fatalf("%s: %+v shows %v, want %v, mirrored", row.name, s, corners(t, in), row.want)
		}
		for _, format := range row.formats {
			t.Run(row.name+" to "+format, func(t *testing.T) {
				t.Parallel()
				p := Params{Input: in, Output: t.TempDir() + "/out." + format, Info: info, To: to(format, Options{}), Threads: 1}
				out := convert(t, r, p)
				if got := corners(t, p.Output); got != row.want {
					t.Errorf("%v, want %v: %+v", got, row.want, out.Streams[0])
				}
			})
		}
	}
	if s, _ := probe(t, r, shown(t, film, 0, 1, -1, 0)).Video(); s.Mirrored || s.Rotation != 90 {
		t.Errorf("a turned film is %+v, want Mirrored false and Rotation 90", s)
	}
}
