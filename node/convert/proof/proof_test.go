package proof

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestProofFindsEachDifference(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	text := mediatest.Write(t, "a.srt", []byte("1\n00:00:00,200 --> 00:00:00,600\nHello\n"))
	in := ffmpegtest.Make(t, "in.mkv", strings.Fields("-f lavfi -i testsrc2=s=64x48:r=10:d=1,setfield=tff -f lavfi -i sine=d=1 -i "+text+
		" -map 0 -map 1 -map 1 -map 2 -c:v libx264 -flags:v +ildct -c:a ac3 -c:s copy -disposition:s forced -metadata scene=7")...)
	info := ffmpegtest.Probe(t, r, in)
	for want, args := range map[string]string{
		"":                           "",
		"audio track 2 is not":       "-c:a:1 ac3 -b:a:1 64k",
		"lacks audio track 2":        "-map -0:a:1",
		"audio track 1 has moved":    "-bsf:a:0 setts=ts=TS+200",
		"audio track 2 has moved":    "-bsf:a:1 setts=ts=TS+200*gt(N\\,15)",
		"subtitle track 1 has moved": "-bsf:s setts=ts=TS+200",
		"subtitle track 1 is not":    "-bsf:s noise=amount=1",
		"forced":                     "-disposition:s 0",
		"SCENE":                      "-metadata scene=8",
		"interlac":                   "-c:v libx264 -vf setfield=prog",
		"10 frames and the result":   "-c:v libx264 -flags:v +ildct -vf trim=end_frame=9",
		"aspect ratio":               "-aspect 2",
		"frame size":                 "-c:v libx264 -s 32x24",
	} {
		t.Run(want, func(t *testing.T) {
			suite.LongExcept(t, "audio_track_2_is_not", "interlac")
			t.Parallel()
			out := ffmpegtest.Make(t, "out.mkv", strings.Fields("-i "+in+" -map 0 -c copy "+args)...)
			got, err := Compare(t.Context(), r, ffmpeg.Params{Input: in, Output: out, Info: info}, Claim{Made: info}, func(ffmpeg.Progress) {})
			if err != nil || !strings.Contains(got.Difference, want) || want == "" && got.WorstSSIM != 1 {
				t.Errorf("got %+v and %v, want %q", got, err, want)
			}
		})
	}
}

