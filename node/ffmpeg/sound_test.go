package ffmpeg

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"math/cmplx"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// channelsIn decodes each channel of a file at 48 kHz, one sample after the other.
func channelsIn(t *testing.T, path string, channels int) [][]float64 {
	t.Helper()
	raw, all := readFile(t, makeMedia(t, "sound.raw", "-i", path, "-vn", "-ar", "48000", "-f", "f32le")), make([][]float64, channels)
	for i := range len(raw) / 4 {
		all[i%channels] = append(all[i%channels], float64(math.Float32frombits(binary.LittleEndian.Uint32(raw[4*i:]))))
	}
	return all
}

// amplitude measures a tone during 0.2 s from the given second.
func amplitude(sound []float64, hertz, from float64) float64 {
	const n = 9600
	var sum complex128
	for i, v := range sound[int(from*48000):][:n] {
		sum += cmplx.Rect(v, 2*math.Pi*hertz*float64(i)/48000)
	}
	return 2 * cmplx.Abs(sum) / n
}

// convertedSound returns the track and the channels that a conversion makes.
func convertedSound(t *testing.T, r *Runner, in, format string, o Options) (media.Stream, [][]float64) {
	t.Helper()
	p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out."+format), To: to(format, o), Threads: 1}
	sound, _ := convert(t, r, p).Audio()
	return sound, channelsIn(t, p.Output, sound.Channels)
}

// streamedSound returns the first channel of so many packets of the stream.
func streamedSound(t *testing.T, r *Runner, in string, packets int64) []float64 {
	t.Helper()
	all, rate, channels := listen(t, r, in, packets)
	return channelsIn(t, asADTS(t, all, rate, channels), channels)[0]
}

func TestSoundGetsALayoutThatHoldsEveryChannel(t *testing.T) {
	for _, row := range []struct {
		channels            int
		layout, aac, vorbis string
	}{
		{3, "2.1", "5.1", "5.1"}, {3, "", "3.0", "3.0"}, {3, "3.0(back)", "4.0", "quad"},
		{4, "quad", "5.0", "quad"}, {4, "", "5.0", "quad"}, {4, "4.0", "4.0", "5.0"},
		{5, "5 channels (FL+FR+LFE+BL+BR)", "5.1", "5.1"}, {6, "5.1(side)", "5.1", "5.1"}, {6, "6.0", "7.1", "6.1"},
		{7, "6.1", "7.1", "6.1"}, {7, "7.0", "7.1", "7.1"}, {8, "", "7.1", "7.1"}, {8, "7.1(wide)", "5.1", "5.1"},
	} {
		for format, want := range map[string]string{"m4a": row.aac, "ogg": row.vorbis, "mp3": "stereo", "flac": ""} {
			if got := to(format, Options{}).layouts(media.Stream{Channels: row.channels, Layout: row.layout}); got != want {
				t.Errorf("%d channels %q to %s: got %q, want %q", row.channels, row.layout, format, got, want)
			}
		}
	}
}

