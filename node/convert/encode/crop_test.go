package encode

import (
	"slices"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestCropRemovesOnlyBarsThatAllSamplesHave(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	const bars = "pad=160:128:16:16"
	for i, row := range []struct{ file, filter, want string }{
		{"bars.mkv", bars, "16:32:16:0"},
		{"dark start.ts", bars + ",drawbox=t=fill:enable='lt(t,1)'", "16:32:16:0"},
		{"taller scene.mp4", bars + ",drawbox=16:0:144:16:white:t=fill:enable='gt(t,1.2)'", "0:32:16:0"},
		{"none.mkv", "null", ""},
		{"black.mkv", "drawbox=t=fill", ""},
		{"dark wall.mkv", "geq=lum='if(lt(X,48),20,120)':cb=128:cr=128," + bars, "16:32:0:0"},
		{"light in the dark.mkv", "geq=lum='max(16,90-2*hypot(X-72,2*(Y-40)))':cb=128:cr=128", ""},
	} {
		in := ffmpegtest.Make(t, row.file, "-f", "lavfi", "-i", "color=gray:size=144x80:duration=2", "-vf", row.filter, "-c:v", "mpeg2video", "-g", "17")
		task := Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in)},
			Request: spectest.To("mp4", spec.Options{Crop: spec.CropAuto, Preset: "ultrafast"})}
		s, err := New(r).FindBars(t.Context(), task)
		if err != nil || s.Options.Crop != row.want {
			t.Errorf("%s: got %q, %v, want %q", row.file, s.Options.Crop, err, row.want)
		}
		if i > 0 {
			continue
		}
		for _, out := range append(bothWays(t, r, in, s), convertedTo(t, r, in, "mp4", s.Options)) {
			if all, w := grey(t, r, out); w != 144 || len(all[0]) != 144*80 || slices.Min(slices.Concat(all...)) < 100 {
				t.Errorf("%s: got %d columns and %d pixels, want 144×80 without black", out, w, len(all[0]))
			}
		}
	}
}
