package check

import (
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/ffmpeg"
	"malla/node/media"
)

func TestTimestampsOfAJoinedVideoAreCompared(t *testing.T) {
	// Frames 1 to 4 are joined. They start 2 s after the file, and the last one is shown from 3 s to 3.2 s.
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: 2000}, FileStart: 3e6, Pictures: []int64{9000, 10_000, 10_002, 11_000, 12_000}}
	stream := func(kind string, clock, end int64, times ...int64) ffmpeg.StreamTiming {
		return ffmpeg.StreamTiming{Kind: kind, Base: media.Rational{Num: 1, Den: clock}, Times: times, End: end}
	}
	var rest, out ffmpeg.Timing
	var video, audio, second *ffmpeg.StreamTiming // of out
	for _, row := range []struct {
		name   string
		change func()
		want   string
	}{
		{"everything fits", func() {}, ""},
		{"a frame is missing", func() { video.Times = video.Times[:3] }, "3 frames instead of 4"},
		{"a frame is surplus", func() { video.Times = append(video.Times, 3100) }, "5 frames instead of 4"},
		{"a frame has no time", func() { video.Times, video.Timeless = video.Times[:3], 1 }, "no timestamp"},
		{"frames are rounded by a tick", func() { video.Times[2]--; video.Times[3]++ }, ""},
		{"a frame is two ticks early", func() { video.Times[2] -= 2 }, "frame 2"},
		{"a frame is two ticks late", func() { video.Times[3] += 2 }, "frame 3"},
		{"two frames have one time", func() { video.Times[1]-- }, "frame 1"},
		{"two frames are closer than a tick", func() { *video = stream("video", 100, 320, 200, 200, 250, 300) }, ""},
		{"a stream is missing", func() { out.Streams = out.Streams[:2] }, "2 streams instead of 3"},
		{"a stream is surplus", func() { out.Streams = append(out.Streams, *audio) }, "4 streams instead of 3"},
		{"the muxer added chapters", func() { out.Streams = append(out.Streams, stream("data", 1, 1, 0)) }, ""},
		{"the audio file has chapters", func() { rest.Streams = append(rest.Streams, stream("data", 1, 1, 0)) }, ""},
		{"a cover became a stream", func() { rest.Streams[1], second.Kind = stream("attachment", 1, 0), "video" }, ""},
		{"a stream is empty in both", func() { rest.Streams[1].Times, second.Times = nil, nil }, ""},
		{"a packet is missing", func() { second.Times = second.Times[:2] }, "2 packets instead of 3"},
		{"the last audio packet is missing", func() { audio.Times = audio.Times[:1] }, "1 packets instead of 2"},
		{"the edit list hides a last packet of 0.5 ms", func() { audio.Times, rest.Streams[0].End = audio.Times[:1], 8002 }, ""},
		{"a packet is surplus", func() { audio.Timeless++ }, "3 packets instead of 2"},
		{"packets lost their times", func() { audio.Times, audio.Timeless = nil, 2 }, ""},
		{"packets had no times", func() { rest.Streams[0].Times, rest.Streams[0].Timeless = nil, 2 }, ""},
		{"audio is rounded up by 2.3 ms", func() { audio.Times[0] += 23 }, ""},
		{"audio is rounded down by 2.3 ms", func() { audio.Times[0] -= 23 }, ""},
		{"audio is 2.4 ms late", func() { audio.Times[0] += 24 }, "is 0.0024 s late"},
		{"audio is 2.4 ms early", func() { audio.Times[0] -= 24 }, "is -0.0024 s late"},
		{"Opus lacks its delay", func() { audio.Codec = "opus"; audio.Times[0] -= 65 }, "is -0.0065 s late"},
		{"all frames are late", func() { video.Times = []int64{2010, 2011, 2510, 3010} }, "is -0.0100 s late"},
		{"the file is a little short", func() { out.Length = 2.51 }, ""},
		{"the file is too short", func() { out.Length = 2.49 }, "long"},
		{"the file is a little long", func() { out.Length = 3.69 }, ""},
		{"the file is too long", func() { out.Length = 3.71 }, "long"},
		{"the file ends with its longer audio", func() { rest.Streams[0].End, out.Length = 40_000, 9 }, ""},
		{"the file ends before its audio", func() { rest.Streams[0].End = 40_000 }, "instead of 9.00 s"},
	} {
		rest = ffmpeg.Timing{Streams: []ffmpeg.StreamTiming{stream("audio", 4000, 12_000, 6000, 8000), stream("subtitle", 10, 30, 17, 18, 19)}}
		out = ffmpeg.Timing{Length: 3.2, Streams: []ffmpeg.StreamTiming{
			stream("video", 1000, 3200, 2000, 2001, 2500, 3000),
			stream("audio", 10_000, 20_000, 5000, 10_000),
			stream("subtitle", 10, 20, 7, 8, 9),
		}}
		video, audio, second = &out.Streams[0], &out.Streams[1], &out.Streams[2]
		row.change()
		if got := (Assembly{Index: x, Frames: media.Segment{From: 1, To: 5}, Shift: 1}).mismatch(rest, out); !plantest.IsReason(got, row.want) {
			t.Errorf("%s: got %q, want %q", row.name, got, row.want)
		}
	}
}
