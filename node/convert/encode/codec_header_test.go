package encode

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/big"
	"path/filepath"
	"regexp"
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

func TestCodecHeaderOfAV1IsTheSameFromEveryBuild(t *testing.T) {
	suite.Slow(t)
	r, dir := ffmpegtest.Runner(t), t.TempDir()
	if !r.Has(spec.SVTAV1.Name) {
		t.Skip("no SVT-AV1")
	}
	in := ffmpegtest.Make(t, "in.mp4", "-f", "lavfi", "-i", "testsrc2=size=96x64:rate=25:duration=0.2", "-c:v", "libx264",
		"-x264-params", "chromaloc=2:keyint=3:bframes=0")
	p := Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in), Threads: 1},
		Request: spectest.To("mp4", spec.Options{VideoCodec: spec.AnyAV1, Preset: "ultrafast"})}
	x := ffmpegtest.Index(t, r, in, p.Info)
	j := Join{Segments: everyKey(x), Rest: filepath.Join(dir, "rest")}
	encode := func(r *ffmpeg.Runner, name string, segment int) string {
		p.Output = filepath.Join(dir, name)
		if _, err := New(r).Segment(t.Context(), p, x, j.Segments[segment], nil); err != nil {
			t.Fatal(err)
		}
		return p.Output
	}
	first, second := encode(r, "first", 0), encode(r, "second", 1)
	header, hinted := ffmpeg.CodecHeader(first), withDisplayDelay(t, second)
	if err := (Join{Parts: []string{first, hinted}}).checkHeaders(); err == nil {
		t.Error("got no error for a part with a hint, as from an earlier release, want a mismatch")
	}
	newer := ffmpegtest.WithFFmpeg(t, `"$real" "$@" || exit; [[ "$*" != *libsvtav1* ]] || cp `+hinted+" "+filepath.Join(dir, "other"))
	other := encode(newer, "other", 1)
	if !bytes.Equal(mediatest.Read(t, other), mediatest.Read(t, second)) {
		t.Errorf("got the header %x from a newer build, want the same segment with %x", ffmpeg.CodecHeader(other), header)
	}

	stale := mediatest.Read(t, first) // as from an earlier release
	const tools = 8                   // a byte of the header
	stale[bytes.LastIndex(stale, header)+tools] ^= 1
	j.Parts, p.Output = []string{mediatest.Write(t, "stale", stale), other}, j.Rest
	if _, err := New(r).Audio(t.Context(), p, nil); err != nil {
		t.Fatal(err)
	}
	p.Output = filepath.Join(dir, "joined.mp4")
	if _, err := New(r).Assemble(t.Context(), p, x, j, nil); err != nil {
		t.Fatal(err)
	}
	if got := bytes.Count(mediatest.Read(t, p.Output), header); got != 3 {
		t.Errorf("got the header %d times, want it in both keyframes and in the index", got)
	}
	log, _ := ffmpegtest.Command(t, "-i", p.Output, "-c", "copy", "-bsf:v", "trace_headers", "-f", "null", "-").CombinedOutput()
	if !regexp.MustCompile(`chroma_sample_position +10 `).Match(log) {
		t.Errorf("got %s, want the chroma location of the input", log)
	}
}
