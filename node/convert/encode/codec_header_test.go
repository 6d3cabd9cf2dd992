package encode

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/big"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/media/mp4"
	"malla/node/nodetest/suite"
)

func TestCodecHeadersDifferOnlyIfDecodingDoes(t *testing.T) {
	suite.Slow(t)
	const other = " -r 120 -aspect 2 -colorspace bt709 -crf 20"
	for encoder, options := range map[string][]string{ // the first two can be joined
		"libx264 -x264-params stitchable=1":    {"", other, ":cabac=0", ":ref=8", " -s 128x126"},
		"libx265 -x265-params log-level=error": {"", other, ":sao=0", ":ctu=32", ":signhide=0", ":strong-intra-smoothing=0"},
		"libaom-av1 -cpu-used 8":               {"", " -crf 20", " -enable-cdef 0"},
	} {
		var args, paths []string
		for _, more := range options {
			paths = append(paths, filepath.Join(t.TempDir(), "part.mp4"))
			args = append(append(args, strings.Fields("-c:v "+encoder+more)...), paths[len(paths)-1])
		}
		ffmpegtest.Make(t, "unused.nut", append([]string{"-f", "lavfi", "-i", "color=s=128x128:d=0.04"}, args...)...)
		for i, path := range paths {
			if err := (Join{Parts: []string{paths[0], path}}).checkHeaders(); errors.Is(err, ffmpeg.ErrMismatch) != (i > 1) {
				t.Errorf("%s%s: got %v, want a mismatch: %t", encoder, options[i], err, i > 1)
			}
		}
	}
}

// withDisplayDelay returns a copy of a segment with the header that SVT-AV1 4 would write.
func withDisplayDelay(t *testing.T, path string) string {
	t.Helper()
	f := bytes.NewReader(mediatest.Read(t, path))
	patches := mp4.RewriteAV1Header(f, f.Size(), func(header []byte) []byte {
		const flag, afterLevel = 6, 29 // bits, with a low level
		bits := fmt.Sprintf("%0*b", 8*len(header), new(big.Int).SetBytes(header))
		bits = strings.TrimRight(bits[:flag]+"1"+bits[flag+1:afterLevel]+"10101"+bits[afterLevel:], "0")
		number, _ := new(big.Int).SetString(bits+strings.Repeat("0", -len(bits)&7), 2)
		return number.Bytes()
	})
	data, _ := io.ReadAll(media.Patched(f, f.Size(), patches))
	return mediatest.Write(t, "part", data)
}

func TestCodecHeadersOfAV1AreJoinedWithoutTheirHints(t *testing.T) {
	suite.Slow(t)
	r, dir := ffmpegtest.Runner(t), t.TempDir()
	if !r.Has(spec.SVTAV1.Name) {
		t.Skip("no SVT-AV1")
	}
	in := ffmpegtest.Make(t, "in.mp4", "-f", "lavfi", "-i", "testsrc2=size=96x64:rate=25:duration=0.4", "-c:v", "mpeg4", "-g", "5")
	p := Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in), Threads: 1},
		Request: spectest.To("mp4", spec.Options{VideoCodec: spec.AnyAV1, Preset: "ultrafast"})}
	x := ffmpegtest.Index(t, r, in, p.Info)
	e, j := New(r), Join{Segments: everyKey(x), Rest: filepath.Join(dir, "rest")}
	for i, s := range j.Segments {
		p.Output = filepath.Join(dir, fmt.Sprint(i))
		if _, err := e.Segment(t.Context(), p, x, s, nil); err != nil {
			t.Fatal(err)
		}
		if got := bytes.Count(mediatest.Read(t, p.Output), ffmpeg.CodecHeader(p.Output)); got != 2 {
			t.Errorf("got the header %d times in a segment, want it in the keyframe and in the index", got)
		}
		j.Parts = append(j.Parts, p.Output)
	}
	p.Output = j.Rest
	if _, err := e.Audio(t.Context(), p, nil); err != nil {
		t.Fatal(err)
	}
	own, hinted := j.Parts, []string{withDisplayDelay(t, j.Parts[0]), withDisplayDelay(t, j.Parts[1])}
	if err := (Join{Parts: []string{own[0], hinted[1]}}).checkHeaders(); err == nil {
		t.Fatal("got equal headers, want a hint in one")
	}

	var results [][]byte
	for _, j.Parts = range [][]string{own, hinted} { // as from this release, and from an earlier one
		p.Output = filepath.Join(t.TempDir(), "joined.mp4")
		if _, err := e.Assemble(t.Context(), p, x, j, nil); err != nil {
			t.Fatal(err)
		}
		results = append(results, mediatest.Read(t, p.Output))
		if left, _ := filepath.Glob(p.Output + ".*"); left != nil {
			t.Errorf("got the files %q, want only the result", left)
		}
	}
	if got := bytes.Count(results[1], ffmpeg.CodecHeader(own[0])); got != 3 || !bytes.Equal(results[0], results[1]) {
		t.Errorf("got the header %d times, want equal results with it in both keyframes and in the index", got)
	}
}
