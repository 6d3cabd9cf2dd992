package encode

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// convertedSound returns the track and the channels that a conversion makes.
func convertedSound(t *testing.T, r *ffmpeg.Runner, in, format string, o spec.Options) (media.Stream, [][]float64) {
	t.Helper()
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out."+format), Threads: 1}, Request: spectest.To(format, o)}
	sound, _ := convert(t, r, p).Audio()
	return sound, ffmpegtest.ChannelsIn(t, p.Output, sound.Channels)
}

func TestSoundComesFromTheRightSpeakers(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	hertz := map[string]float64{"LFE": 50, "FL": 300, "FR": 400, "FC": 500, "SL": 600, "SR": 700, "BL": 800, "BR": 900, "BC": 1000}
	// PCM in Matroska has no labels.
	for _, name := range strings.Fields("2.1.wav quad.wav 4.0.wav 5.1(side).wav 6.1.wav 6.1(back).wav 7.1.wav 3.0.mka quad.mka 5.1.mka") {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "5.1(side).wav", "quad.mka")
			t.Parallel()
			layout := strings.TrimSuffix(name, filepath.Ext(name))
			var tones []string
			for _, speaker := range ffmpeg.SpeakersOf(layout) {
				tones = append(tones, fmt.Sprintf("0.3*sin(2*PI*%g*t)", hertz[speaker]))
			}
			in := ffmpegtest.Make(t, name, "-f", "lavfi", "-i", "aevalsrc="+strings.Join(tones, "|")+":s=48000:d=0.5:c="+layout, "-c:a", "pcm_s16le")
			for _, format := range []string{"m4a", "ogg", "flac", "wav"} {
				sound, channels := convertedSound(t, r, in, format, spec.Options{})
				places := ffmpeg.SpeakersOf(sound.Layout)
				if places == nil && strings.HasSuffix(name, ".mka") {
					places = ffmpeg.SpeakersOf(layout)
				}
				for _, speaker := range ffmpeg.SpeakersOf(layout) {
					var heard []string
					for i, place := range places {
						if ffmpegtest.Amplitude(channels[i], hertz[speaker], 0.15) > 0.1 {
							heard = append(heard, place)
						}
					}
					if got := strings.Join(heard, "+"); got != speaker && (speaker != "BC" || got != "BL+BR" && (got != "SL+SR" || layout != "4.0")) {
						t.Errorf("%s: %s comes from %q of %s", format, speaker, got, sound.Layout)
					}
				}
			}
		})
	}
}

func TestSoundWithoutGapsKeepsEverySample(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for name, args := range map[string][]string{
		"rounded.mkv": {"-c:a", "pcm_s24le"},
		"exact.mov":   {"-c:a", "alac"},
		"jitter.mkv":  {"-c:a", "pcm_s16le", "-af", "asetnsamples=2646:p=0,asetpts='PTS+min(T/20,0.05)*random(0)/TB'"},
	} {
		in := ffmpegtest.Make(t, name, ffmpegtest.TinyArgs("5", "4",
			ffmpegtest.With([]string{"-f", "lavfi", "-i", "anoisesrc=d=4:r=44100:seed=1", "-c:v", "mpeg4"}, args...)...)...)
		decoded := func(path string) []byte {
			return mediatest.Read(t, ffmpegtest.Make(t, "raw", "-i", path, "-vn", "-f", "s32le"))
		}
		for format, o := range map[string]spec.Options{"flac": {}, "mkv": {VideoCodec: spec.FFV1.Name}} {
			p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Threads: 1}, Request: spectest.To(format, o)}
			if convert(t, r, p); !bytes.Equal(decoded(p.Output), decoded(in)) {
				t.Errorf("%s to %s: the samples differ", name, format)
			}
		}
	}
}

