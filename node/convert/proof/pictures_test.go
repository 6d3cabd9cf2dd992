package proof

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/visual"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// footage is four seconds in which a patterned thing moves before a plain wall.
const footage = "-f lavfi -i color=0xb0a890:s=256x144:r=24:d=4[wall];testsrc2=s=64x64:r=24:d=4,gblur=1.5[thing];[wall][thing]overlay=40+n:40"

func encoded(t *testing.T, name, args string) string {
	return ffmpegtest.Make(t, name, strings.Fields(args)...)
}

func TestProofNoticesABadSecondAndToleratesGrain(t *testing.T) {
	suite.Slow(t)
	const second = ":enable='between(n,48,71)'"
	const hdr = ",format=yuv420p10le,setparams=color_trc=smpte2084:color_primaries=bt2020:colorspace=bt2020nc " +
		"-color_trc smpte2084 -color_primaries bt2020 -colorspace bt2020nc" // versions of FFmpeg follow one or the other
	r := ffmpegtest.Runner(t)
	for name, row := range map[string]struct {
		grain            int
		format, fault    string
		crf              int
		same, failsLater bool
	}{
		"clean":             {same: true},
		"heavy grain":       {grain: 10, same: true},
		"HDR":               {format: hdr, crf: 12, same: true},
		"CRF 34":            {crf: 34},
		"CRF 34 over grain": {grain: 10, crf: 34},
		"CRF 34 in HDR":     {format: hdr, crf: 34},
		"black":             {grain: 5, failsLater: true, fault: "drawbox=c=black:t=fill" + second},
		"frozen":            {grain: 5, failsLater: true, fault: "split[a][b];[a][b]freezeframes=first=48:last=71:replace=47"},
		"shifted":           {grain: 5, failsLater: true, fault: "split[a][b];[b]tpad=1:start_mode=clone[late];[a][late]overlay=shortest=1" + second},
		"blocky": {grain: 5, failsLater: true,
			fault: "split[a][b];[b]scale=iw/8:ih/8:flags=area,scale=iw*8:ih*8:flags=neighbor[blocks];[a][blocks]overlay=0" + second},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "heavy_grain", "CRF_34", "black", "frozen", "shifted", "blocky")
			t.Parallel()
			in := encoded(t, "in.mkv", fmt.Sprintf("%s,noise=c0s=%d:c0f=t%s -c:v libx264 -preset ultrafast -qp 4", footage, row.grain, row.format))
			out := encoded(t, "out.mkv", fmt.Sprintf("-i %s -filter_complex %s%s -c:v libx264 -preset faster -crf %d",
				in, cmp.Or(row.fault, "null"), row.format, cmp.Or(row.crf, 16)))
			files, claim := ffmpeg.Params{Input: in, Output: out, Info: ffmpegtest.Probe(t, r, in)}, Claim{Made: ffmpegtest.Probe(t, r, out), Visual: true}
			if got := files.Info.Main().Color.HDR(); got != (row.format == hdr) {
				t.Fatalf("the original has HDR: %v", got)
			}
			got, err := Compare(t.Context(), r, files, claim, func(ffmpeg.Progress) {})
			if err != nil || got.Difference != "" || (got.Score >= visual.Limit) != row.same || row.failsLater && (got.WorstAt < 2 || got.WorstAt > 2.6) {
				t.Errorf("got %+v and %v, want it to look the same: %v", got, err, row.same)
			}
		})
	}
}

