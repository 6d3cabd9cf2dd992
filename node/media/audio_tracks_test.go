package media

import (
	"fmt"
	"strings"
	"testing"
)

func TestAudioTrackChoicePrefersTheMainOne(t *testing.T) {
	type track struct{ title, flags string }
	for _, row := range []struct {
		what   string
		tracks []track
		want   int
		title  string // of the first track
	}{
		{"the first of two", []track{{}, {}}, 0, ""},
		{"the default one", []track{{}, {"", "default"}}, 1, ""},
		{"an audio description first", []track{{"", "default visual_impaired"}, {}}, 1, "Audio description"},
		{"a description of a broadcaster", []track{{"", "descriptions"}, {}}, 1, "Audio description"},
		{"one with a title of its own", []track{{"English 2.0", "visual_impaired"}, {}}, 1, "English 2.0 (Audio description)"},
		{"a commentary first", []track{{"", "default comment"}, {"", "dub"}}, 1, "Commentary"},
		{"clearer speech first", []track{{"", "hearing_impaired"}, {}}, 1, "For the hard of hearing"},
		{"by its title", []track{{"Audiodescripción", "default"}, {"Castellano", ""}}, 1, "Audiodescripción"},
		{"the original before an unknown one", []track{{}, {"", "original"}}, 1, ""},
		{"the default before the original", []track{{"", "default"}, {"", "original"}}, 0, ""},
		{"nothing else", []track{{"Commentary", ""}, {"AD", "default"}}, 1, "Commentary"},
	} {
		var streams []string
		for i, tr := range row.tracks {
			flags := `"attached_pic": 0`
			for flag := range strings.FieldsSeq(tr.flags) {
				flags += fmt.Sprintf(`, %q: 1`, flag)
			}
			streams = append(streams, fmt.Sprintf(`{"index": %d, "codec_type": "audio", "codec_name": "aac", "channels": 2, "sample_rate": "48000", "tags": {"title": %q}, "disposition": {%s}}`, i, tr.title, flags))
		}
		info, err := parseProbe([]byte(`{"streams": [`+strings.Join(streams, ",")+`]}`), Matroska)
		if err != nil {
			t.Fatal(err)
		}
		if heard, ok := info.Audio(); !ok || heard.Index != row.want || info.Streams[0].Title != row.title {
			t.Errorf("%s: track %d is heard, want %d; the first is called %q, want %q", row.what, heard.Index, row.want, info.Streams[0].Title, row.title)
		}
	}
}

func TestTitlesOfOtherTracks(t *testing.T) {
	for _, title := range []string{"Audio Description", "English AD", "Audiodeskription", "Hörfilmfassung", "Audiodescription (VF)", "Audiodescrizione", "Descriptive Audio", "Тифлокомментарий",
		"Commentary by the director", "Audiokommentar mit Ana", "Commentaire audio", "Comentario del director", "Comentários", "Commento del regista", "Komentarz reżysera", "Комментарии", "音声解説", "Isolated Score"} {
		if !(Stream{Type: "audio", Title: title}).IsExtra() {
			t.Errorf("%s is taken for the film's own track", title)
		}
	}
	for _, title := range []string{"", "English", "Surround 5.1", "Stereo", "Original", "Recommended", "Doblaje latino", "Deutsch DTS-HD", "Moment", "Adagio", "Canadian French", "Lektor PL", "Madrid"} {
		if (Stream{Type: "audio", Title: title}).IsExtra() {
			t.Errorf("%s is taken for an extra", title)
		}
	}
}
