package encode_test

import (
	"slices"
	"testing"

	"malla/node/convert/encode"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
	"malla/node/stream/transcode/transcodetest"
)

// streamedSound returns the first channel of so many packets of the stream.
func streamedSound(t *testing.T, r *ffmpeg.Runner, in string, packets int64) []float64 {
	t.Helper()
	all, rate, channels := transcodetest.Listen(t, r, in, packets)
	return ffmpegtest.ChannelsIn(t, transcodetest.AsADTS(t, all, rate, channels), channels)[0]
}

func TestSoundDoesNotClip(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for name, row := range map[string]struct {
		source, codec string
		o             spec.Options
	}{
		"surround.ac3": {"0.7*sin(2*PI*220*t):c=5.1(side)", "ac3", spec.Options{Channels: 2}},
		"stereo.wav":   {"0.9*sin(2*PI*220*t):c=stereo", "pcm_s16le", spec.Options{Channels: 1}},
		"float.wav":    {"4*sin(2*PI*220*t):c=stereo", "pcm_f32le", spec.Options{}},
		"float.mka":    {"4*sin(2*PI*220*t):c=5.1", "pcm_f32le", spec.Options{Channels: 2}},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "surround.ac3")
			t.Parallel()
			in := ffmpegtest.Make(t, name, "-f", "lavfi", "-i", "aevalsrc="+row.source+":s=48000:d=1", "-c:a", row.codec)
			check := func(what string, sound []float64) {
				peak, overtone := slices.Max(sound[9600:38400]), ffmpegtest.Amplitude(sound, 660, 0.4)
				if peak > 1 || peak < 0.5 || overtone > 0.01 {
					t.Errorf("%s: the peak is %.2f, and the distortion %.3f, want peak from 0.5 to 1 and overtone at most 0.01",
						what, peak, overtone)
				}
			}
			for _, format := range []string{"mp3", "ogg", "flac"} {
				_, channels := encode.ConvertedSound(t, r, in, format, row.o)
				check(format, channels[0])
			}
			check("stream", streamedSound(t, r, in, 46))
		})
	}
}

func TestSoundKeepsSurroundBetweenStereo(t *testing.T) {
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	for _, codec := range []string{"ac3", "aac"} {
		t.Run(codec, func(t *testing.T) {
			t.Parallel()
			stereo := mediatest.Read(t, ffmpegtest.Make(t, "a."+codec,
				"-f", "lavfi", "-i", "aevalsrc=0.3*sin(2*PI*300*t):c=stereo:s=48000:d=2", "-b:a", "384k"))
			surround := mediatest.Read(t, ffmpegtest.Make(t, "b."+codec,
				"-f", "lavfi", "-i", "aevalsrc=0|0|0.3*sin(2*PI*900*t)|0|0|0:c=5.1:s=48000:d=2", "-b:a", "384k"))
			raw := mediatest.Write(t, "all."+codec, slices.Concat(stereo, surround, stereo))
			film := ffmpegtest.Make(t, "all.ts", ffmpegtest.TinyArgs("25", "6", "-i", raw, "-c:a", "copy", "-metadata:s:a", "language=spa")...)
			for format, in := range map[string]string{"m4a": raw, "flac": raw, "mkv": film, "webm": film} {
				sound, channels := encode.ConvertedSound(t, r, in, format, spec.Options{})
				if sound.Channels != 6 || in == film && sound.Language != "spa" {
					t.Fatalf("%s: got %+v", format, sound)
				}
				got := []float64{ffmpegtest.Amplitude(channels[0], 300, 1),
					ffmpegtest.Amplitude(channels[2], 900, 3), ffmpegtest.Amplitude(channels[1], 300, 5)}
				if slices.Min(got) < 0.25 {
					t.Errorf("%s: got amplitudes %.2f, want 0.3", format, got)
				}
			}
			streamed := streamedSound(t, r, raw, 280)
			for at := 0.2; at < 5.6; at += 0.5 {
				if max(ffmpegtest.Amplitude(streamed, 300, at), ffmpegtest.Amplitude(streamed, 900, at)) < 0.05 {
					t.Errorf("the stream is silent at %.1f s", at)
				}
			}
		})
	}
}

// No encoder takes all the samples of DSD.
func TestDSDBecomesAnySong(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	path := mediatest.Write(t, "a.dsf", mediatest.DSF(4))
	info := ffmpegtest.Probe(t, r, path)
	transcodetest.Listen(t, r, path, 10, 20)
	for _, format := range []string{"mp3", "flac", "ogg", "m4a"} {
		out := encode.Converted(t, r, encode.Task{Params: ffmpeg.Params{Input: path, Info: info, Threads: 1}, Request: spectest.To(format, spec.Options{})})
		if sound, _ := out.Audio(); !mediatest.Near(out.Duration, info.Duration, 0.1) || sound.SampleRate > 384_000 || sound.SampleRate < 44_100 {
			t.Errorf("%s lasts %.2f s at %d Hz", format, out.Duration, sound.SampleRate)
		}
	}
}
