package plan

import (
	"fmt"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/media"
)

func TestLanguagesNeverSilenceAFilmBySurprise(t *testing.T) {
	info, _ := plantest.Feature720(1)
	info.Streams = info.Streams[:1]
	for i, code := range []string{"jpn", "ger", "", "eng"} {
		info.Streams = append(info.Streams, media.Stream{Index: i + 1, Type: "audio", Codec: "aac", Channels: 2, SampleRate: 48000, Language: code})
	}
	info.Streams[4].Title = "Commentary"
	for _, row := range []struct {
		format, list, want string
		notes              int
	}{
		{"mkv", "de", "2", 0}, {"mkv", "und,ja", "13", 0}, {"mkv", "en,de", "24", 0}, {"mkv", "none", "", 0},
		{"mkv", "fr", "1234", 1}, {"mkv", "en", "1234", 1}, {"mp3", "fr,de", "2", 0},
	} {
		s, got := spectest.To(row.format, spec.Options{AudioLanguages: row.list}), ""
		for _, sound := range New(s, info).Tracks.Sounds() {
			got += fmt.Sprint(sound.Index)
		}
		if notes := note.Texts(New(s, info).Notes()); got != row.want || len(notes) != row.notes {
			t.Errorf("%+v: got the tracks %s and %q, want %q and length %v", row, got, notes, row.want, row.notes)
		}
	}
}
