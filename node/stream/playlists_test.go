package stream

import (
	"strings"
	"testing"

	"malla/node/hls"
	"malla/node/media"
)

// TestPlaylistsSayWhatPlayersAskFor looks at a film for bright screens with two sounds.
func TestPlaylistsSayWhatPlayersAskFor(t *testing.T) {
	film := media.Stream{Type: "video", Codec: "hevc", Width: 1920, Height: 1080, FPS: 25, PixFmt: "yuv420p10le", Color: media.Color{Transfer: "smpte2084"}}
	sound := media.Stream{Index: 1, Type: "audio", Codec: "ac3", Channels: 2, SampleRate: 44100, Language: "ger"}
	other := media.Stream{Index: 2, Type: "audio", Codec: "ac3", Channels: 2, SampleRate: 48000, Language: "und"}
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: 25}, Size: 1000}
	for i := range int64(300) {
		x.Pictures = append(x.Pictures, i)
		if i%100 == 0 { // so that clips have 4 s, and those of a sound a little more
			x.Keys = append(x.Keys, media.Key{Picture: int(i), Gap: 100})
		}
	}
	comment := media.Stream{Index: 3, Type: "audio", Codec: "ac3", Channels: 2, SampleRate: 48000, Language: "ger", Title: `The "makers"`}
	p := newPlan(media.Info{Container: media.Matroska, Duration: 12, Size: 1000, Streams: []media.Stream{film, sound, other, comment}}, x)
	master := string(p.master(""))
	for _, want := range []string{`NAME="de 1",LANGUAGE="de"`, `NAME="Track 2",DEFAULT`, `NAME="The 'makers'",LANGUAGE="de"`, "VIDEO-RANGE=PQ", "VIDEO-RANGE=SDR"} {
		if !strings.Contains(master, want) {
			t.Errorf("no %s in\n%s", want, master)
		}
	}
	if strings.Contains(master, `"und`) {
		t.Errorf("a language that is none in\n%s", master)
	}
	for _, name := range []string{"copy.m3u8", "v720.m3u8", "a1.m3u8", "a2.m3u8"} {
		if text, err := p.playlist(name, ""); err != nil || !strings.Contains(string(text), "#EXT-X-TARGETDURATION:5\n") {
			t.Errorf("%s: %v\n%s\nwant \"#EXT-X-TARGETDURATION:5\\n\" in it", name, err, text)
		}
	}
	for told, want := range map[string]string{"eng": "en", "fre": "fr", "fra": "fr", "pt-br": "pt-BR", "gsw": "gsw", "und": "", "zxx": "", "English": "", "": "", "x\"y": ""} {
		if got := hls.LanguageTag(told); got != want {
			t.Errorf("%q is %q, want %q", told, got, want)
		}
	}
}

func TestPlaylistsHaveSubtitleFlagsAndClosedCaptions(t *testing.T) {
	p := newPlan(media.Info{Container: media.Matroska, Duration: 1, Streams: []media.Stream{
		{Type: "video", Codec: "mpeg2video", Width: 64, Height: 48, Traits: media.Traits{ClosedCaptions: true}},
		{Index: 1, Type: "subtitle", Codec: "subrip"},
		{Index: 2, Type: "subtitle", Codec: "subrip", Traits: media.Traits{Forced: true}},
	}}, media.Index{TimeBase: media.Rational{Num: 1, Den: 2}, Pictures: []int64{0, 1}})
	for _, want := range []string{`FORCED=NO,URI="s1.m3u8"`, `FORCED=YES,URI="s2.m3u8"`, `describes-music-and-sound",URI="s608.m3u8"`} {
		if master := string(p.master("")); !strings.Contains(master, want) {
			t.Errorf("no %s in\n%s", want, master)
		}
	}
	if _, err := p.playlist("s608.m3u8", ""); err != nil {
		t.Error(err)
	}
}
