package plan

import (
	"strings"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
)

func TestAV1EncoderIsChosenOncePerJob(t *testing.T) {
	for _, row := range []struct {
		asked, nodes string
		height       int
		want         string
	}{
		{"av1", "libaom-av1 libsvtav1", 720, "libsvtav1"},
		{"av1", "libaom-av1 aac", 720, "libaom-av1"},
		{"av1", "aac", 720, "libsvtav1"},
		{"av1", "libaom-av1 libsvtav1", 62, "libaom-av1"},
		{"libaom-av1", "libsvtav1", 720, "libaom-av1"},
		{"h264", "", 720, "libx264"}, {"hevc", "", 720, "libx265"}, {"vp9", "", 720, "libvpx-vp9"},
	} {
		info, _ := plantest.Feature720(1)
		info.Streams[0].Height = row.height
		var nodes []uint64
		for name := range strings.FieldsSeq(row.nodes) {
			nodes = append(nodes, ffmpeg.EncoderBits([]string{name}))
		}
		s := New(spectest.To("mkv", spec.Options{VideoCodec: row.asked}), info).ForEncoders(nodes)
		if s.Options.VideoCodec != row.want || New(s, info).Recipe() != New(spectest.To("mkv", s.Options), info).Recipe() {
			t.Errorf("%+v: got %s with the recipe %s", row, s.Options.VideoCodec, New(s, info).Recipe())
		}
		if got, _ := s.FieldAbove(8); (got != "") != strings.Contains(row.asked, "av1") {
			t.Errorf("%+v: level 9 is needed for %q", row, got)
		}
	}
}
