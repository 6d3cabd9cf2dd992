package encode

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// heldFilm returns a silent film of five seconds, whose last frame begins before the second one ends.
func heldFilm(t *testing.T) string {
	suite.Slow(t)
	if ffmpegtest.IsOld(t) {
		t.Skip("FFmpeg 4.4 cannot set the duration of a packet")
	}
	film := ffmpegtest.Make(t, "in.mp4", ffmpegtest.TinyArgs("25", "2", "-preset", "ultrafast", "-g", "25")...)
	return ffmpegtest.Make(t, "held.mp4", "-i", film, "-c", "copy", "-bsf:v", `setts=duration=if(eq(N\,49)\,3/TB\,DURATION)`)
}

// decodedTimes returns the times of a film's frames, in the order in which they leave the decoder.
func decodedTimes(t *testing.T, path string) string {
	log, err := ffmpegtest.Command(t, "-i", path, "-vf", "showinfo", "-f", "null", "-").CombinedOutput()
	if err != nil {
		t.Fatalf("decode: %v\n%s", err, log)
	}
	return fmt.Sprintf("%s", regexp.MustCompile(`pts_time:\S+`).FindAll(log, -1))
}

func TestHeldLastFrameKeepsItsLength(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	held, r := heldFilm(t), ffmpegtest.Runner(t)
	times := decodedTimes(t, held)
	for _, pair := range []string{"mp4 mp4", "mkv mkv", "mp4 mkv", "mkv mp4", "mp4 webm"} {
		t.Run(pair, func(t *testing.T) {
			in := held
			from, to, _ := strings.Cut(pair, " ")
			if from == "mkv" && ffmpegtest.IsVersion5() {
				t.Skip("FFmpeg 5 stores no duration for a frame in Matroska")
			} else if from == "mkv" {
				in = ffmpegtest.Make(t, "held.mkv", "-i", held, "-c", "copy")
			}

			for _, out := range bothWays(t, r, in, spectest.To(to, spec.Options{Preset: "veryfast"})) { // which has B-frames
				if got := ffmpegtest.Probe(t, r, out).Duration; !mediatest.Near(got, 4.96, 0.1) {
					t.Errorf("%s: got %.2f s, want 4.96 s", out, got)
				}
				if got := decodedTimes(t, out); got != times {
					t.Errorf("%s: got the frames %s, want %s", out, got, times)
				}
			}
		})
	}
}

func TestHeldLastFrameIsTrimmedOrNoted(t *testing.T) {
	t.Parallel()
	held := heldFilm(t)
	for format, o := range map[string]spec.Options{"mp4": {From: 1, To: 3.5}, "mkv": {From: 1, To: 3.5}, "avi": {}} {
		report, _, codes, err := notesOf(t, ffmpegtest.Runner(t), held, format, o)
		want := map[bool]float64{true: 4.96, false: 2.5}[format == "avi"]
		noted := format == "avi" && codes == "hold_missing" // it depends on the version of FFmpeg
		if got := report.Output.Duration; err != nil || !noted && (codes != "" || !mediatest.Near(got, want, 0.1)) {
			t.Errorf("%s: got %.2f s, %q and %v, want %v s", format, got, codes, err, want)
		}
	}
}
