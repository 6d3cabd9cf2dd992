package plan

import (
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
)

func TestMemoryEstimateCoversMeasuredPeaks(t *testing.T) {
	info, _ := plantest.Feature720(5)
	info.Streams[0].Width, info.Streams[0].Height = 1920, 1080
	for _, row := range []struct {
		codec, preset string
		bits, threads int
		megabytes     int64
	}{
		{spec.X264.Name, "medium", 8, 1, 552}, {spec.X264.Name, "veryslow", 10, 8, 2083},
		{spec.X265.Name, "ultrafast", 8, 1, 369}, {spec.X265.Name, "medium", 10, 8, 989},
		{spec.SVTAV1.Name, "medium", 8, 1, 749}, {spec.SVTAV1.Name, "medium", 10, 8, 4787},
		{spec.AOMAV1.Name, "medium", 10, 1, 1036}, {spec.VP9.Name, "medium", 10, 8, 672},
	} {
		got := New(spectest.To("mkv", spec.Options{VideoCodec: row.codec, Preset: row.preset, VideoBitDepth: row.bits, Copy: spec.CopyNever}),
			info).Memory(row.threads) / 1e6
		if got < row.megabytes || got > row.megabytes*5/4 {
			t.Errorf("%+v: got %d MB, want up to a quarter more than was measured", row, got)
		}
	}
}
