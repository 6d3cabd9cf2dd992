package ffmpeg_test

import (
	"slices"
	"testing"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
)

func TestEncoderBits(t *testing.T) {
	if len(ffmpeg.EncoderTable) > 64 {
		t.Fatalf("no bits are left: got length %d, want at most 64", len(ffmpeg.EncoderTable))
	}
	// Nodes of other versions count on these places.
	for name, want := range map[string]uint64{"libx264": 1, "pcm_s16le": 1 << 10, "ffv1": 1 << 11,
		"h264_hardware": 1 << 12, "h264_nvenc": 1 << 15, "hevc_videotoolbox": 1 << 26} {
		if got := ffmpeg.EncoderBits([]string{name, "unheard_of"}); got != want {
			t.Errorf("%s: %x, want %x", name, got, want)
		}
	}
	if names, want := encoderNames(1<<63|1<<6|1), []string{"libx264", "aac"}; !slices.Equal(names, want) {
		t.Errorf("got %v, want %q", names, want)
	}
	for _, h := range ffmpeg.HardwareEncoders {
		if !slices.Contains(ffmpegtest.HardwareNames, h.Name) {
			t.Errorf("%s is not in ffmpegtest.HardwareNames, so its arguments are not tested", h.Name)
		}
		if !slices.Contains(ffmpeg.EncoderTable, h.Name) || !slices.Contains(ffmpeg.EncoderTable, ffmpeg.AnyHardware(h.Codec)) {
			t.Errorf("%s has no bit", h.Name)
		}
	}
	for _, f := range spec.Formats() {
		for _, c := range append(f.VideoCodecs, spec.VideoCodec{}) {
			made := spectest.To(f.Name, spec.Options{VideoCodec: c.Name})
			needs, bits := made.Encoders(), plan.New(made, media.Info{}).Needs().Bits()
			if f.IsLadder() { // which earlier releases do not know
				needs = append(needs, ffmpeg.Preserves)
			}
			if len(encoderNames(bits)) != len(needs) {
				t.Errorf("%s %s needs %v, bits %x", f.Name, c.Name, needs, bits)
			}
		}
	}
}

// encoderNames unpacks [ffmpeg.EncoderBits]. Bits that a newer version has set are
// left out.
func encoderNames(bits uint64) []string {
	var names []string
	for i, name := range ffmpeg.EncoderTable {
		if bits&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}
