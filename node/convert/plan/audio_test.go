package plan

import (
	"fmt"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// withAudio describes a Matroska film of 100 s with a track for each number of channels.
func withAudio(codec string, channels ...int) media.Info {
	info, _ := plantest.Feature720(100)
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
		s, err := spec.ParseRequest(row.purpose, row.format, []byte(row.options))
		if err != nil {
			t.Fatal(err)
		}
		p := New(s, info)
		var rates []int
		for _, sound := range p.Tracks.Sounds() {
			rates = append(rates, p.Audio.BitrateOf(sound)/1000)
		}
		recipe, notes := p.Recipe(), fmt.Sprint(note.Texts(p.Notes()))
		if fmt.Sprint(rates) != row.want || strings.Contains(recipe, ffmpeg.AudioByTrack) != row.isNew ||
			(p.Needs().Bits()&ffmpeg.EncoderBits([]string{ffmpeg.AudioByTrack}) != 0) != row.isNew ||
			strings.Contains(notes, "treble") != row.warns {
			t.Errorf("got %v, the recipe %q and the notes %s, want %+v", rates, recipe, notes, row)
		}
	}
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
			if got := New(spectest.To(format, spec.Options{}),
				media.Info{}).Audio.Layouts(media.Stream{Channels: row.channels, Layout: row.layout}); got != want {
				t.Errorf("%d channels %q to %s: got %q, want %q", row.channels, row.layout, format, got, want)
			}
		}
	}
}
