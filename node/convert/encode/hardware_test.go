package encode

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// This machine's ffmpeg lists hardware that is not there.
func TestHardwareThatDoesNotWorkIsDropped(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	if !r.Has("h264_vaapi") {
		t.Skip("this ffmpeg lists no hardware")
	}
	if ffmpeg.MayHaveHardware() {
		t.Skip("this machine may have such hardware")
	}
	if names := r.ProbeHardware(t.Context()); slices.Contains(names, "h264_vaapi") || slices.Contains(r.Encoders(), "h264_vaapi") {
		t.Errorf("works: %v", names)
	}
	if err := r.CheckEncoders(spectest.To("mp4", spec.Options{Encoder: spec.Hardware}).Encoders()); !errors.Is(err, ffmpeg.ErrNoEncoder) {
		t.Errorf("got %v, want %v", err, ffmpeg.ErrNoEncoder)
	}
	p := Task{Params: ffmpeg.Params{Input: ffmpegtest.Film(t), Output: filepath.Join(t.TempDir(), "out"), Info: plantest.Film},
		Request: spectest.To("mp4", spec.Options{Encoder: spec.Hardware})}
	if _, err := New(r).Convert(t.Context(), p, nil); !errors.Is(err, ffmpeg.ErrNoEncoder) {
		t.Errorf("got %v, want %v", err, ffmpeg.ErrNoEncoder)
	}
	if err := r.CheckEncoders(spectest.To("mp4", spec.Options{}).Encoders()); err != nil {
		t.Error(err)
	}
	task := Task{Params: ffmpeg.Params{Input: "/in", Output: "/out", Info: plantest.Film}, Request: spectest.To("mp4", spec.Options{Encoder: spec.Hardware})}
	if args, err := audioFileArgs(task); err != nil {
		t.Errorf("sound needs hardware: %v %v", args, err)
	}
}

// chipScript is an ffmpeg whose h264_nvenc works: libx264 stands in for the
// chip, and its hevc_nvenc does not.
const chipScript = `#!/bin/bash
args=()
while [ $# -gt 0 ]; do
	case "$1" in
	h264_nvenc) args+=(libx264) ;;
	-rc|-b:v) shift ;;
	-cq) args+=(-crf) ;;
	*) args+=("$1") ;;
	esac
	shift
done
exec ffmpeg "${args[@]}"
`

func TestHardwareThatWorksIsUsed(t *testing.T) {
	suite.Slow(t)
	script := mediatest.Write(t, "ffmpeg", []byte(chipScript))
	if err := os.Chmod(script, 0o700); err != nil {
		t.Fatal(err)
	}
	r, err := ffmpeg.New(context.Background(), ffmpeg.Config{FFmpeg: script, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	if names, want := r.ProbeHardware(t.Context()), []string{"h264_nvenc"}; !slices.Equal(names, want) {
		t.Fatalf("works: %v, want %q", names, want)
	}
	for format, o := range map[string]spec.Options{"mp4": {Encoder: spec.Hardware}, "mkv": {Encoder: spec.Hardware}} {
		out := convert(t, r, Task{Params: ffmpeg.Params{Input: ffmpegtest.Film(t), Threads: 1}, Request: spectest.To(format, o)})
		if s, _ := out.Video(); s.Codec != "h264" {
			t.Errorf("%s: %+v, want Codec \"h264\"", format, s)
		}
	}
	if err := r.CheckEncoders(spectest.To("mp4", spec.Options{VideoCodec: "libx265", Encoder: spec.Hardware}).Encoders()); !errors.Is(err,
		ffmpeg.ErrNoEncoder) {
		t.Errorf("got %v, want %v", err, ffmpeg.ErrNoEncoder)
	}
	need := plan.New(spectest.To("mp4", spec.Options{Encoder: spec.Hardware}), plantest.Film).NeedBits()
	if have := ffmpeg.EncoderBits(r.Encoders()); need == 0 || need&have != need {
		t.Errorf("need %x, have %x", need, have)
	}
}

// A chip may be busy, or refuse a size that it has not seen before.
func TestHardwareThatFailsGivesWayToSoftware(t *testing.T) {
	suite.Slow(t)
	script := mediatest.Write(t, "ffmpeg", []byte(strings.Replace(chipScript, "args=()", `args=()
case "$*" in *testsrc2*) ;; *h264_nvenc*) echo "no free session" >&2; exit 1 ;; esac`, 1)))
	if err := os.Chmod(script, 0o700); err != nil {
		t.Fatal(err)
	}
	r, err := ffmpeg.New(context.Background(), ffmpeg.Config{FFmpeg: script, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	if names := r.ProbeHardware(t.Context()); len(names) != 1 {
		t.Fatalf("works: %v, want length 1", names)
	}
	p := Task{Params: ffmpeg.Params{Input: ffmpegtest.Film(t), Output: filepath.Join(t.TempDir(), "out"), Threads: 1},
		Request: spectest.To("mp4", spec.Options{Encoder: spec.Hardware, Preset: "ultrafast"})}
	p.Info = ffmpegtest.Probe(t, r, p.Input)
	report, err := New(r).Convert(t.Context(), p, nil)
	if err != nil || !strings.Contains(strings.Join(note.Texts(report.Notes), " "), "encoded in software") {
		t.Errorf("%v: %q", err, note.Texts(report.Notes))
	}
}