func TestSoundKeepsItsPlaceAfterAGap(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for _, gap := range []float64{2, 900} {
		in := ffmpegtest.Make(t, "gap.mka", "-f", "lavfi", "-i", "aevalsrc='gte(t,2)*0.5':s=48000:d=3:c=stereo",
			"-af", fmt.Sprintf("asetpts='PTS+gt(T,1)*%g/TB'", gap), "-c:a", "pcm_s24le")
		p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Threads: 1}, Request: spectest.To("flac", spec.Options{})}
		if convert(t, r, p); !mediatest.Near(ffmpegtest.HeardFrom(t, p.Output), gap+2, 0.005) {
			t.Errorf("got sound from %.3f s, want %g s", ffmpegtest.HeardFrom(t, p.Output), gap+2)
		}
	}
}

func TestSoundKeepsItsPlaceAfterAPauseInAnMPEGStream(t *testing.T) {
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	for name, codec := range map[string]string{"in.ts": "aac", "in.vob": "ac3", "in.mpg": "mp2"} {
		in := ffmpegtest.Make(t, name, ffmpegtest.TinyArgs("25", "18", "-f", "lavfi", "-i", "aevalsrc='gte(t,17)*0.5*sin(6283*t)':s=48000:d=18",
			"-af", "aselect='not(between(t,2,15))'", "-c:a", codec)...)
		p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Threads: 1}, Request: spectest.To("wav", spec.Options{})}
		if convert(t, r, p); !mediatest.Near(ffmpegtest.HeardFrom(t, p.Output), 17, 0.05) {
			t.Errorf("%s: got sound from %.3f s, want 17 s", name, ffmpegtest.HeardFrom(t, p.Output))
		}
	}
}

func TestSoundFormatsOfDamagedFramesDoNotCount(t *testing.T) {
	seen := audioFormats{}
	for format, frames := range map[string]int{"2 chlayout:stereo rate:48000": 99, "6 chlayout:5.1(side) rate:32000": 20, "8 chlayout:7.1 rate:96000": 2} {
		line := "[ashowinfo@s1 @ 0x1] [info] n:0 pts:0 fmt:fltp channels:" + format + " nb_samples:1536 checksum:0\n"
		fmt.Fprint(&ffmpeg.RowWriter{Take: seen.take}, strings.Repeat(line, frames))
	}
	if got, want := seen.best(media.Stream{Index: 1}), (media.Stream{Index: 1, Channels: 6, Layout: "5.1(side)", SampleRate: 48000}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestSoundOfMP3KeepsEveryFrameWhenItsChannelsChange(t *testing.T) {
	suite.Slow(t)
	part := func(channels string) []byte {
		return mediatest.Read(t, ffmpegtest.Make(t, "part.mp3", "-f", "lavfi", "-i", "sine=d=1:r=48000",
			"-ac", channels, "-b:a", "128k", "-write_xing", "0", "-id3v2_version", "0"))
	}
	in := mediatest.Write(t, "in.mp3", bytes.Repeat(slices.Concat(part("2"), part("1")), 3))
	_, got := convertedSound(t, ffmpegtest.Runner(t), in, "wav", spec.Options{})
	if want := ffmpegtest.ChannelsIn(t, in, 2); len(got[0]) != len(want[0]) {
		t.Errorf("got %d samples, want %d", len(got[0]), len(want[0]))
	}
}

func TestSoundOfATrimmedPartHasItsOwnChannels(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	for _, channels := range [][2]int{{2, 6}, {6, 2}} {
		part := func(i int) []byte {
			return mediatest.Read(t, ffmpegtest.Make(t, "part.ac3", "-f", "lavfi", "-i", "sine=d=3:r=48000", "-ac", fmt.Sprint(channels[i])))
		}
		raw := mediatest.Write(t, "in.ac3", slices.Concat(part(0), part(1), part(1)))
		for _, name := range []string{"in.ts", "in.mka"} {
			in := ffmpegtest.Make(t, name, "-i", raw, "-c", "copy")
			for i, o := range []spec.Options{{To: 2}, {From: 7, Loudness: -16}} {
				for _, format := range []string{"flac", "ogg"} {
					if got, _ := convertedSound(t, r, in, format, o); got.Channels != channels[i] {
						t.Errorf("part %d of %v in %s to %s has %d channels", i+1, channels, name, format, got.Channels)
					}
				}
			}
		}
	}
}
