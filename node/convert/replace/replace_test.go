package replace

import (
	"errors"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/media"
)

// filmWith returns a film with tracks such as "a:en:Title" and "s:es:Title:flag".
func filmWith(tracks ...string) media.Info {
	info := media.Info{Container: media.Matroska, Kind: media.Video, Duration: 60, Size: 1e8}
	info.Streams = []media.Stream{{Type: "video", Codec: "h264", PixFmt: "yuv420p", Width: 640, Height: 480, FPS: 25}}
	for i, text := range tracks {
		fields := strings.Split(text+"::", ":")
		s := media.Stream{Index: i + 1, Type: "subtitle", Codec: "subrip", Language: fields[1], Title: fields[2]}
		if fields[0] == "a" {
			s.Type, s.Codec, s.Channels, s.SampleRate = "audio", "ac3", 2, 48000
		}
		s.Forced, s.Commentary, s.Described = fields[3] == "forced", fields[3] == "comment", fields[3] == "described"
		info.Streams = append(info.Streams, s)
	}
	return info
}

func requestFor(t *testing.T, options string) spec.Request {
	t.Helper()
	r, err := spec.ParseRequest(spec.SaveSpace, "", []byte("{"+options+"}"))
	if err == nil {
		r, err = ForFilms(r)
	}
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestReplaceRemovesOnlyWhatTheUserMeans(t *testing.T) {
	const english, commentary = `"audio_languages": "en"`, `"drop_tracks": "commentary"`
	for _, row := range []struct{ name, options, tracks, want string }{
		{"other languages", english, "a:spa|a:eng|a:de-AT|s:spa", "a1,a3"},
		{"not the last audio", english, "a:jpn|a:fre", ""},
		{"not for a commentary in that language", english, "a:jpn|a:eng:Commentary", ""},
		{"no unknown language", english + `, "subtitle_languages": "en"`, "a:eng|a:|a:zxx|s:|s:fre", "s2"},
		{"no forced subtitles of the audio", english + `, "subtitle_languages": "none"`,
			"a:eng|a:fre|s:eng|s:eng::forced|s:fre::forced|s:|s:eng:Forced", "a2,s1,s3,s4"},
		{"no forced subtitles of any audio that stays", `"subtitle_languages": "es"`, "a:eng|s:eng::forced|s:fre::forced|s:spa", "s2"},
		{"commentaries by flag", commentary, "a:eng::comment|a:eng|s:eng::comment", "a1,s1"},
		{"commentaries by whole words", commentary, "a:eng|a:eng:Director's COMMENTARY|a:ger:Audiokommentar|s:eng:SDH|s:eng:Commentary #2", "a2,a3,s2"},
		{"no other use of the word", commentary, "a:eng:English commentary|a:eng:No commentary|a:eng:Commentary:described|a:eng:Uncommented", ""},
		{"not the last commentary", commentary, "a:eng::comment|a:eng::comment", "a2"},
		{"tracks by number", `"drop_tracks": "s1, a1,a2"`, "a:eng|a:spa|s:fre", "a2,s1"},
	} {
		p, err := Plan(requestFor(t, row.options), filmWith(strings.Split(row.tracks, "|")...))
		if err != nil || p.DropTracks != row.want || len(p.Tracks.Sounds()) == 0 {
			t.Errorf("%s: got %q and %v, want %q", row.name, p.DropTracks, err, row.want)
		}
	}
}

func TestReplaceEncodesNoResultAgain(t *testing.T) {
	info := filmWith("a:eng", "a:spa")
	info.Streams[0].Shrunk = true
	for options, want := range map[string]error{
		``: ErrOwnResult,
		`"video_codec": "copy", "audio_languages": "en"`:    nil,
		`"video_codec": "copy", "audio_languages": "en,es"`: ErrNothingToChange,
	} {
		if _, err := Plan(requestFor(t, options), info); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", options, err, want)
		}
	}
}

func TestReplaceKeepsWhatDolbyVisionNeeds(t *testing.T) {
	hdr10 := media.Color{Transfer: "smpte2084"}
	for _, row := range []struct {
		color         media.Color
		fullLayer     bool
		options, want string
	}{
		{hdr10, false, "", ""},
		{hdr10, true, "", "full enhancement layer is lost"},
		{hdr10, true, `"drop_dolby_layer": true`, ""},
		{hdr10.WithDolbyVision("5", "0"), false, "", "profile 5"},
		{hdr10.WithDolbyVision("5", "0"), false, `"video_codec": "copy", "drop_tracks": "a2"`, "profile 5"},
		{media.Color{}, false, "", "Dolby Vision data was left out"},
	} {
		info := filmWith("a:eng", "a:spa")
		film := &info.Streams[0]
		film.Codec, film.PixFmt, film.Color, film.DolbyVision, film.FullLayer = "hevc", "yuv420p10le", row.color, true, row.fullLayer
		if _, err := Plan(requestFor(t, row.options), info); (err == nil) != (row.want == "") || err != nil && !strings.Contains(err.Error(), row.want) {
			t.Errorf("%+v: got %v", row, err)
		}
	}
}

func TestReplaceLeavesToSoftwareWhatACardWouldLose(t *testing.T) {
	film := filmWith()
	for pixels, want := range map[string]string{"yuv420p": spec.Hardware, "yuv420p12le": spec.Auto} {
		film.Streams[0].PixFmt = pixels
		p, err := Plan(requestFor(t, `"encoder": "hardware"`), film)
		if err != nil || p.Options.Encoder != want || p.Cards(true).LosesNothing() != (want == spec.Hardware) {
			t.Errorf("%s: got the encoder %s, %v, want %s", pixels, p.Options.Encoder, err, want)
		}
	}
}