func TestSoundComesFromTheRightSpeakers(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	hertz := map[string]float64{"LFE": 50, "FL": 300, "FR": 400, "FC": 500, "SL": 600, "SR": 700, "BL": 800, "BR": 900, "BC": 1000}
	// PCM in Matroska has no labels.
	for _, name := range strings.Fields("2.1.wav quad.wav 4.0.wav 5.1(side).wav 6.1.wav 6.1(back).wav 7.1.wav 3.0.mka quad.mka 5.1.mka") {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "5.1(side).wav", "quad.mka")
			t.Parallel()
			layout := strings.TrimSuffix(name, filepath.Ext(name))
			var tones []string
			for _, speaker := range speakersOf(layout) {
				tones = append(tones, fmt.Sprintf("0.3*sin(2*PI*%g*t)", hertz[speaker]))
			}
			in := makeMedia(t, name, "-f", "lavfi", "-i", "aevalsrc="+strings.Join(tones, "|")+":s=48000:d=0.5:c="+layout, "-c:a", "pcm_s16le")
			for _, format := range []string{"m4a", "ogg", "flac", "wav"} {
				sound, channels := convertedSound(t, r, in, format, Options{})
				places := speakersOf(sound.Layout)
				if places == nil && strings.HasSuffix(name, ".mka") {
					places = speakersOf(layout)
				}
				for _, speaker := range speakersOf(layout) {
					var heard []string
					for i, place := range places {
						if amplitude(channels[i], hertz[speaker], 0.15) > 0.1 {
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

func TestSoundDoesNotClip(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for name, row := range map[string]struct {
		source, codec string
		o             Options
	}{
		"surround.ac3": {"0.7*sin(2*PI*220*t):c=5.1(side)", "ac3", Options{Channels: 2}},
		"stereo.wav":   {"0.9*sin(2*PI*220*t):c=stereo", "pcm_s16le", Options{Channels: 1}},
		"float.wav":    {"4*sin(2*PI*220*t):c=stereo", "pcm_f32le", Options{}},
		"float.mka":    {"4*sin(2*PI*220*t):c=5.1", "pcm_f32le", Options{Channels: 2}},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "surround.ac3")
			t.Parallel()
			in := makeMedia(t, name, "-f", "lavfi", "-i", "aevalsrc="+row.source+":s=48000:d=1", "-c:a", row.codec)
			check := func(what string, sound []float64) {
				peak, overtone := slices.Max(sound[9600:38400]), amplitude(sound, 660, 0.4)
				if peak > 1 || peak < 0.5 || overtone > 0.01 {
					t.Errorf("%s: the peak is %.2f, and the distortion %.3f, want peak from 0.5 to 1 and overtone at most 0.01",
						what, peak, overtone)
				}
			}
			for _, format := range []string{"mp3", "ogg", "flac"} {
				_, channels := convertedSound(t, r, in, format, row.o)
				check(format, channels[0])
			}
			check("stream", streamedSound(t, r, in, 46))
		})
	}
}

func TestSoundWithoutGapsKeepsEverySample(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for name, args := range map[string][]string{
		"rounded.mkv": {"-c:a", "pcm_s24le"},
		"exact.mov":   {"-c:a", "alac"},
		"jitter.mkv":  {"-c:a", "pcm_s16le", "-af", "asetnsamples=2646:p=0,asetpts='PTS+min(T/20,0.05)*random(0)/TB'"},
	} {
		in := makeMedia(t, name, tiny("5", "4", with([]string{"-f", "lavfi", "-i", "anoisesrc=d=4:r=44100:seed=1", "-c:v", "mpeg4"}, args...)...)...)
		decoded := func(path string) []byte { return readFile(t, makeMedia(t, "raw", "-i", path, "-vn", "-f", "s32le")) }
		for format, o := range map[string]Options{"flac": {}, "mkv": {VideoCodec: ffv1.Name}} {
			p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), To: to(format, o), Threads: 1}
			if convert(t, r, p); !bytes.Equal(decoded(p.Output), decoded(in)) {
				t.Errorf("%s to %s: the samples differ", name, format)
			}
		}
	}
}

func TestSoundKeepsItsPlaceAfterAGap(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for _, gap := range []float64{2, 900} {
		in := makeMedia(t, "gap.mka", "-f", "lavfi", "-i", "aevalsrc='gte(t,2)*0.5':s=48000:d=3:c=stereo", "-af", fmt.Sprintf("asetpts='PTS+gt(T,1)*%g/TB'", gap), "-c:a", "pcm_s24le")
		p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), To: to("flac", Options{}), Threads: 1}
		if convert(t, r, p); !near(heardFrom(t, p.Output), gap+2, 0.005) {
			t.Errorf("got sound from %.3f s, want %g s", heardFrom(t, p.Output), gap+2)
		}
	}
}

func TestSoundKeepsItsPlaceAfterAPauseInAnMPEGStream(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for name, codec := range map[string]string{"in.ts": "aac", "in.vob": "ac3", "in.mpg": "mp2"} {
		in := makeMedia(t, name, tiny("25", "18", "-f", "lavfi", "-i", "aevalsrc='gte(t,17)*0.5*sin(6283*t)':s=48000:d=18", "-af", "aselect='not(between(t,2,15))'", "-c:a", codec)...)
		p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), To: to("wav", Options{}), Threads: 1}
		if convert(t, r, p); !near(heardFrom(t, p.Output), 17, 0.05) {
			t.Errorf("%s: got sound from %.3f s, want 17 s", name, heardFrom(t, p.Output))
		}
	}
}

