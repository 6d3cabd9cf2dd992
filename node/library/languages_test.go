package library

import "testing"

func TestLanguageTags(t *testing.T) {
	for code, want := range map[string]string{"ger": "de", "deu": "de", "fre": "fr", "chi": "zh", " pt_br": "pt-BR", "und": "", "": "", "Spanish!": ""} {
		if got := LanguageTag(code); got != want {
			t.Errorf("%q: got %q, want %q", code, got, want)
		}
	}
}

func TestLanguagesChooseTracks(t *testing.T) {
	audio := []TrackChoice{{Language: "ger"}, {Language: "eng", Default: true}, {Language: "pt"}, {Language: "pt-BR"}}
	subtitles := []TrackChoice{{Language: "de", Forced: true}, {Language: "en", Secondary: true}, {Language: "en"}, {Language: "en", Forced: true}}
	for _, row := range []struct {
		Languages
		audio, subtitles int
	}{
		{Languages{}, 1, 3},
		{Languages{Audio: "de"}, 0, 0},
		{Languages{Audio: "pt-BR"}, 3, -1},
		{Languages{"pt-PT", "en", ForcedSubtitles}, 2, 3},
		{Languages{"de", "en", ForeignSubtitles}, 0, 2},
		{Languages{"fr", "en", ForeignSubtitles}, 1, 3},
		{Languages{"", "en-GB", AlwaysSubtitles}, 1, 2},
		{Languages{"", "fr", AlwaysSubtitles}, 1, 3},
		{Languages{Mode: AlwaysSubtitles}, 1, 2},
		{Languages{Mode: NoSubtitles}, 1, -1},
	} {
		heard := row.AudioTrack(audio)
		if read := row.SubtitleTrack(subtitles, audio[heard].Language); heard != row.audio || read != row.subtitles {
			t.Errorf("%v: got tracks %d and %d, want %d and %d", row.Languages, heard, read, row.audio, row.subtitles)
		}
	}
}
