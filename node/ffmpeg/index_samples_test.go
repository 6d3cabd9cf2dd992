package ffmpeg_test

import (
	"reflect"
	"strings"
	"testing"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestIndexSamplesEqualsTheIndexOfAllPackets(t *testing.T) {
	suite.Slow(t)
	const film, sound = "-f lavfi -i testsrc2=s=64x48:r=30000/1001:d=5 ", "-f lavfi -i sine=d=5 "
	const x264 = "-c:v libx264 -preset veryfast -g 20 "
	for name, row := range map[string]struct {
		args   string
		listed bool
	}{
		"plain":            {film + sound + x264, true},
		"sound first":      {film + sound + x264 + "-map 1 -map 0 -movflags +faststart", true},
		"late":             {sound + "-itsoffset 0.5 " + film + x264 + "-fps_mode passthrough", true},
		"negative offsets": {film + x264 + "-movflags +negative_cts_offsets", true},
		"no edit list":     {film + x264 + "-use_editlist 0", true},
		"open GOPs":        {film + x264 + "-x264-params open-gop=1:b-adapt=0", true},
		"only keyframes":   {film + "-c:v mjpeg", true},
		"fragments":        {film + x264 + "-movflags +frag_keyframe", false},
		"trimmed":          {"-ss 1.1 -i SOURCE -c copy", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			suite.LongExcept(t, "plain")
			r := ffmpegtest.Runner(t)
			if before, after, found := strings.Cut(row.args, "SOURCE"); found {
				row.args = before + ffmpegtest.Make(t, "source.mp4", strings.Fields(film+x264)...) + after
			}
			path := ffmpegtest.Make(t, "film.mp4", strings.Fields(row.args)...)
			info, err := r.Probe(t.Context(), path)
			if err != nil {
				t.Fatal(err)
			}
			want, err := r.Index(t.Context(), path, info)
			if err != nil {
				t.Fatal(err)
			}
			if got, ok := r.IndexSamples(t.Context(), path, info); ok != row.listed || ok && !reflect.DeepEqual(got, want) {
				t.Errorf("got %t, %+v, want %t, %+v", ok, got, row.listed, want)
			}
		})
	}
}
