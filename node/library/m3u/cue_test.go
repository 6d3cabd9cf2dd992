package m3u

import (
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
)

func TestPlaylistCueTracks(t *testing.T) {
	song := func(name, artist, title string) *state.Media {
		tags := state.TagsOf(map[string]string{"artist": artist, "title": title})
		return &state.Media{ID: state.MediaID(title), Name: name, Content: state.Content{Kind: "audio", Tags: tags}}
	}
	whole, single := song("Drive.flac", "Ana", "CD"), song("03 Speak Out.mp3", "Bert", "Speak Out")
	whole.Path, whole.Cut, single.Path = "Music/Drive/Drive.flac", &state.CueSheetResult{Songs: 3}, "Music/Lines/03 Speak Out.mp3"
	items := []*state.Media{single, whole}
	for i, title := range []string{"Road", "Rain", "Home"} {
		track := song(title+".flac", "Ana", title)
		track.Within = &state.CueTrack{Media: whole.ID, Number: i + 1}
		items = slices.Insert(items, 0, track)
	}
	lines := func(titles ...string) (text string) {
		for _, title := range titles {
			text += "#EXTINF:5," + title + "\n/home/ana/Music/Drive/Drive.flac\n"
		}
		return text
	}
	for _, test := range []struct{ name, file, want string }{
		{"a line for each track", lines("Ana - Road", "Ana - Rain", "Ana - Home"), "Road,Rain,Home"},
		{"the tracks in another order", lines("Ana - Home", "Ana - Road", "Ana - Home"), "Home,Road,Home"},
		{"one track", lines("Ana - Rain"), "Rain"},
		{"a title without the artist", lines("Rain"), "Rain"},
		{"a track with its title first", lines("Rain - Ana"), "Rain"},
		{"a line for each track, without titles", lines("", "", ""), "Road,Rain,Home"},
		{"the whole file", lines("Ana - Drive"), "CD"},
		{"the whole file twice", lines("", ""), "CD,CD"},
		{"the cue sheet", "../Music/Drive/Drive.cue", "CD"},
		{"a song with its title first", "#EXTINF:2,Speak Out - Bert\n/Users/bert/Lines/1-03 Speak Out.m4a", "Speak Out"},
	} {
		found, missing := match(parse([]byte(test.file)).lines, slices.Values(items))
		var ids []string
		for _, id := range found {
			ids = append(ids, string(id))
		}
		if got := strings.Join(ids, ","); got != test.want || len(missing) > 0 {
			t.Errorf("%s: got %q and %q missing, want %q", test.name, got, missing, test.want)
		}
	}
}
