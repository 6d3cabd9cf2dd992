package ffmpeg_test

import (
	"flag"
	"strings"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
)

var update = flag.Bool("update", false, "write testdata/args.golden")

// everyCall returns the argument lists that read a user's file, by name.
func everyCall() map[string][]string {
	calls := map[string][]string{}
	for input, info := range plantest.Files() {
		calls["probe "+input] = ffmpeg.ProbeArgs("/job/in", info.Container)
		calls["probe chapters of "+input] = ffmpeg.ChapterArgs(ffmpeg.Params{Input: "/job/in", Info: info})
		calls["measure "+input] = ffmpeg.MeasureArgs(ffmpeg.Params{Input: "/job/in", Info: info}, ffmpeg.MainTracks(info), false)
		if film, ok := info.Video(); ok {
			calls["probe packets of "+input] = ffmpeg.PacketArgs("/job/in", info.Container, film.Index)
		}
	}
	return calls
}

func TestArgumentsAreTheGoldenOnes(t *testing.T) {
	ffmpegtest.Golden{Path: "testdata/args.golden",
		Update: *update}.Check(t, strings.ReplaceAll(ffmpegtest.Listing(everyCall()), ffmpeg.ProbeEntries, "ENTRIES"))
}

func TestArgsOfEveryCallAreHardened(t *testing.T) { ffmpegtest.CheckHardened(t, everyCall()) }

func TestOurOwnFilesAreReadWithGuards(t *testing.T) {
	ffmpegtest.CheckGuards(t, "times", ffmpeg.TimesArgs(ffmpeg.OwnFile{"/job/out"}, media.MOV))
}

func TestRescaleIsFFmpegs(t *testing.T) {
	for _, row := range []struct {
		ticks    int64
		from, to media.Rational
		want     int64
	}{
		{1, media.Rational{Num: 1, Den: 2}, media.Rational{Num: 1, Den: 1}, 1},
		{-1, media.Rational{Num: 1, Den: 2}, media.Rational{Num: 1, Den: 1}, -1},
		{-312, media.Rational{Num: 1, Den: 48000}, media.Rational{Num: 1, Den: 1000}, -7},
		{1 << 60, media.Rational{Num: 1<<31 - 1, Den: 1}, media.Rational{Num: 1, Den: 1<<31 - 1}, 1<<63 - 1},
		{90000 * 3600 * 6, media.Rational{Num: 1, Den: 90000}, media.Microseconds, 6 * 3600 * 1_000_000},
	} {
		if got := media.Rescale(row.ticks, row.from, row.to); got != row.want {
			t.Errorf("%d of %v in %v: %d, want %d", row.ticks, row.from, row.to, got, row.want)
		}
	}
	for us, want := range map[int64]string{0: "0.000000", -1: "-0.000001", 1_500_000: "1.500000", -61_000_001: "-61.000001"} {
		if got := ffmpeg.TimeText(us); got != want {
			t.Errorf("%d: %s, want %q", us, got, want)
		}
	}
}
