package ffmpeg_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"malla/node/convert/encode"
	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

// On a busy machine, a trial at the priority of films runs out of time, and the node would never use its hardware.
func TestHardwareIsTriedAheadOfOtherWork(t *testing.T) {
	suite.Slow(t)
	own, err := exec.Command("nice").Output()
	if err != nil {
		suite.Missing(t, "nice")
	}
	// malla sets the priority just after the start, and the limit of CPU time after that.
	tools := ffmpegtest.Scripted(t, fmt.Sprintf(`while [[ $OSTYPE == linux* && $(ulimit -t) == unlimited ]]; do :; done; [ "$(nice)" -le $((%s + %d)) ]`,
		own, ffmpeg.Niceness(ffmpeg.Watched)), "")
	tools.Encoders, tools.KeepPriority = []string{"h264_nvenc"}, false
	if got := ffmpegtest.New(t, ffmpeg.Config{Tools: tools}).Hardware().Probe(t.Context()); len(got) != 1 {
		t.Errorf("got %v, want h264_nvenc", got)
	}
}

// Every option that hardware is given is one that ffmpeg knows for it.
func TestHardwareKnowsItsOptions(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for _, h := range ffmpeg.HardwareEncoders {
		if !r.Has(h.Name) {
			continue
		}
		help, err := ffmpegtest.Command(t, "-hide_banner", "-h", "encoder="+h.Name).Output()
		if err != nil {
			t.Fatal(err)
		}
		if h.PixFmt() != "" && !regexp.MustCompile(`Supported pixel formats:.* `+h.PixFmt()+`\b`).Match(help) {
			t.Errorf("%s takes no %s", h.Name, h.PixFmt())
		}
		for _, arg := range h.RateOptions() {
			if name, ok := strings.CutPrefix(arg, "-"); ok && name != "b:v" && arg != ffmpeg.GlobalQuality && !regexp.MustCompile(`\s-`+name+`\s`).Match(help) {
				t.Errorf("%s has no option %s", h.Name, name)
			}
		}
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
	tools := ffmpegtest.Scripted(t, secondCardScript, "")
	tools.Encoders = []string{"libopus", "vp9_vaapi"}
	r := ffmpegtest.New(t, ffmpeg.Config{Tools: tools})
	if got := ffmpeg.ProbeCards(r.Hardware(), t.Context(), []string{"first", "second", "third"}); len(got) != 1 {
		t.Fatalf("got %v, want vp9_vaapi", got)
	}
	p := encode.Task{Params: ffmpeg.Params{Input: ffmpegtest.Film(t), Output: filepath.Join(t.TempDir(), "out"), Threads: 1},
		Request: spectest.To("webm", spec.Options{Encoder: spec.Hardware})}
	p.Info = ffmpegtest.Probe(t, r, p.Input)
	if report, err := encode.New(r).Convert(t.Context(), p, nil); err != nil || strings.Contains(strings.Join(note.Texts(report.Notes), " "), "in software") {
		t.Errorf("got %v and %q, want a conversion in hardware", err, note.Texts(report.Notes))
	}
}
