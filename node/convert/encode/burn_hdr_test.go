package encode

import (
	"encoding/binary"
	"math"
	"slices"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestBurnIntoHDRHasTheReferenceWhite(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	text := func(line string) string {
		return mediatest.Write(t, "s.srt", []byte("1\n00:00:00,000 --> 00:00:02,000\n<font size=\"60\">"+line+"</font>\n"))
	}
	for _, row := range []struct {
		name, transfer, subtitles string
		want                      float64 // signal level, by BT.2408
	}{
		{"text in PQ", "smpte2084", text("███"), 0.58},
		{"bitmap in PQ", "smpte2084", mediatest.Write(t, "s.sup", whiteBoxPGS(0, 2000)), 0.58},
		{"text in HLG", "arib-std-b67", text("███"), 0.75},
		{"yellow text in PQ", "smpte2084", text(`<font color="#ffff00">███</font>`), 0.56},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "text_in_PQ", "bitmap_in_PQ")
			picture := "color=size=160x120:rate=2:duration=2,format=yuv420p10le,setparams=colorspace=bt2020nc:color_primaries=bt2020:color_trc=" + row.transfer
			in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", picture, "-i", row.subtitles, "-c:v", "ffv1", "-g", "2", "-c:s", "copy",
				"-colorspace", "bt2020nc", "-color_primaries", "bt2020", "-color_trc", row.transfer)
			o := spec.Options{BurnSubtitles: "1", HDR: spec.HDRKeep, VideoBitDepth: 10, CRF: new(5), Preset: "ultrafast"}
			for _, out := range bothWays(t, r, in, spectest.To("mkv", o)) {
				raw := mediatest.Read(t, ffmpegtest.Make(t, "y.raw", "-ss", "0.9", "-i", out, "-frames:v", "1", "-vf", "extractplanes=y", "-f", "rawvideo"))
				var levels []float64
				for sample := range slices.Chunk(raw, 2) {
					levels = append(levels, (float64(binary.LittleEndian.Uint16(sample))-64)/876)
				}
				slices.Sort(levels)
				if got := levels[len(levels)-100]; math.Abs(got-row.want) > 0.015 {
					t.Errorf("%s: got the level %.3f, want %.2f", out, got, row.want)
				}
			}
		})
	}
}
