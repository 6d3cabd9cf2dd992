package plan

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/media"
)

func deepFilm(sounds ...string) media.Info {
	info := media.Info{Container: media.MOV, Kind: media.Video, Duration: 60, Streams: []media.Stream{
		{Type: "video", Codec: "h264", PixFmt: "yuv420p10le", Width: 1920, Height: 1080, FPS: 25, Color: media.Color{Transfer: "smpte2084"}}}}
	for i, codec := range sounds {
		sound := media.Stream{Index: i + 1, Type: "audio", Codec: codec, Channels: 2, SampleRate: 48000}
		sound.Samples = media.SamplesOf(codec, "s16", 16)
		info.Streams = append(info.Streams, sound)
	}
	return info
}

func savingSpace(t *testing.T, options string, info media.Info) Plan {
	t.Helper()
	r, err := spec.ParseRequest(spec.SaveSpace, "", []byte(options))
	if err != nil {
		t.Fatal(err)
	}
	return New(r, info)
}

func TestPreserveGivesWayToOtherOptions(t *testing.T) {
	for options, want := range map[string]string{
		`{}`:                           "10 HDR copy flac",
		`{"hdr": "convert"}`:           "10 SDR copy flac",
		`{"video_bit_depth": 8}`:       "8 HDR copy flac",
		`{"preserve": false}`:          "10 HDR aac aac",
		`{"audio_codec": "opus"}`:      "10 HDR libopus libopus",
		`{"channels": 1}`:              "10 HDR aac aac",
		`{"from": 5}`:                  "10 HDR aac flac",
		`{"audio": "2;1;2:codec=aac"}`: "10 HDR flac copy aac",
		`{"video_codec": "h264", "profile": "main"}`: "8 HDR copy flac",
	} {
		p := savingSpace(t, options, deepFilm("ac3", "pcm_bluray"))
		got := fmt.Sprint(p.Video.Depth(), map[bool]string{true: " HDR", false: " SDR"}[p.Video.KeepsHDR()])
		for _, track := range p.Tracks.Kept("audio") {
			got += " " + track.Encoder
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", options, got, want)
		}
	}
}

func TestPreserveKeepsAnyNumberOfAudioTracks(t *testing.T) {
	p := savingSpace(t, ``, deepFilm(strings.Fields(strings.Repeat("eac3 ", 40))...))
	if got := len(p.Tracks.CopiedSounds()); got != 40 || len(p.Notes()) != 0 {
		t.Errorf("got %d copies and the notes %v, want 40 and none", got, p.Notes())
	}
}

func TestPreserveBecomesOlderOptionsDuringAnUpgrade(t *testing.T) {
	for _, row := range []struct {
		level int
		sound string
		want  string
	}{
		{10, "ac3", `"hdr":"keep","audio_codec":"copy","video_bit_depth":10}`},
		{10, "pcm_bluray", `"hdr":"keep","video_bit_depth":10}`},
		{9, "ac3", `"hdr":"keep","video_bit_depth":10}`},
		{8, "ac3", `"hdr":"keep"}`},
	} {
		got, _ := json.Marshal(savingSpace(t, ``, deepFilm(row.sound)).WithoutPreserve(row.level).Options)
		if want := `{"video_codec":"libx265","crf":18,` + row.want; string(got) != want {
			t.Errorf("level %d, %s: got %s, want %s", row.level, row.sound, got, want)
		}
	}
}
