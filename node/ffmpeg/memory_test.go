package ffmpeg

import (
	"path/filepath"
	"testing"

	"malla/node/nodetest/suite"
)

func TestThreadsOfALargeMachineSuitEveryEncoder(t *testing.T) {
	suite.Slow(t)
	r, in := newRunner(t, Limits{}), makeMedia(t, "a.mkv", "-f", "lavfi", "-i", "testsrc2=s=160x120:d=0.2", "-c:v", "mpeg4")
	info := probe(t, r, in)
	for _, c := range to("mkv", Options{}).format.VideoCodecs {
		t.Run(c.Name, func(t *testing.T) {
			suite.LongExcept(t, x265.Name)
			p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: info,
				To: to("mkv", Options{VideoCodec: c.Name, Copy: copyNever}), Threads: 256}
			if _, err := r.Convert(t.Context(), p, nil); err != nil {
				t.Errorf("got %v%s, want a result", err, details(err))
			}
		})
	}
}

func TestMemoryEstimateCoversMeasuredPeaks(t *testing.T) {
	info, _ := feature720(5)
	info.Streams[0].Width, info.Streams[0].Height = 1920, 1080
	for _, row := range []struct {
		codec, preset string
		bits, threads int
		megabytes     int64
	}{
		{x264.Name, "medium", 8, 1, 552}, {x264.Name, "veryslow", 10, 8, 2083}, {x265.Name, "ultrafast", 8, 1, 369}, {x265.Name, "medium", 10, 8, 989},
		{svtAV1.Name, "medium", 8, 1, 749}, {svtAV1.Name, "medium", 10, 8, 4787}, {aomAV1.Name, "medium", 10, 1, 1036}, {vp9.Name, "medium", 10, 8, 672},
	} {
		got := to("mkv", Options{VideoCodec: row.codec, Preset: row.preset, VideoBitDepth: row.bits, Copy: copyNever}).Memory(info, row.threads) / 1e6
		if got < row.megabytes || got > row.megabytes*5/4 {
			t.Errorf("%+v: got %d MB, want up to a quarter more than was measured", row, got)
		}
	}
}
