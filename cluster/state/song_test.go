package state

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestYearsAsPeopleWriteThem(t *testing.T) {
	for text, want := range map[string]int{
		"2019": 2019, "20190314": 2019, "2019-03-14": 2019, "2019-03-14T10:00:00Z": 2019, "14.3.2019": 2019, "14032019": 2019, "3/14/2019": 2019, "201903": 2019,
		"20190314103000": 2019, "(P) 1998": 1998, "2019年3月14日": 2019, "c. 1750": 1750, "1987;2004": 1987, "": 0, "0000": 0, "99": 0, "unknown": 0,
	} {
		if got := songOf(map[string]string{"date": text}).Year; got != want {
			t.Errorf("%q: %d, want %d", text, got, want)
		}
	}
}

func TestTracksAsPeopleWriteThem(t *testing.T) {
	for _, test := range []struct {
		track, disc, name string
		want              [3]int // disc, side, track
	}{
		{"3 of 12", "", "", [3]int{0, 0, 3}}, {"01/12", "disc 2", "", [3]int{2, 0, 1}}, {"A1", "", "", [3]int{0, 1, 1}}, {"b 12", "1", "", [3]int{1, 2, 12}},
		{"2-05", "", "", [3]int{2, 0, 5}}, {"2-05", "1/2", "", [3]int{1, 0, 5}}, {"5", "", "2-05 Song.mp3", [3]int{2, 0, 5}}, {"", "", "2-05 Song.mp3", [3]int{2, 0, 0}},
		{"5", "", "24-36 Hours.mp3", [3]int{0, 0, 5}}, {"5", "", "CD 2 - 05 Song.mp3", [3]int{2, 0, 5}}, {"5", "", "Discs 2.mp3", [3]int{0, 0, 5}}, {"Track 7", "", "", [3]int{0, 0, 7}},
	} {
		s := songOf(map[string]string{"album": "A", "track": test.track, "disc": test.disc}).withFileName(test.name)
		if got := [3]int{s.Disc, s.side, s.Track}; got != test.want {
			t.Errorf("%+v: got %v, want %v", test, got, test.want)
		}
	}
}

// shelfOf is a library of songs with those tags, name -> "album artist|album|track|disc".
func shelfOf(t *testing.T, songs ...string) *View {
	st := begin(t)
	for i, song := range songs {
		f := append(strings.Split(song, "|"), "", "", "", "")
		c := content(fmt.Sprint(i))
		c.Kind, c.Tags = "audio", TagsOf(map[string]string{"artist": f[1], "album": f[2], "track": f[3], "disc": f[4]})
		st.ok(AddMedia{ID: MediaID(f[0]), Owner: "u1", Name: f[0], Content: c, At: now})
	}
	return st.s.View()
}

func TestSongsStandAsPeopleCount(t *testing.T) {
	v := shelfOf(t, "10 End.mp3|Ana|One", "2 Middle.mp3|Ana|One", "1 Begin.mp3|Ana|One", "x.mp3|Ana|Record|B1", "y.mp3|Ana|Record|A2", "z.mp3|Ana|Record|A10")
	var got []string
	for m := range v.Songs(AlbumKey{Owner: "u1", Artist: "ana"}) {
		got = append(got, m.Name)
	}
	if want := []string{"1 Begin.mp3", "2 Middle.mp3", "10 End.mp3", "y.mp3", "z.mp3", "x.mp3"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestArtistsOfOneSongEachHaveAPage(t *testing.T) {
	v := shelfOf(t, "duet.mp3|Anna Alpha;Bert Beta|Two of us", "solo.mp3|Anna Alpha|Alone", "c.mp3|Cleo|C", "d.mp3|Bert Beta; Dan|More")
	var got []string
	for x := range v.Albums(Query{User: "u1", Whose: Mine, By: ByArtist}, true) {
		a, ok := v.Album(x.Thing)
		albums := 0
		for range v.AlbumsBy(x.Thing) {
			albums++
		}
		got = append(got, fmt.Sprint(a.Artist, " ", albums, " ", a.Count, " ", ok))
	}
	if want := []string{"Anna Alpha 2 2 true", "Bert Beta 2 2 true", "Cleo 1 1 true", "Dan 1 1 true"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	got = nil
	for x := range v.Albums(Query{User: "u1", Whose: Mine, By: ByArtist, After: key("anna alpha")}, true) {
		got = append(got, x.Thing.Artist)
	}
	if want := []string{"bert beta", "cleo", "dan"}; !slices.Equal(got, want) {
		t.Errorf("behind the first: %q, want %q", got, want)
	}
	if m, _ := v.Media("duet.mp3"); m.Song().Artist != "Anna Alpha; Bert Beta" {
		t.Errorf("the song is by %q, want \"Anna Alpha; Bert Beta\"", m.Song().Artist)
	}
}

func TestReissuesAreOfTheirFirstYear(t *testing.T) {
	m := Media{Content: Content{Tags: TagsOf(map[string]string{"date": "2011", "original_date": "1973-03-01"})}}
	if got := m.Song().Year; got != 1973 {
		t.Errorf("a reissue is of %d, want 1973", got)
	}
	m.Edited = TagsOf(map[string]string{"date": "2011"})
	if got := m.Song().Year; got != 2011 {
		t.Errorf("what its owner typed is %d, want 2011", got)
	}
}
