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
	if names := r.Hardware().Probe(t.Context()); slices.Contains(names, "h264_vaapi") || slices.Contains(r.Encoders(), "h264_vaapi") {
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
	p[1-7]) args+=(ultrafast) ;;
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
	if names, want := r.Hardware().Probe(t.Context()), []string{"h264_nvenc"}; !slices.Equal(names, want) {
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
	need := plan.New(spectest.To("mp4", spec.Options{Encoder: spec.Hardware}), plantest.Film).Needs().Bits()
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
	if names := r.Hardware().Probe(t.Context()); len(names) != 1 {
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

// The first two rows are the recipes of HandBrake and Tdarr for NVENC.
func TestHardwareGetsTheSettingsInItsOwnWords(t *testing.T) {
	for _, row := range []struct{ encoder, options, want string }{
		{"hevc_nvenc", `"crf":27,"encoder_params":"rc-lookahead=10"`, "-rc vbr -cq 27 -b:v 0 -preset p4 -rc-lookahead 10"},
		{"hevc_nvenc", `"video_bitrate":"4M","max_bitrate":"5200k","audio_codec":"copy"`, "-b:v 4000k -maxrate:v:0 5200k -bufsize:v:0 10400k"},
		{"h264_nvenc", `"crf":0,"preset":"veryslow"`, "-cq 1 -b:v 0 -preset p7"},
		{"hevc_nvenc", `"video_bit_depth":10`, "-pix_fmt:v:0 p010le"},
		{"av1_nvenc", `"encoder_params":"keyint=9"`, "-g:v:0 9"},
		{"av1_qsv", `"preset":"ultrafast"`, "-global_quality:v:0 32 -preset veryfast"},
		{"h264_qsv", `"crf":0`, "-global_quality:v:0 1 "},
		{"av1_vaapi", `"video_bit_depth":10,"preset":"slow"`, "format=p010le,hwupload -c:v:0 av1_vaapi -rc_mode CQP -global_quality:v:0 128 -compression_level:v:0 3"},
		{"hevc_amf", `"preset":"slow","max_bitrate":"8M"`, "-rc vbr_peak -b:v 6000k -maxrate:v:0 8000k -bufsize:v:0 16000k -quality:v:0 quality"},
		{"hevc_videotoolbox", `"crf":0,"video_bit_depth":10`, "-q:v:0 100 -profile:v:0 main10"},
	} {
		h := ffmpegtest.Hardware(t, row.encoder)
		request, err := spec.NewRequest("mkv", []byte(`{"encoder":"hardware","video_codec":"`+h.Codec+`",`+row.options+`}`))
		if err != nil {
			t.Fatal(err)
		}
		a := newAttempt(Task{Params: ffmpeg.Params{Input: "/in", Output: "/out", Info: plantest.Film}, Request: request})
		a.hwEncoder = h
		if got := strings.Join(outputArgs(a), " "); !strings.Contains(got, row.want) {
			t.Errorf("%s with %s: got %s, want %s in it", row.encoder, row.options, got, row.want)
		}
	}
}