func TestQualityIsThatOfTheWorstSecond(t *testing.T) {
	got := quality([]float64{0, 0.5, 1, 1.5}, []float64{1, 0.5, 0.75, 1})
	if want := (Evidence{SSIM: 0.8125, WorstSSIM: 0.625, WorstAt: 0.5}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestProofReadsTheLogForWhatFramesDoNotShow(t *testing.T) {
	const frame = "[showinfo@original @ 0x1] [info] n: 0 pts: 0 pts_time:0 fmt:yuv420p sar:1/1 s:2x2 i:P iskey:1\n"
	const cut, side = "[h264 @ 0x1] [error] mmco: unref short failure\n", "[showinfo@original @ 0x1] [info]   side data - afd: value of "
	for text, want := range map[string]bool{
		cut: false, strings.Repeat(frame, leadIn) + cut: true, "[h264 @ 0x1] [error] error while decoding MB 1 1\n": true,
		"[metadata@tags @ 0x1] [info] Make=Canon\n": true, "[metadata@tags @ 0x1] [info] timecode=01:00:00:00\n": false,
		side + "8\n": false, side + "9\n": true,
	} {
		var l frameLog
		if fmt.Fprint(&l, text); (l.damaged || l.tag != "" || len(l.in.sideData) > 0) != want {
			t.Errorf("got %+v for %q, want a finding: %v", l, text, want)
		}
	}
}

func TestProofReadsLinesThatADecoderInterrupts(t *testing.T) {
	const info, skipped = "[showinfo@original @ 0x1] [info] ", "Skipping NAL unit 63\n"
	lines := [][]string{
		{"n: 0 pts: 0 pts_time:0 fmt:yuv420p sar:1/1 s:2x2 i:P iskey:1 ", "\n"},
		{"  side data - ", "Dolby Vision Metadata:", "\n"},
		{"color_range:tv color_space:bt2020nc", " color_primaries:bt2020 color_trc:smpte2084", "\n"},
	}
	var plain, interrupted frameLog
	for _, pieces := range lines {
		fmt.Fprint(&plain, info+strings.Join(pieces, ""))
		fmt.Fprint(&interrupted, info+strings.Join(pieces, skipped+"[hevc @ 0x2] [info] "+skipped+info))
	}
	if !reflect.DeepEqual(interrupted.in, plain.in) || !plain.in.sideData["Dolby Vision Metadata"] {
		t.Errorf("got %+v, want %+v", interrupted.in, plain.in)
	}
}

func FuzzFrameLog(f *testing.F) {
	const frame = " @ 0x1] [info] n: 0 pts: 0 pts_time:0 fmt:yuv420p sar:1/1 s:2x2 i:P iskey:1\n"
	f.Add("[showinfo@original"+frame+"[showinfo@result"+frame+"[Parsed_metadata_2 @ 0x1] [info] lavfi.ssim.All=0.5\n", uint(40))
	f.Fuzz(func(t *testing.T, text string, cut uint) {
		var whole, parts frameLog
		cut %= uint(len(text) + 1)
		fmt.Fprint(&whole, text)
		fmt.Fprint(&parts, text[:cut])
		fmt.Fprint(&parts, text[cut:])
		if !reflect.DeepEqual(whole, parts) {
			t.Errorf("got %+v in two writes, want %+v", parts, whole)
		}
		if whole.compare(len(whole.scores)) == nil && math.IsNaN(quality(whole.in.times, whole.scores).WorstSSIM) {
			t.Error("the quality is no number")
		}
	})
}

func TestProofComparesTheTimesOfPacketsThatWereCutDifferently(t *testing.T) {
	const whole = "#tb 0: 1/1000\n0, 0, 0, 2000, 8192, 0x1\n"
	for _, row := range []struct{ kind, codec, in, out, want string }{
		{"audio", "pcm_s16le", whole, "#tb 0: 1/10\n0, 0, 0, 5, 2048, 0x1\n0, 5, 5, 15, 6144, 0x1\n", ""},
		{"audio", "pcm_s16le", whole, "#tb 0: 1/10\n0, 0, 0, 5, 2048, 0x1\n0, 7, 7, 15, 6144, 0x1\n", "has moved by 0.20 s"},
		{"subtitle", "hdmv_pgs_subtitle", "#tb 0: 1/10\n0, 0, 0, 0, 9, 0x1\n0, 0, 1, 0, 9, 0x1\n", "#tb 0: 1/10\n0, 0, 0, 0, 18, 0x1\n", ""},
		{"subtitle", "hdmv_pgs_subtitle", whole + "0, 0, 3000, 0, 9, 0x1\n", whole + "0, 0, 4000, 0, 9, 0x1\n", "has moved by 1.00 s"},
		{"subtitle", "hdmv_pgs_subtitle", whole, "#tb 0: 1/10\n0, 0, 0, 0, 9, 0x1\n0, 0, 0, 0, 9, 0x1\n", "other packets"},
	} {
		p := &pair{in: track{Type: row.kind, Codec: row.codec}, out: track{Codec: row.codec}}
		in, err := readTimes(strings.NewReader(row.in), []*pair{p})
		out, err2 := readTimes(strings.NewReader(row.out), []*pair{p})
		if err != nil || err2 != nil {
			t.Fatal(err, err2)
		}
		p.inTimes, p.outTimes = in[0], out[0]
		if got := p.compareTimes(0); (got == nil) != (row.want == "") || !strings.Contains(fmt.Sprint(got), row.want) {
			t.Errorf("%+v: got %v", row, got)
		}
	}
}

func FuzzTimes(f *testing.F) {
	f.Add("#tb 0: 1/1000\n0, 0, 0, 20, 8192, 0x1\n")
	f.Fuzz(func(t *testing.T, text string) {
		got, err := readTimes(strings.NewReader(text), []*pair{{in: track{Type: "audio"}}})
		if err == nil && !slices.IsSortedFunc(got[0], func(a, b mark) int { return cmp.Compare(a.offset, b.offset) }) {
			t.Errorf("got unsorted marks %v", got)
		}
	})
}

func TestProofAllowsOnlyTheRemovedTracksToBeMissing(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mkv", strings.Fields("-f lavfi -i testsrc2=s=64x48:r=10:d=8 -f lavfi -i sine=d=8 -f lavfi -i sine=880:d=8"+
		" -map 0 -map 1 -map 2 -c:v libx264 -g 10 -c:a ac3 -metadata:s:a:0 title=Latino")...)
	info := ffmpegtest.Probe(t, r, in)
	for name, row := range map[string]struct {
		args    string
		removed []int
		want    string
	}{
		"the named track": {"-map -0:1", []int{1}, ""},
		"another track":   {"-map -0:2", []int{1}, "audio track 2 is not identical"},
		"all audio":       {"-an", []int{1, 2}, "last audio track"},
		"a late frame":    {"-map -0:1 -bsf:v noise=drop=eq(n\\,75)", []int{1}, "80 frames and the result 79"},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "another_track", "a_late_frame")
			t.Parallel()
			out := ffmpegtest.Make(t, "out.mkv", strings.Fields("-i "+in+" -map 0 -c copy "+row.args)...)
			claim := Claim{Made: info, Visual: true, Copied: true, Removed: row.removed}
			got, err := Compare(t.Context(), r, ffmpeg.Params{Input: in, Output: out, Info: info}, claim, func(ffmpeg.Progress) {})
			if err != nil || !strings.Contains(got.Difference, row.want) || (row.want == "" && got.Score < 99) {
				t.Errorf("got %+v and %v, want %q", got, err, row.want)
			}
		})
	}
}