func TestProofDecodesOnlyTheStartOfSealedSegments(t *testing.T) {
	suite.Slow(t)
	const all, half = 96, 48
	r := ffmpegtest.Runner(t)
	in := encoded(t, "in.mp4", footage+" -c:v libx264 -preset ultrafast -qp 4 -video_track_timescale 24")
	info := ffmpegtest.Probe(t, r, in)
	part := func(from int, filter string) string {
		return encoded(t, "part.mp4", fmt.Sprintf("-i %s -vf trim=start_frame=%d:end_frame=%d,setpts=PTS-STARTPTS%s -r 24 -c:v libx264 -preset ultrafast -qp 8",
			in, from, from+half, filter))
	}
	parts := []string{part(0, ""), part(half, "")}
	var sealed []Segment
	for i, frames := range []Part{{}, {Start: half}} {
		frames.Container, frames.Codec = media.MOV, "h264"
		found, _, err := CompareSegment(t.Context(), r, ffmpeg.Params{Input: in, Output: parts[i], Info: info}.OrDefaults(), frames, nil)
		if err != nil || found.Score < visual.Limit || found.Seal.Frames != half {
			t.Fatalf("got %+v and %v for segment %d, want a seal", found, err, i)
		}
		sealed = append(sealed, found)
	}

	for name, row := range map[string]struct {
		second     string
		change     func(second *Segment)
		args       string
		trusted    bool
		passes     bool
		difference string
	}{
		"as sealed":      {trusted: true, passes: true},
		"a low score":    {change: func(s *Segment) { s.Score = 50 }, trusted: true},
		"no seal":        {change: func(s *Segment) { s.Seal = Seal{} }, passes: true},
		"another start":  {change: func(s *Segment) { s.Seal.First = "00000000" }, passes: true},
		"another format": {change: func(s *Segment) { s.Seal.Format = "other" }, passes: true},
		"other packets":  {second: part(half, ",drawbox=c=black:t=fill:enable='gt(n,30)'")},
		"other times":    {args: `-bsf:v setts=ts=TS*if(gt(N\,80)\,1.01\,1)`, difference: "another time"},
		"cut short":      {args: "-frames:v 90", difference: "96 frames"},
		"other shape":    {args: "-aspect 1", trusted: true, difference: "aspect ratio"},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "as_sealed", "other_packets")
			t.Parallel()
			list := mediatest.Write(t, "list", fmt.Appendf(nil, "file %s\nfile %s\n", parts[0], cmp.Or(row.second, parts[1])))
			out := encoded(t, "out.mkv", "-f concat -safe 0 -i "+list+" -c copy -disposition:v default "+row.args)
			claim := Claim{Made: ffmpegtest.Probe(t, r, out), Visual: true, Segments: slices.Clone(sealed)}
			if row.change != nil {
				row.change(&claim.Segments[1])
			}
			var decoded int64
			got, err := Compare(t.Context(), r, ffmpeg.Params{Input: in, Output: out, Info: info}, claim, func(now ffmpeg.Progress) { decoded = now.Frame })
			if err != nil || (got.Score >= visual.Limit) != row.passes || !strings.Contains(got.Difference, row.difference) {
				t.Errorf("got %+v and %v, want it to pass: %v, with the difference %q", got, err, row.passes, row.difference)
			}
			if want := map[bool]int64{true: headFrames, false: all}[row.trusted]; decoded != want {
				t.Errorf("decoded %d frames, want %d", decoded, want)
			}
		})
	}
}

func FuzzPacketList(f *testing.F) {
	f.Add("#tb 0: 1/24\n0, 0, 2, 1, 900, 0a1b\n0, 1, 1, 1, 20, 77ff, S=1, 8, 00\n", uint8(2))
	f.Fuzz(func(t *testing.T, text string, frames uint8) {
		l := packetList{cuts: []int{int(frames)}}
		if err := l.readFrom(strings.NewReader(text)); err != nil || !slices.IsSorted(l.times) {
			t.Fatalf("got the times %v and %v", l.times, err)
		}
		if l.matchesCuts() && len(l.times) != int(frames) {
			t.Errorf("%d packets match a run of %d", len(l.times), frames)
		}
	})
}

func TestProofTrustsOnlyHeadersThatNoSeekSkips(t *testing.T) {
	list := func(packets string) *packetList {
		l := &packetList{}
		l.add("#tb 0: 1/25")
		for pts, hash := range packets {
			flags := map[bool]string{false: ", F=0x0"}[pts%2 == 0]
			if hash != '-' {
				l.add(fmt.Sprintf("0, 0, %d, 1, 9, 0x%c%s", pts, hash, flags))
			}
		}
		return l
	}
	// Every second packet is a keyframe, and a letter is a header in it.
	for headers, want := range map[string]bool{"----": true, "a-a-": true, "aaa-": true, "abcd": true, "a---": false, "a-b-": false, "aba-": false} {
		if got := list(headers).survivesSeeking(list("abcd")); got != want {
			t.Errorf("got %v for %s, want %v", got, headers, want)
		}
	}
}
