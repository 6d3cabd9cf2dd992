package encode

import (
	"bytes"
	"slices"
	"strconv"
	"testing"

	"malla/node/convert/spec"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestOpusKeepsCoverTagsGainAndLength(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.flac", ffmpegtest.With([]string{"-i", ffmpegtest.Covered(t, "in.ogg"), "-c:v", "copy", "-af", "atrim=end_sample=14700"},
		metadataArgs("", "title=Song", "REPLAYGAIN_TRACK_GAIN=-6.50 dB", "REPLAYGAIN_TRACK_PEAK=0.9", "MOOD=calm")...)...)
	encoded := convertedTo(t, r, in, "opus", spec.Options{})
	for _, out := range []string{encoded, convertedTo(t, r, encoded, "opus", spec.Options{})} {
		checkContains(t, out, "R128_TRACK_GAIN=-2944", "MOOD=calm", "title=Song")
		if _, ok := ffmpegtest.Probe(t, r, out).Cover(); !ok || bytes.Contains(mediatest.Read(t, out), []byte("REPLAYGAIN")) {
			t.Errorf("cover: %v, want one, and no ReplayGain", ok)
		}
		if got := len(decodedSamples(t, out)); got != 16000 {
			t.Errorf("got %d samples, want 16000", got)
		}
	}
}

func TestALACIsLossless(t *testing.T) {
	suite.Slow(t)
	r, in := ffmpegtest.Runner(t), ffmpegtest.Make(t, "in.flac", "-f", "lavfi", "-i", "sine=duration=0.7771")
	out := convertedTo(t, r, in, "m4a", spec.Options{AudioCodec: "alac"})
	for _, path := range []string{out, convertedTo(t, r, out, "flac", spec.Options{BitDepth: 16})} {
		if got, want := decodedSamples(t, path), decodedSamples(t, in); !slices.Equal(got, want) {
			t.Errorf("%s: its %d samples differ from the %d of the input", path, len(got), len(want))
		}
	}
}

func TestSampleRateAndBitDepthAreSetWithoutNotes(t *testing.T) {
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	for _, codec := range []string{"pcm_s16le", "pcm_s32le"} {
		in := ffmpegtest.Make(t, "in.wav", "-f", "lavfi", "-i", "sine=duration=0.5:sample_rate=96000", "-c:a", codec)
		for _, row := range []struct {
			format, codec string
			rate, depth   int
		}{
			{"flac", "", 44100, 16}, {"flac", "", 48000, 24}, {"wav", "", 8000, 16}, {"wav", "", 192000, 24}, {"m4a", "alac", 44100, 16},
			{"m4a", "alac", 96000, 24}, {"m4a", "", 8000, 0}, {"mp3", "", 22050, 0}, {"ogg", "", 16000, 0},
		} {
			got, _ := ffmpegtest.Probe(t, r, convertedTo(t, r, in, row.format,
				spec.Options{AudioCodec: row.codec, SampleRate: row.rate, BitDepth: row.depth})).Audio()
			depth, _ := strconv.Atoi(got.Samples) // 0 for lossy codecs
			if got.SampleRate != row.rate || depth != row.depth {
				t.Errorf("%s to %+v: got %+v", codec, row, got)
			}
		}
	}
}
