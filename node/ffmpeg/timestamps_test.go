package ffmpeg

import (
	"io"
	"reflect"
	"testing"

	"malla/node/media"
)

func TestTimestampsOfAJoinedVideoAreCompared(t *testing.T) {
	// Frames 1 to 4 are joined. They start 2 s after the file, and the last one is shown from 3 s to 3.2 s.
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: 2000}, FileStart: 3e6, Pictures: []int64{9000, 10_000, 10_002, 11_000, 12_000}}
	stream := func(kind string, clock, end int64, times ...int64) streamTiming {
		return streamTiming{kind: kind, base: media.Rational{Num: 1, Den: clock}, times: times, end: end}
	}
	var rest, out timing
	var video, audio, second *streamTiming // of out
	for _, row := range []struct {
		name   string
		change func()
		want   string
	}{
		{"everything fits", func() {}, ""},
		{"a frame is missing", func() { video.times = video.times[:3] }, "3 frames instead of 4"},
		{"a frame is surplus", func() { video.times = append(video.times, 3100) }, "5 frames instead of 4"},
		{"a frame has no time", func() { video.times, video.timeless = video.times[:3], 1 }, "no timestamp"},
		{"frames are rounded by a tick", func() { video.times[2]--; video.times[3]++ }, ""},
		{"a frame is two ticks early", func() { video.times[2] -= 2 }, "frame 2"},
		{"a frame is two ticks late", func() { video.times[3] += 2 }, "frame 3"},
		{"two frames have one time", func() { video.times[1]-- }, "frame 1"},
		{"two frames are closer than a tick", func() { *video = stream("video", 100, 320, 200, 200, 250, 300) }, ""},
		{"a stream is missing", func() { out.streams = out.streams[:2] }, "2 streams instead of 3"},
		{"a stream is surplus", func() { out.streams = append(out.streams, *audio) }, "4 streams instead of 3"},
		{"the muxer added chapters", func() { out.streams = append(out.streams, stream("data", 1, 1, 0)) }, ""},
		{"the audio file has chapters", func() { rest.streams = append(rest.streams, stream("data", 1, 1, 0)) }, ""},
		{"a cover became a stream", func() { rest.streams[1], second.kind = stream("attachment", 1, 0), "video" }, ""},
		{"a stream is empty in both", func() { rest.streams[1].times, second.times = nil, nil }, ""},
		{"a packet is missing", func() { second.times = second.times[:2] }, "2 packets instead of 3"},
		{"the last audio packet is missing", func() { audio.times = audio.times[:1] }, "1 packets instead of 2"},
		{"the edit list hides a last packet of 0.5 ms", func() { audio.times, rest.streams[0].end = audio.times[:1], 8002 }, ""},
		{"a packet is surplus", func() { audio.timeless++ }, "3 packets instead of 2"},
		{"packets lost their times", func() { audio.times, audio.timeless = nil, 2 }, ""},
		{"packets had no times", func() { rest.streams[0].times, rest.streams[0].timeless = nil, 2 }, ""},
		{"audio is rounded up by 2.3 ms", func() { audio.times[0] += 23 }, ""},
		{"audio is rounded down by 2.3 ms", func() { audio.times[0] -= 23 }, ""},
		{"audio is 2.4 ms late", func() { audio.times[0] += 24 }, "is 0.0024 s late"},
		{"audio is 2.4 ms early", func() { audio.times[0] -= 24 }, "is -0.0024 s late"},
		{"Opus lacks its delay", func() { audio.codec = "opus"; audio.times[0] -= 98 }, ""},
		{"Opus lacks more than its delay", func() { audio.codec = "opus"; audio.times[0] -= 99 }, "late"},
		{"all frames are late", func() { video.times = []int64{2010, 2011, 2510, 3010} }, "is -0.0100 s late"},
		{"the file is a little short", func() { out.length = 2.51 }, ""},
		{"the file is too short", func() { out.length = 2.49 }, "long"},
		{"the file is a little long", func() { out.length = 3.69 }, ""},
		{"the file is too long", func() { out.length = 3.71 }, "long"},
		{"the file ends with its longer audio", func() { rest.streams[0].end, out.length = 40_000, 9 }, ""},
		{"the file ends before its audio", func() { rest.streams[0].end = 40_000 }, "instead of 9.00 s"},
	} {
		rest = timing{streams: []streamTiming{stream("audio", 4000, 12_000, 6000, 8000), stream("subtitle", 10, 30, 17, 18, 19)}}
		out = timing{length: 3.2, streams: []streamTiming{
			stream("video", 1000, 3200, 2000, 2001, 2500, 3000),
			stream("audio", 10_000, 20_000, 5000, 10_000),
			stream("subtitle", 10, 20, 7, 8, 9),
		}}
		video, audio, second = &out.streams[0], &out.streams[1], &out.streams[2]
		row.change()
		if got := mismatch(x, joinOf(1, 3, 3, 5), target{shift: 1e6}, rest, out); !isReason(got, row.want) {
			t.Errorf("%s: got %q, want %q", row.name, got, row.want)
		}
	}
}

func TestTimestampsAreReadFromFFprobe(t *testing.T) {
	const listed = `packet|1|80|-40|30
packet|0|N/A|-7|20
packet|1|40|0|25
packet|0|N/A|N/A|20
packet|0|2000000000000000000|0|20
packet|0|-2000000000000000000|0|20
packet|0|1|1
stream|0|opus|audio|0/0
stream|1|vp9|video|1/1000
stream|2|vp9|video
format|1.25
format
other|1|2|3|4
`
	var table timesTable
	if _, err := io.WriteString(&rowWriter{take: table.take}, listed); err != nil {
		t.Fatal(err)
	}
	want := timing{length: 1.25, streams: []streamTiming{
		{kind: "audio", codec: "opus", base: media.Microseconds, times: []int64{-7}, end: 13, timeless: 3},
		{kind: "video", codec: "vp9", base: media.Rational{Num: 1, Den: 1000}, times: []int64{40, 80}, end: 110},
	}}
	if got := table.done(); !reflect.DeepEqual(got, want) || got.film().codec != "vp9" {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
