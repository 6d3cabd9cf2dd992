package encode

import (
	"fmt"
	"testing"

	"malla/node/convert/spec"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestMistimedFirstFrameIsAllThatALateTrackLoses(t *testing.T) {
	suite.Long(t)
	for _, rates := range [][2]string{{"32000", "48000"}, {"48000", "32000"}} {
		for _, late := range []float64{0.2, 0.7} {
			t.Run(fmt.Sprint(rates, late), func(t *testing.T) {
				t.Parallel()
				part := func(name, source, codec string, at float64) string {
					return ffmpegtest.Make(t, name, "-f", "lavfi", "-i", source, "-c", codec,
						"-output_ts_offset", fmt.Sprint(2+at), "-muxdelay", "0", "-mpegts_flags", "initial_discontinuity")
				}
				sound := "concat:" + part("first.ts", "sine=d=2:r="+rates[0], "mp2", late) + "|" + part("second.ts", "sine=d=2:r="+rates[1], "mp2", late+2.05)
				in := ffmpegtest.Make(t, "in.ts", "-copyts", "-i", part("film.ts", "color=s=64x48:d=5", "mpeg2video", 0), "-i", sound,
					"-c", "copy", "-muxdelay", "0", "-pes_payload_size", "0")
				out := convertedTo(t, ffmpegtest.Runner(t), in, "mkv", spec.Options{AudioCodec: "flac"})
				const frame, slack = 0.036, 0.005 // seconds, at 32 kHz
				if got := ffmpegtest.HeardFrom(t, out); got < late-slack || got > late+frame+slack {
					t.Errorf("the sound starts at %.3f s, want %.3f s or one frame later", got, late)
				}
			})
		}
	}
}
