package ffmpeg

import (
	"fmt"
	"math"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// noisyFilm makes a film with different white noise in each channel.
func noisyFilm(t *testing.T, layout string) string {
	t.Helper()
	sources, labels, channels := "", "", len(speakersOf(layout))
	for i := range channels {
		sources, labels = sources+fmt.Sprintf("anoisesrc=d=1:a=0.2:seed=%d[c%[1]d];", i+1), labels+fmt.Sprintf("[c%d]", i+1)
	}
	return makeMedia(t, "in.mkv", "-f", "lavfi", "-i", "color=s=64x48:r=10:d=1", "-c:v", "mpeg4", "-c:a", "flac",
		"-filter_complex", fmt.Sprintf("%s%sjoin=%d:%s", sources, labels, channels, layout))
}

// checkTreble fails if white noise is much weaker at 15 kHz than at 2 kHz.
func checkTreble(t *testing.T, sound []float64) {
	t.Helper()
	var low, high float64
	for step := 0.0; step < 100; step += 10 {
		low, high = low+amplitude(sound, 2000+step, 0.5), high+amplitude(sound, 15000+step, 0.5)
	}
	if loss := 20 * math.Log10(low/high); loss > 12 {
		t.Errorf("15 kHz is %.0f dB weaker than 2 kHz, want at most 12", loss)
	}
}

func TestAudioKeepsItsTrebleByDefault(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for _, layout := range []string{"stereo", "quad", "5.1", "7.1"} {
		for _, f := range formats {
			t.Run(f.Name+"-"+layout, func(t *testing.T) {
				suite.LongExcept(t, "mp4-5.1", "m4a-7.1")
				_, channels := convertedSound(t, newRunner(t, Limits{}), noisyFilm(t, layout), f.Name, Options{Copy: copyNever})
				checkTreble(t, channels[0])
			})
		}
	}
}

func TestAudioKeepsItsTrebleInASurroundStream(t *testing.T) {
	suite.Slow(t)
	r, in := newRunner(t, Limits{}), noisyFilm(t, "5.1")
	v := InputFile{Dir: filepath.Dir(in), Files: []string{filepath.Base(in)}, Info: probe(t, r, in)}
	sound, _ := v.Info.Audio()
	var packets [][]byte
	if err := r.Listen(t.Context(), v, AudioSegment{Track: sound.Index, To: 40, Surround: SurroundAAC}, func(packet []byte) error {
		packets = append(packets, packet)
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	checkTreble(t, channelsIn(t, asADTS(t, packets, surroundRate, surroundChannels), surroundChannels)[0])
}

// withAudio describes a Matroska film of 100 s with a track for each number of channels.
func withAudio(codec string, channels ...int) media.Info {
	info, _ := feature720(100)
	info.Container, info.Streams = media.Matroska, info.Streams[:1:1]
	for i, n := range channels {
		info.Streams = append(info.Streams, media.Stream{Index: i + 1, Type: "audio", Codec: codec, Channels: n, SampleRate: 48000})
	}
	return info
}

func TestAudioBitrateFollowsTheChannels(t *testing.T) {
	for _, row := range []struct {
		purpose, format, options string
		channels                 []int
		want                     string // kbit/s
		isNew, warns             bool
	}{
		{"", "mp4", "", []int{1, 2}, "[128 128]", false, false},
		{"", "mp4", "", []int{2, 6, 8}, "[128 384 512]", true, false},
		{"", "mp4", `{"audio_bitrate": "128k"}`, []int{6}, "[128]", false, true},
		{"", "mp4", `{"size_mb": 100}`, []int{2, 6}, "[128 384]", true, false},
		{"", "mkv", "", []int{2}, "[0]", true, false},
		{"", "mov", "", []int{6}, "[0]", false, false},
		{"", "avi", "", []int{6}, "[128]", false, false},
		{"", "m4a", "", []int{6}, "[512]", true, false},
		{"", "opus", "", []int{6}, "[384]", true, false},
		{"phone", "", "", []int{6}, "[128]", false, false},
		{"phone", "", `{"channels": 6}`, []int{6}, "[384]", false, false},
	} {
		info := withAudio("ac3", row.channels...)
		s, err := ParseRequest(row.purpose, row.format, []byte(row.options))
		if err != nil {
			t.Fatal(err)
		}
		fitted, _ := s.forFile(info)
		var rates []int
		for _, sound := range s.audioTracks(info) {
			rates = append(rates, fitted.bitrateOf(sound)/1000)
		}
		recipe, notes := s.Recipe(info), fmt.Sprint(s.Notes(info))
		if fmt.Sprint(rates) != row.want || strings.Contains(recipe, audioByTrack) != row.isNew || (s.AudioNeedBits(info) != 0) != row.isNew ||
			strings.Contains(notes, "treble") != row.warns {
			t.Errorf("got %v, the recipe %q and the notes %s, want %+v", rates, recipe, notes, row)
		}
	}
}
