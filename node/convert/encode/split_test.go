package encode

import (
	"bytes"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

// everyKey cuts a film at every key where it may be cut.
func everyKey(x media.Index) []media.Segment {
	var out []media.Segment
	from := 0
	for _, k := range x.Keys {
		if k.Picture > from {
			out = append(out, media.Segment{From: from, To: k.Picture})
			from = k.Picture
		}
	}
	return append(out, media.Segment{From: from, To: len(x.Pictures)})
}

// encodeInPieces does what a mesh does with a film.
func encodeInPieces(t testing.TB, r *ffmpeg.Runner, p Task, x media.Index, segments []media.Segment) (string, error) {
	t.Helper()
	e, dir := New(r), t.TempDir()
	j := Join{Segments: segments, Rest: filepath.Join(dir, "rest")}
	for i, s := range segments {
		p.Output = filepath.Join(dir, fmt.Sprintf("part%d", i))
		if _, err := e.Segment(t.Context(), p, x, s, nil); err != nil {
			return "", fmt.Errorf("segment %d: %w%s", i, err, ffmpegtest.Details(err))
		}
		j.Parts = append(j.Parts, p.Output)
	}
	p.Output = j.Rest
	if _, err := e.Audio(t.Context(), p, nil); err != nil {
		return "", fmt.Errorf("audio: %w%s", err, ffmpegtest.Details(err))
	}
	p.Output = filepath.Join(dir, "joined."+p.Request.Format.Name)
	report, err := e.Assemble(t.Context(), p, x, j, nil)
	if err != nil {
		return "", fmt.Errorf("assemble: %w%s", err, ffmpegtest.Details(err))
	}
	if notes := fmt.Sprint(note.Texts(report.Notes)); strings.Contains(notes, "The copied audio") {
		t.Errorf("got the notes %s, want identical audio", notes)
	}
	if report.Log != "" {
		t.Errorf("assembled with complaints: %s, want none", report.Log)
	}
	return p.Output, nil
}

// worse is how much worse than unsplit the quality of joined pieces may be.
const (
	worsePSNR = 0.1 // dB
	worseSSIM = 0.001
)

// quality compares the pictures of an output with those of its source, one by
// one.
func quality(t *testing.T, source, output string) (psnr, ssim float64) {
	t.Helper()
	const graph = "[0:v]settb=1/25,setpts=N,split[a][b];[1:v]settb=1/25,setpts=N,split[c][d];[a][c]psnr[e];[b][d]ssim[f]"
	out, err := exec.CommandContext(t.Context(), "ffmpeg", "-hide_banner", "-i", source, "-i", output,
		"-lavfi", graph, "-map", "[e]", "-map", "[f]", "-f", "null", "-").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	number := func(label string) float64 {
		_, after, _ := strings.Cut(string(out), label)
		n, err := strconv.ParseFloat(strings.Fields(after + " -")[0], 64)
		if err != nil {
			t.Fatalf("no %s in\n%s", label, out)
		}
		return n
	}
	return number("average:"), number("All:")
}

// sameQuality fails if joined pieces look worse than the whole.
func sameQuality(t *testing.T, source, whole, joined string) {
	t.Helper()
	psnr, ssim := quality(t, source, whole)
	if p, s := quality(t, source, joined); p < psnr-worsePSNR || s < ssim-worseSSIM {
		t.Errorf("PSNR %.2f, SSIM %.4f, whole %.2f, %.4f, want p at least %v and s at least %v", p, s, psnr, ssim, psnr-worsePSNR, ssim-worseSSIM)
	}
}

// encodeWithKeyInterval encodes the video in one piece, with the given distance between keyframes.
func encodeWithKeyInterval(t *testing.T, p Task, frames int) string {
	t.Helper()
	a := newAttempt(p)
	if err := a.validate(); err != nil {
		t.Fatal(err)
	}
	args := append([]string{"-i", p.Input}, VideoArgs(a.plan.Video, a.filterChain(), a.Threads, 0)...)
	return ffmpegtest.Make(t, "keyed.mkv", append(args, "-g:v:0", strconv.Itoa(frames))...)
}

// decodedSound is the decoded sound of a file.
func decodedSound(t *testing.T, path string) []byte {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-i", path, "-map", "0:a", "-f", "s16le", "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func TestPiecesAreTheWhole(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mp4", ffmpegtest.With(ffmpegtest.KeyedArgs, "-preset", "fast", "-crf", "15")...)
	info := ffmpegtest.Probe(t, r, in)
	x := ffmpegtest.Index(t, r, in, info)
	if len(x.Pictures) != 75 || len(x.Keys) != 3 || x.Unfit != "" {
		t.Fatalf("%d pictures, keys %v, %s, want 75 Pictures and 3 Keys and x.Unfit empty", len(x.Pictures), x.Keys, x.Unfit)
	}
	for _, f := range slices.DeleteFunc(spec.Formats(), spec.Format.IsLadder) { // which is cut at its own keyframes
		for _, c := range f.VideoCodecs {
			t.Run(f.Name+" "+c.Name, func(t *testing.T) {
				suite.LongExcept(t, "mp4_libx264", "mkv_libx265", "webm_libsvtav1")
				t.Parallel()
				o := spec.Options{VideoCodec: c.Name, Copy: spec.CopyNever}
				if hasPreset(c.Options) {
					o.Preset = "superfast"
				}
				if why := plan.New(spectest.To(f.Name, o), info).Splitter(1e9, nil).WhyUnsplit(); (why != "") != (c.Name == spec.FFV1.Name) {
					t.Errorf("whole: %q", why)
				}
				if c.Name == spec.FFV1.Name {
					return
				}
				p := Task{Params: ffmpeg.Params{Input: in, Info: info, Threads: 1}, Request: spectest.To(f.Name, o)}
				joined, err := encodeInPieces(t, r, p, x, everyKey(x))
				if err != nil {
					t.Fatal(err)
				}
				p.Output = filepath.Join(t.TempDir(), "whole."+f.Name)
				if _, err := New(r).Convert(t.Context(), p, nil); err != nil {
					t.Fatal(err)
				}
				sameFilm(t, r, p.Output, joined)
				if !bytes.Equal(decodedSound(t, p.Output), decodedSound(t, joined)) {
					t.Error("the sound differs")
				}
				whole := p.Output
				if c.Name == spec.SVTAV1.Name { // its quality moves by tenths of a dB with the positions of keyframes, even in one piece
					whole = encodeWithKeyInterval(t, p, x.Keys[1].Picture)
				}
				sameQuality(t, in, whole, joined)
			})
		}
	}
}

func TestPiecesOfSVTKeepItsQualityAtItsOwnKeyframes(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	if !r.Has(spec.SVTAV1.Name) {
		t.Skip("no SVT-AV1")
	}
	in := ffmpegtest.Make(t, "in.mp4", "-f", "lavfi", "-i", "testsrc2=size=160x120:rate=25:duration=20", "-f", "lavfi", "-i", "sine=duration=20",
		"-g", "250", "-pix_fmt", "yuv420p", "-threads", "1", "-preset", "fast", "-crf", "15")
	p := Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in), Threads: 1},
		Request: spectest.To("mkv", spec.Options{VideoCodec: spec.SVTAV1.Name, Preset: "superfast"})}
	x, cut := ffmpegtest.Index(t, r, in, p.Info), plan.New(p.Request, p.Info).Video.KeyInterval()
	joined, err := encodeInPieces(t, r, p, x, []media.Segment{{To: cut}, {From: cut, To: len(x.Pictures)}})
	if err != nil {
		t.Fatal(err)
	}
	p.Output = filepath.Join(t.TempDir(), "whole.mkv")
	if _, err := New(r).Convert(t.Context(), p, nil); err != nil {
		t.Fatal(err)
	}
	sameQuality(t, in, p.Output, joined)
}
