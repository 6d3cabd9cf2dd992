package encode

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// checkSplitEqualsWhole compares the frames, their times and the sound of both ways to convert.
func checkSplitEqualsWhole(t *testing.T, in, format string, o spec.Options) {
	r := ffmpegtest.Runner(t)
	if o.Copy = spec.CopyNever; o.VideoCodec != spec.MPEG4.Name {
		o.Preset = "superfast"
	}
	p := Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in), Threads: 1}, Request: spectest.To(format, o)}
	var x media.Index
	if stored, err := ffmpegtest.Index(t, r, in, p.Info).MarshalBinary(); err != nil || x.UnmarshalBinary(stored) != nil {
		t.Fatalf("got an index that cannot be stored: %v", err)
	}
	x = x.ForSegments(p.Info.Container)
	cuts, err := plan.New(p.Request, p.Info).Splitter(100e9/float64(plan.New(p.Request, p.Info).Units()), []int{1, 1}).Split(x)
	if err != nil || len(cuts.Segments) < 2 {
		t.Fatalf("got %+v, %v, want segments", cuts, err)
	}
	joined, err := encodeInPieces(t, r, p, x, cuts.Segments)
	if err != nil {
		t.Fatalf("%v: %v", cuts.Segments, err)
	}
	p.Output = filepath.Join(t.TempDir(), "whole."+format)
	if _, err := New(r).Convert(t.Context(), p, nil); err != nil {
		t.Fatal(err)
	}
	sameFilm(t, r, p.Output, joined)
	if _, ok := p.Info.Audio(); ok && !bytes.Equal(decodedSound(t, p.Output), decodedSound(t, joined)) {
		t.Error("got another sound than in one piece")
	}
}

func TestWindowsEqualTheWhole(t *testing.T) {
	suite.Slow(t)
	const (
		mpeg2  = "-c:v mpeg2video -g 12 -bf 2 -q:v 3 -sc_threshold 1000000000 "
		h264   = "-c:v libx264 -preset veryfast -g 20 -sc_threshold 0 "
		open   = h264 + "-x264-params open-gop=1:b-adapt=0 "
		fields = "-flags +ildct+ilme -field_order tt "
	)
	midway := func(b []byte) []byte { return b[len(b)/9:] }
	twice := func(b []byte) []byte { return slices.Concat(b, b) }
	cutOut := func(b []byte) []byte { return slices.Concat(b[:len(b)/188*4/5*188], b[len(b)/188/7*188:]) }
	damaged := func(b []byte) []byte {
		for _, at := range []int{len(b) / 188 * 3 / 4, len(b) / 188 / 2, len(b) / 188 / 3} {
			b = slices.Delete(b, at*188, (at+9)*188)
		}
		return b
	}
	unstamped := func(b []byte) []byte { // two of three frames
		for n, rest := 0, b; bytes.Contains(rest, []byte{0, 0, 1, 0xe0}); n++ {
			if _, rest, _ = bytes.Cut(rest, []byte{0, 0, 1, 0xe0}); n%3 != 0 {
				rest[3] = 0
				copy(rest[5:], bytes.Repeat([]byte{0xff}, int(rest[4])))
			}
		}
		return b
	}
	part := spec.Options{From: 1.23, To: 4.9}
	for _, row := range []struct {
		name, file, args string
		change           func([]byte) []byte
		format           string
		options          spec.Options
	}{
		{"interlaced MPEG-2 starts midway", "a.ts", mpeg2 + fields, midway, "mp4", spec.Options{}},
		{"open H.264 starts midway", "a.ts", open + fields, midway, "mkv", spec.Options{}},
		{"HEVC", "a.ts", "-c:v libx265 -preset ultrafast -x265-params keyint=20:log-level=error", midway, "mp4", spec.Options{}},
		{"late sound comes first on a disc", "a.m2ts", h264 + "-map 1 -map 0 -c:a ac3 -af asetpts=PTS+0.7/TB", nil, "mp4", spec.Options{}},
		{"no sound", "a.ts", mpeg2 + "-an", midway, "mkv", spec.Options{}},
		{"the clock wraps", "a.ts", mpeg2 + "-output_ts_offset 95439", nil, "mp4", spec.Options{}},
		{"the clock restarts", "a.ts", open, twice, "mp4", spec.Options{}},
		{"the clock jumps between keyframes", "a.ts", mpeg2, cutOut, "mkv", spec.Options{}},
		{"MPEG-2 is damaged", "a.ts", mpeg2, damaged, "mp4", spec.Options{}},
		{"H.264 is damaged", "a.ts", open, damaged, "mp4", spec.Options{}},
		{"timestamps are missing", "a.ts", mpeg2, unstamped, "mp4", spec.Options{}},
		{"MPEG-1", "a.mpg", "-bf 2 -q:v 3", nil, "mp4", spec.Options{}},
		{"the clock of a DVD restarts", "a.vob", mpeg2 + "-c:a ac3", twice, "mkv", spec.Options{}},
		{"an AVI reorders", "a.avi", "-c:v mpeg4 -bf 2 -q:v 3", nil, "mp4", spec.Options{}},
		{"Windows Media", "a.wmv", "-c:v wmv2 -q:v 3 -g 20 -sc_threshold 1000000000", nil, "mp4", spec.Options{}},
		{"Windows Media reorders", "a.wmv", "-c:v mpeg4 -bf 2 -q:v 3", nil, "mkv", spec.Options{}},
		{"Sorenson", "a.flv", "-q:v 3 -ar 44100", nil, "mp4", spec.Options{}},
		{"a live stream", "a.flv", h264 + "-c:a aac", nil, "mp4", spec.Options{}},
		{"XDCAM", "a.mxf", mpeg2 + fields, nil, "mp4", spec.Options{}},
		{"XAVC", "a.mxf", h264, nil, "mkv", spec.Options{}},
		{"a tape", "a.dv", "-s 720x576 -ac 2", nil, "mp4", spec.Options{Resolution: "240p"}},
		{"trimmed", "a.flv", h264 + "-c:a aac", nil, "mp4", part},
		{"slower", "a.mxf", mpeg2, nil, "mp4", spec.Options{FPS: 12.5}},
		{"trimmed", "a.ts", mpeg2, midway, "mp4", part},
		{"trimmed", "a.mp4", h264, nil, "mp4", part},
		{"trimmed", "a.mkv", h264, nil, "webm", spec.Options{From: 1.23, VideoCodec: spec.VP8.Name}},
		{"slower", "a.mkv", h264, nil, "mp4", spec.Options{FPS: 12.5}},
		{"slower", "a.mp4", h264, nil, "avi", spec.Options{FPS: 10, VideoCodec: spec.MPEG4.Name}},
		{"faster", "a.ts", mpeg2 + fields, midway, "mp4", spec.Options{FPS: 29.97}},
		{"faster and trimmed", "a.mp4", h264, nil, "mkv", spec.Options{FPS: 60, From: 1.21, To: 4.9}},
		{"slower and trimmed", "a.ts", open, nil, "mp4", spec.Options{FPS: 23.976, From: 1.23, To: 4.9}},
	} {
		t.Run(fmt.Sprint(row.name, " ", row.file), func(t *testing.T) {
			suite.LongExcept(t, "open_H.264_starts_midway_a.ts", "slower_and_trimmed_a.ts")
			t.Parallel()
			data := ffmpegtest.Blinking(t, row.file, row.args)
			if row.change != nil {
				data = row.change(data)
			}
			checkSplitEqualsWhole(t, mediatest.Write(t, row.file, data), row.format, row.options)
		})
	}
}
