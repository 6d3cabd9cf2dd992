package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/node/nodetest/suite"
)

// This machine's ffmpeg lists hardware that is not there.
func TestHardwareThatDoesNotWorkIsDropped(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	if !r.tools.Has("h264_vaapi") {
		t.Skip("this ffmpeg lists no hardware")
	}
	if MayHaveHardware() {
		t.Skip("this machine may have such hardware")
	}
	if names := r.ProbeHardware(t.Context()); slices.Contains(names, "h264_vaapi") || slices.Contains(r.Encoders(), "h264_vaapi") {
		t.Errorf("works: %v", names)
	}
	if err := r.CanConvert(to("mp4", Options{Encoder: hardware})); !errors.Is(err, ErrNoEncoder) {
		t.Errorf("got %v, want %v", err, ErrNoEncoder)
	}
	p := Params{Input: film(t), Output: filepath.Join(t.TempDir(), "out"), Info: filmInfo, To: to("mp4", Options{Encoder: hardware})}
	if _, err := r.Convert(t.Context(), p, nil); !errors.Is(err, ErrNoEncoder) {
		t.Errorf("got %v, want %v", err, ErrNoEncoder)
	}
	if err := r.CanConvert(to("mp4", Options{})); err != nil {
		t.Error(err)
	}
	if args, err := audioFileArgs(Params{Input: "/in", Output: "/out", Info: filmInfo, To: to("mp4", Options{Encoder: hardware})}); err != nil {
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
	script := writeFile(t, "ffmpeg", []byte(chipScript))
	if err := os.Chmod(script, 0o700); err != nil {
		t.Fatal(err)
	}
	r, err := New(context.Background(), Config{FFmpeg: script, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	if names, want := r.ProbeHardware(t.Context()), []string{"h264_nvenc"}; !slices.Equal(names, want) {
		t.Fatalf("works: %v, want %q", names, want)
	}
	for format, o := range map[string]Options{"mp4": {Encoder: hardware}, "mkv": {Encoder: hardware}} {
		out := convert(t, r, Params{Input: film(t), To: to(format, o), Threads: 1})
		if s, _ := out.Video(); s.Codec != "h264" {
			t.Errorf("%s: %+v, want Codec \"h264\"", format, s)
		}
	}
	if err := r.CanConvert(to("mp4", Options{VideoCodec: "libx265", Encoder: hardware})); !errors.Is(err, ErrNoEncoder) {
		t.Errorf("got %v, want %v", err, ErrNoEncoder)
	}
	need := to("mp4", Options{Encoder: hardware}).NeedBits()
	if have := EncoderBits(r.Encoders()); need == 0 || need&have != need {
		t.Errorf("need %x, have %x", need, have)
	}
}

// A chip may be busy, or refuse a size that it has not seen before.
func TestHardwareThatFailsGivesWayToSoftware(t *testing.T) {
	suite.Slow(t)
	script := writeFile(t, "ffmpeg", []byte(strings.Replace(chipScript, "args=()", `args=()
case "$*" in *testsrc2*) ;; *h264_nvenc*) echo "no free session" >&2; exit 1 ;; esac`, 1)))
	if err := os.Chmod(script, 0o700); err != nil {
		t.Fatal(err)
	}
	r, err := New(context.Background(), Config{FFmpeg: script, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	if names := r.ProbeHardware(t.Context()); len(names) != 1 {
		t.Fatalf("works: %v, want length 1", names)
	}
	p := Params{Input: film(t), Output: filepath.Join(t.TempDir(), "out"), To: to("mp4", Options{Encoder: hardware, Preset: "ultrafast"}), Threads: 1}
	p.Info = probe(t, r, p.Input)
	report, err := r.Convert(t.Context(), p, nil)
	if err != nil || !strings.Contains(strings.Join(report.Notes, " "), "encoded in software") {
		t.Errorf("%v: %q", err, report.Notes)
	}
}

// secondCardScript is an ffmpeg whose vp9_vaapi works only on the second card. libvpx stands in for it.
const secondCardScript = `args=()
while [ $# -gt 0 ]; do
	case "$1" in
	-vaapi_device) shift; [ "$1" = second ] || exit 1 ;;
	vp9_vaapi) args+=(libvpx-vp9 -deadline realtime) ;;
	-rc_mode) shift ;;
	*) args+=("${1/,hwupload/}") ;;
	esac
	shift
done
exec "$real" "${args[@]}"
`

func TestHardwareOnTheSecondCardMakesWebM(t *testing.T) {
	suite.Slow(t)
	r := withFFmpeg(t, secondCardScript)
	r.tools.Encoders = []string{"libopus", "vp9_vaapi"}
	if got := r.probeCards(t.Context(), []string{"first", "second", "third"}); len(got) != 1 {
		t.Fatalf("got %v, want vp9_vaapi", got)
	}
	p := Params{Input: film(t), Output: filepath.Join(t.TempDir(), "out"), To: to("webm", Options{Encoder: hardware}), Threads: 1}
	p.Info = probe(t, r, p.Input)
	if report, err := r.Convert(t.Context(), p, nil); err != nil || strings.Contains(strings.Join(report.Notes, " "), "in software") {
		t.Errorf("got %v and %q, want a conversion in hardware", err, report.Notes)
	}
}

// On a busy machine, a trial at the priority of films runs out of time, and the node would never use its hardware.
func TestHardwareIsTriedAheadOfOtherWork(t *testing.T) {
	suite.Slow(t)
	own, err := exec.Command("nice").Output()
	if err != nil {
		suite.Missing(t, "nice")
	}
	// malla sets the priority just after the start, and the limit of CPU time after that.
	r := withFFmpeg(t, fmt.Sprintf(`while [[ $OSTYPE == linux* && $(ulimit -t) == unlimited ]]; do :; done; [ "$(nice)" -le $((%s + %d)) ]`,
		own, Watched.niceness()))
	r.tools.Encoders, r.tools.KeepPriority = []string{"h264_nvenc"}, false
	if got := r.ProbeHardware(t.Context()); len(got) != 1 {
		t.Errorf("got %v, want h264_nvenc", got)
	}
}

// Every option that hardware is given is one that ffmpeg knows for it.
func TestHardwareKnowsItsOptions(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for _, h := range hardwareEncoders {
		if !r.tools.Has(h.name) {
			continue
		}
		help, err := exec.CommandContext(t.Context(), r.tools.FFmpeg, "-hide_banner", "-h", "encoder="+h.name).Output()
		if err != nil {
			t.Fatal(err)
		}
		if h.pixFmt != "" && !regexp.MustCompile(`Supported pixel formats:.* `+h.pixFmt+`\b`).Match(help) {
			t.Errorf("%s takes no %s", h.name, h.pixFmt)
		}
		for _, arg := range slices.Concat(h.quality("23"), h.rate) {
			if name, ok := strings.CutPrefix(arg, "-"); ok && name != "b:v" && arg != globalQuality && !regexp.MustCompile(`\s-`+name+`\s`).Match(help) {
				t.Errorf("%s has no option %s", h.name, name)
			}
		}
	}
}

func TestEncoderBits(t *testing.T) {
	if len(encoderTable) > 64 {
		t.Fatalf("no bits are left: got length %d, want at most 64", len(encoderTable))
	}
	// Nodes of other versions count on these places.
	for name, want := range map[string]uint64{"libx264": 1, "pcm_s16le": 1 << 10, "ffv1": 1 << 11, "h264_hardware": 1 << 12, "h264_nvenc": 1 << 15, "hevc_videotoolbox": 1 << 26} {
		if got := EncoderBits([]string{name, "unheard_of"}); got != want {
			t.Errorf("%s: %x, want %x", name, got, want)
		}
	}
	if names, want := encoderNames(1<<63|1<<6|1), []string{"libx264", "aac"}; !slices.Equal(names, want) {
		t.Errorf("got %v, want %q", names, want)
	}
	for _, h := range hardwareEncoders {
		if !slices.Contains(encoderTable, h.name) || !slices.Contains(encoderTable, anyHardware(h.codec)) {
			t.Errorf("%s has no bit", h.name)
		}
	}
	for _, f := range Formats() {
		for _, c := range append(f.VideoCodecs, VideoCodec{}) {
			made := to(f.Name, Options{VideoCodec: c.Name})
			needs, bits := made.needs(), made.NeedBits()
			if len(encoderNames(bits)) != len(needs) {
				t.Errorf("%s %s needs %v, bits %x", f.Name, c.Name, needs, bits)
			}
		}
	}
}

// encoderNames unpacks [EncoderBits]. Bits that a newer version has set are
// left out.
func encoderNames(bits uint64) []string {
	var names []string
	for i, name := range encoderTable {
		if bits&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}
