package encode

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/check"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
)

// convert converts and probes the result.
func convert(t testing.TB, r *ffmpeg.Runner, p Task) media.Info {
	t.Helper()
	if p.Output == "" {
		p.Output = filepath.Join(t.TempDir(), "out."+p.Request.Format.Name)
	}
	if len(p.Info.Streams) == 0 {
		p.Info = ffmpegtest.Probe(t, r, p.Input)
	}
	report, err := New(r).Convert(t.Context(), p, nil)
	if err != nil {
		t.Fatalf("convert to %s: %v%s", p.Request.Format.Name, err, ffmpegtest.Details(err))
	}
	out := report.Output
	if err := check.Output(plan.New(p.Request, p.Info), out); err != nil {
		t.Fatalf("check %s: %v (%+v)", p.Request.Format.Name, err, out)
	}
	return out
}

// convertedTo converts a file, which must lose nothing, and returns the path of the output.
func convertedTo(t *testing.T, r *ffmpeg.Runner, in, format string, o spec.Options) string {
	t.Helper()
	out := filepath.Join(t.TempDir(), "out."+format)
	task := Task{Params: ffmpeg.Params{Input: in, Output: out, Info: ffmpegtest.Probe(t, r, in), Threads: 1}, Request: spectest.To(format, o)}
	report, err := New(r).Convert(t.Context(), task, nil)
	if err != nil {
		t.Fatalf("%s to %s: %v%s", filepath.Base(in), format, err, ffmpegtest.Details(err))
	}
	for _, text := range note.Texts(report.Notes) {
		if want := "copied without encoding"; !strings.Contains(text, want) {
			t.Errorf("%s to %s: got the note %q, want %q in it", filepath.Base(in), format, text, want)
		}
	}
	return out
}

// bothWays converts in one piece and, if the video is encoded, also in segments.
func bothWays(t *testing.T, r *ffmpeg.Runner, in string, c spec.Request) []string {
	t.Helper()
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "whole."+c.Format.Name),
		Info: ffmpegtest.Probe(t, r, in), Threads: 1}, Request: c}
	convert(t, r, p)
	if plan.New(c, p.Info).Tracks.Copied().Film || c.From != 0 || c.Video.FPS != 0 || p.Info.Container.IsMPEG() {
		return []string{p.Output}
	}
	x := ffmpegtest.Index(t, r, in, p.Info)
	joined, err := encodeInPieces(t, r, p, x, everyKey(x))
	if err != nil {
		t.Fatalf("segments of %s: %v%s", c.Format.Name, err, ffmpegtest.Details(err))
	}
	return []string{p.Output, joined}
}

// inPieces encodes a film as a mesh does that cuts it wherever it can be cut.
func inPieces(t *testing.T, r *ffmpeg.Runner, in, format string) string {
	t.Helper()
	p := Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in), Threads: 1}, Request: spectest.To(format, spec.Options{Copy: spec.CopyNever})}
	x := ffmpegtest.Index(t, r, in, p.Info)
	segments := everyKey(x)
	if len(segments) < 2 {
		t.Fatalf("the film is not cut: %+v: got length %d, want at least 2", x, len(segments))
	}
	out, err := encodeInPieces(t, r, p, x, segments)
	if err != nil {
		t.Fatal(err)
	}
	if err := check.Output(plan.New(p.Request, p.Info), ffmpegtest.Probe(t, r, out)); err != nil {
		t.Error(err)
	}
	return out
}

func hasPreset(options []spec.Option) bool {
	return slices.ContainsFunc(options, func(o spec.Option) bool { return o.Name == "preset" })
}

// countStreams counts the streams of a type, or the covers.
func countStreams(info media.Info, kind string) (n int) {
	for _, s := range info.Streams {
		if ffmpeg.StreamType(s) == kind {
			n++
		}
	}
	return n
}