func TestSoundKeepsSurroundBetweenStereo(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for _, codec := range []string{"ac3", "aac"} {
		t.Run(codec, func(t *testing.T) {
			suite.LongExcept(t, "ac3")
			t.Parallel()
			stereo := readFile(t, makeMedia(t, "a."+codec, "-f", "lavfi", "-i", "aevalsrc=0.3*sin(2*PI*300*t):c=stereo:s=48000:d=2", "-b:a", "384k"))
			surround := readFile(t, makeMedia(t, "b."+codec, "-f", "lavfi", "-i", "aevalsrc=0|0|0.3*sin(2*PI*900*t)|0|0|0:c=5.1:s=48000:d=2", "-b:a", "384k"))
			raw := writeFile(t, "all."+codec, slices.Concat(stereo, surround, stereo))
			film := makeMedia(t, "all.ts", tiny("25", "6", "-i", raw, "-c:a", "copy", "-metadata:s:a", "language=spa")...)
			for format, in := range map[string]string{"m4a": raw, "flac": raw, "mkv": film, "webm": film} {
				sound, channels := convertedSound(t, r, in, format, Options{})
				if sound.Channels != 6 || in == film && sound.Language != "spa" {
					t.Fatalf("%s: got %+v", format, sound)
				}
				got := []float64{amplitude(channels[0], 300, 1), amplitude(channels[2], 900, 3), amplitude(channels[1], 300, 5)}
				if slices.Min(got) < 0.25 {
					t.Errorf("%s: got amplitudes %.2f, want 0.3", format, got)
				}
			}
			streamed := streamedSound(t, r, raw, 280)
			for at := 0.2; at < 5.6; at += 0.5 {
				if max(amplitude(streamed, 300, at), amplitude(streamed, 900, at)) < 0.05 {
					t.Errorf("the stream is silent at %.1f s", at)
				}
			}
		})
	}
}

func TestSoundFormatsOfDamagedFramesDoNotCount(t *testing.T) {
	seen := audioFormats{}
	for format, frames := range map[string]int{"2 chlayout:stereo rate:48000": 99, "6 chlayout:5.1(side) rate:32000": 20, "8 chlayout:7.1 rate:96000": 2} {
		line := "[ashowinfo@s1 @ 0x1] [info] n:0 pts:0 fmt:fltp channels:" + format + " nb_samples:1536 checksum:0\n"
		fmt.Fprint(&rowWriter{take: seen.take}, strings.Repeat(line, frames))
	}
	if got, want := seen.best(media.Stream{Index: 1}), (media.Stream{Index: 1, Channels: 6, Layout: "5.1(side)", SampleRate: 48000}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestSoundOfMP3KeepsEveryFrameWhenItsChannelsChange(t *testing.T) {
	suite.Slow(t)
	part := func(channels string) []byte {
		return readFile(t, makeMedia(t, "part.mp3", "-f", "lavfi", "-i", "sine=d=1:r=48000", "-ac", channels, "-b:a", "128k", "-write_xing", "0", "-id3v2_version", "0"))
	}
	in := writeFile(t, "in.mp3", bytes.Repeat(slices.Concat(part("2"), part("1")), 3))
	_, got := convertedSound(t, newRunner(t, Limits{}), in, "wav", Options{})
	if want := channelsIn(t, in, 2); len(got[0]) != len(want[0]) {
		t.Errorf("got %d samples, want %d", len(got[0]), len(want[0]))
	}
}

func TestSoundOfATrimmedPartHasItsOwnChannels(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	for _, channels := range [][2]int{{2, 6}, {6, 2}} {
		part := func(i int) []byte {
			return readFile(t, makeMedia(t, "part.ac3", "-f", "lavfi", "-i", "sine=d=3:r=48000", "-ac", fmt.Sprint(channels[i])))
		}
		raw := writeFile(t, "in.ac3", slices.Concat(part(0), part(1), part(1)))
		for _, name := range suite.Rows(1, []string{"in.ts", "in.mka"}) {
			in := makeMedia(t, name, "-i", raw, "-c", "copy")
			for i, o := range []Options{{To: 2}, {From: 7, Loudness: -16}} {
				for _, format := range suite.Rows(1, []string{"flac", "ogg"}) {
					if got, _ := convertedSound(t, r, in, format, o); got.Channels != channels[i] {
						t.Errorf("part %d of %v in %s to %s has %d channels", i+1, channels, name, format, got.Channels)
					}
				}
			}
		}
	}
}
