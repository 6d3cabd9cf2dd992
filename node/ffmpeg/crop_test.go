package ffmpeg

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/node/nodetest/suite"
)

func TestCropDecidesTheSize(t *testing.T) {
	for _, row := range []struct {
		options  string
		rotation int
		want     string
	}{
		{`{"crop": "90:90:0:0"}`, 0, "1280 540"}, {`{"crop": "90:90:0:0"}`, 90, "720 1100"}, {`{"crop": "90:90:0:0", "resolution": "360p"}`, 0, "640 270"},
		{`{"crop": "360:360:0:0"}`, 0, "too little"}, {`{"crop": "1:0:0:0"}`, 0, "even"}, {`{"crop": "2:2"}`, 0, "top:bottom"},
	} {
		info, _ := feature720(1)
		info.Streams[0].Rotation = row.rotation
		s, err := NewConversion("mp4", []byte(row.options))
		if err == nil {
			err = s.Check(info)
		}
		if got := fmt.Sprint(s.size(info.Streams[0])); err == nil && got != row.want || err != nil && !strings.Contains(err.Error(), row.want) {
			t.Errorf("%+v: got %s, %v", row, got, err)
		}
	}
}

func TestCropRemovesOnlyBarsThatAllSamplesHave(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	const bars = "pad=160:128:16:16"
	for i, row := range []struct{ file, filter, want string }{
		{"bars.mkv", bars, "16:32:16:0"},
		{"dark start.ts", bars + ",drawbox=t=fill:enable='lt(t,1)'", "16:32:16:0"},
		{"taller scene.mp4", bars + ",drawbox=16:0:144:16:white:t=fill:enable='gt(t,1.2)'", "0:32:16:0"},
		{"none.mkv", "null", ""},
		{"black.mkv", "drawbox=t=fill", ""},
	} {
		in := makeMedia(t, row.file, "-f", "lavfi", "-i", "color=gray:size=144x80:duration=2", "-vf", row.filter, "-c:v", "mpeg2video", "-g", "17")
		s, err := r.FindBars(t.Context(), Params{Input: in, Info: probe(t, r, in), To: to("mp4", Options{Crop: cropAuto, Preset: "ultrafast"})})
		if err != nil || s.Options().Crop != row.want {
			t.Errorf("%s: got %q, %v, want %q", row.file, s.Options().Crop, err, row.want)
		}
		if i > 0 {
			continue
		}
		for _, out := range append(bothWays(t, r, in, s), convertedTo(t, r, in, "mp4", s.Options())) {
			if all, w := grey(t, r, out); w != 144 || len(all[0]) != 144*80 || slices.Min(slices.Concat(all...)) < 100 {
				t.Errorf("%s: got %d columns and %d pixels, want 144×80 without black", out, w, len(all[0]))
			}
		}
	}
}
