package httpapi

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

// rows are the names of a list, without their endings.
func (r *rig) rows(as, query string) string {
	r.t.Helper()
	var names []string
	for _, name := range read[api.MediaList](r.do(req{method: "GET", path: "/media?" + query, as: as}).want(200)).Objects {
		names = append(names, strings.TrimSuffix(name, ".mp3"))
	}
	return strings.Join(names, " ")
}

func TestFavouritesAndRatings(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	ids := map[string]string{}
	for i, genre := range []string{"Jazz", "Rock; Jazz", "Rock", "Jazz Rock"} {
		name := string("abcd"[i])
		ids[name] = r.song("ana", name+".mp3", map[string]string{"genre": genre, "artist": "Tide", "album": fmt.Sprint("Album ", i/2)})
	}
	r.token("bob")
	judge := func(path string, body any) *reply {
		r.clock.pass(time.Second)
		return r.do(req{method: "PUT", path: path + "/taste", as: "ana", body: body})
	}
	if x := read[api.Taste](judge("/media/c.mp3", map[string]any{"favourite": true, "rating": 40}).want(200)); x.Rating != 40 || !x.FavouriteAt.Equal(r.clock.Now()) {
		t.Errorf("it is %+v", x)
	}
	judge("/media/"+ids["a"], map[string]any{"favourite": true}).want(200)
	judge("/media/"+ids["b"], map[string]any{"rating": 90}).want(200)
	for _, test := range []struct{ query, want string }{
		{"favourite=true", "a c"}, {"favourite=true&sort=-favourite", "a c"}, {"favourite=true&sort=-rating", "c a"}, {"sort=-rating&limit=2", "b c"},
		{"genre=jazz", "a b"}, {"genre=rock&limit=1", "b"}, {"genre=JAZZ&favourite=true", "a"}, {"genre=none", ""}, {"genre=rock&q=c.mp3", "c"},
	} {
		if got := r.rows("ana", test.query); got != test.want {
			t.Errorf("%s: %q, want %q", test.query, got, test.want)
		}
	}
	first := read[api.MediaList](r.do(req{method: "GET", path: "/media?sort=-rating&limit=3", as: "ana"}).want(200))
	if first.Total != 4 || r.rows("ana", "sort=-rating&limit=3&cursor="+first.Next) != "a" {
		t.Errorf("the first part is %v of %d", first.Objects, first.Total)
	}
	if got := r.rows("ana", "sort=random"); len(got) != len("a b c d") {
		t.Errorf("in any order: %s", got)
	}

	albums := func(query string) string {
		var all []string
		for _, a := range read[api.AlbumList](r.do(req{method: "GET", path: "/albums?" + query, as: "ana"}).want(200)).Albums {
			all = append(all, a.Title)
		}
		return strings.Join(all, ", ")
	}
	list := read[api.AlbumList](r.do(req{method: "GET", path: "/albums", as: "ana"}).want(200)).Albums
	judge("/albums/"+list[1].ID, map[string]any{"favourite": true}).want(200)
	judge("/artists/"+list[1].ArtistID, map[string]any{"rating": 7, "favourite": true}).want(200)
	for query, want := range map[string]string{"favourite=true": "Album 1", "sort=-rating": "", "genre=jazz": "Album 0", "sort=-favourite": "Album 1", "favourite=true&q=none": ""} {
		if got := albums(query); got != want {
			t.Errorf("albums of %s: %q, want %q", query, got, want)
		}
	}
	if artists := read[api.ArtistList](r.do(req{method: "GET", path: "/artists?favourite=true", as: "ana"}).want(200)).Artists; len(artists) != 1 || artists[0].Rating != 7 {
		t.Errorf("artists: %+v", artists)
	}

	judge("/media/c.mp3", map[string]any{"rating": 101}).refused(400, "rating")
	judge("/media/c.mp3", map[string]any{}).refused(400, "favourite")
	judge("/media/none", map[string]any{"rating": 1}).want(404)
	judge("/albums/x", map[string]any{"rating": 1}).refused(400, "album")
	r.do(req{method: "GET", path: "/albums?sort=-name", as: "ana"}).refused(400, "sort")

	judge("/media/c.mp3", map[string]any{"favourite": false}).want(200)
	r.do(req{method: "DELETE", path: "/media/a.mp3", as: "ana"}).want(200)
	if got := r.rows("ana", "favourite=true"); got != "" {
		t.Errorf("what was deleted is a favourite: %s", got)
	}
	r.do(req{method: "POST", path: "/trash/" + ids["a"] + "/restore", as: "ana"}).want(200)
	if got := r.rows("ana", "favourite=true"); got != "a" {
		t.Errorf("after a restore the favourites are %q", got)
	}
}

func TestPlaysAreCounted(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	a, b := r.song("ana", "a.mp3", map[string]string{"album": "One"}), r.song("ana", "b.mp3", map[string]string{"album": "One"})
	play := func(id string, at time.Time, seconds any) api.Taste {
		t.Helper()
		body := map[string]any{"at": at}
		if seconds != nil {
			body["seconds"] = seconds
		}
		return read[api.Taste](r.do(req{method: "POST", path: "/media/" + id + "/plays", as: "ana", body: body}).want(200))
	}
	now := r.clock.Now()
	length := read[api.Media](r.do(req{method: "GET", path: "/media/" + a + "/info", as: "ana"})).Duration
	if x := play(a, now, length*0.4); x.Plays != 0 {
		t.Errorf("less than half of it is a play: %+v", x)
	}
	for range 2 {
		if x := play(a, now, length*0.6); x.Plays != 1 || !x.PlayedAt.Equal(now.Truncate(time.Second)) {
			t.Errorf("it is %+v", x)
		}
	}
	if x := play(b, now.Add(-time.Hour), nil); x.Plays != 1 {
		t.Errorf("what a phone tells later: %+v", x)
	}
	if got := r.rows("ana", "sort=-played"); got != "a b" {
		t.Errorf("played last: %s", got)
	}
	if albums := read[api.AlbumList](r.do(req{method: "GET", path: "/albums?sort=-plays", as: "ana"}).want(200)).Albums; len(albums) != 1 || albums[0].Plays != 2 || !albums[0].PlayedAt.Equal(now.Truncate(time.Second)) {
		t.Errorf("the albums are %+v", albums)
	}
	r.do(req{method: "POST", path: "/media/" + a + "/plays", as: "ana", body: map[string]any{"at": now.Add(48 * time.Hour)}}).refused(400, "at")
	r.do(req{method: "POST", path: "/media/" + a + "/plays", as: "ana", body: map[string]any{"seconds": -1}}).refused(400, "seconds")
}

func TestPlayThreshold(t *testing.T) {
	for _, test := range []struct {
		name   string
		kind   string
		length float64
		heard  time.Duration
		want   bool
	}{
		{"half of a song", "audio", 200, 100 * time.Second, true},
		{"less than half", "audio", 200, 99 * time.Second, false},
		{"four minutes of an hour", "audio", 3600, 4 * time.Minute, true},
		{"half of a film", "video", 3600, 30 * time.Minute, false},
		{"a film to its credits", "video", 3600, 58 * time.Minute, true},
	} {
		m := &state.Media{Content: state.Content{Kind: test.kind, Duration: test.length}}
		if got := library.IsPlay(m, test.heard); got != test.want {
			t.Errorf("%s: %v", test.name, got)
		}
	}
}

func TestPlaylistsThatRulesChoose(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	for _, song := range []struct{ name, artist, genre, date string }{
		{"a", "Tide", "Jazz", "1989"}, {"b", "Tide; Ana", "Rock", "1995"}, {"c", "Others", "jazz", "1999-05-01"}, {"d", "Others", "", ""},
	} {
		r.song("ana", song.name+".mp3", map[string]string{"artist": song.artist, "genre": song.genre, "date": song.date})
		r.clock.pass(24 * time.Hour)
	}
	r.token("bob")
	r.do(req{method: "PUT", path: "/media/a.mp3/taste", as: "ana", body: api.TasteChange{Favourite: new(true), Rating: new(80)}}).want(200)
	r.do(req{method: "POST", path: "/media/c.mp3/plays", as: "ana", body: api.NewPlay{At: r.clock.Now().AddDate(0, 0, -9)}}).want(200)
	post := func(body any) *reply {
		return r.do(req{method: "POST", path: "/playlists", as: "ana", body: body})
	}
	inside := func(p api.Playlist) string {
		var names []string
		for _, e := range p.Entries {
			names = append(names, strings.TrimSuffix(e.Item.Name, ".mp3"))
		}
		return strings.Join(names, " ")
	}
	for _, test := range []struct {
		name  string
		rules api.Rules
		want  string
	}{
		{"all", api.Rules{}, "a b c d"},
		{"a genre", api.Rules{Genre: "Jazz"}, "a c"},
		{"an artist, also with others", api.Rules{Artist: "tide"}, "a b"},
		{"the nineties", api.Rules{FromYear: 1990, ToYear: 1999}, "b c"},
		{"until a year", api.Rules{ToYear: 1990}, "a"},
		{"new ones", api.Rules{AddedDays: 3}, "c d"},
		{"not heard for a week", api.Rules{UnplayedDays: 7}, "a b c d"},
		{"not heard for ten days", api.Rules{UnplayedDays: 10}, "a b d"},
		{"never heard", api.Rules{MaxPlays: new(0)}, "a b d"},
		{"heard", api.Rules{MinPlays: 1}, "c"},
		{"favourites", api.Rules{Favourite: true}, "a"},
		{"good ones", api.Rules{MinRating: 80}, "a"},
		{"best", api.Rules{Sort: "-rating", Limit: 1}, "a"},
		{"the last two", api.Rules{Sort: "-created", Limit: 2}, "d c"},
		{"films", api.Rules{Kind: "video"}, ""},
	} {
		if got := inside(read[api.Playlist](post(api.NewPlaylist{Name: test.name, Rules: &test.rules}).want(200))); got != test.want {
			t.Errorf("%s: %q, want %q", test.name, got, test.want)
		}
	}

	p := read[api.Playlist](post(api.NewPlaylist{Name: "Jazz", Rules: &api.Rules{Genre: "jazz"}}).want(200))
	change := func(body any) *reply {
		return r.do(req{method: "PATCH", path: "/playlists/" + p.ID, as: "ana", body: body})
	}
	if got := inside(read[api.Playlist](change(map[string]any{"rules": map[string]any{"genre": "rock"}, "name": "Rock"}).want(200))); got != "b" {
		t.Errorf("after a change it has %q", got)
	}
	r.song("ana", "e.mp3", map[string]string{"genre": "Rock", "title": "New"})
	if got := r.rows("ana", "playlist="+p.ID); got != "b e" {
		t.Errorf("with a new song it has %q", got)
	}
	if text := string(r.do(req{method: "GET", path: "/playlists/" + p.ID + "/m3u", as: "ana"}).want(200).body); !strings.Contains(text, "#PLAYLIST:Rock") || !strings.Contains(text, "./e.mp3") {
		t.Errorf("as a file it is %s", text)
	}
	change(map[string]any{"add": []string{"a.mp3"}}).refused(400, "media")
	change(map[string]any{"rules": map[string]any{"sort": "colour"}}).refused(400, "sort")
	change(map[string]any{"rules": map[string]any{"limit": -1}}).refused(400, "rules.limit")
	post(api.NewPlaylist{Name: "x", Media: []string{"a.mp3"}, Rules: &api.Rules{}}).refused(400, "media")
	r.do(req{method: "POST", path: "/playlists/" + p.ID + "/grants", as: "ana", body: api.Opening{User: "bob"}}).refused(400, "playlist")
	r.do(req{method: "POST", path: "/shares", as: "ana", body: api.NewShare{Playlist: p.ID}}).refused(400, "playlist")
	p = read[api.Playlist](post(api.NewPlaylist{Name: "By hand", Media: []string{"a.mp3"}}).want(200))
	change(map[string]any{"rules": map[string]any{}}).refused(400, "rules")

	r.do(req{method: "POST", path: "/grants", as: "ana", body: api.Opening{User: "bob"}}).want(200)
	r.do(req{method: "PUT", path: "/media/ana-d.mp3/taste", as: "bob", body: api.TasteChange{Favourite: new(true), Rating: new(90)}}).want(200)
	seen := map[string]string{} // by bob, to whom the library is open
	for _, list := range read[api.PlaylistList](r.do(req{method: "GET", path: "/playlists", as: "bob"}).want(200)).Playlists {
		seen[list.Name] = inside(read[api.Playlist](r.do(req{method: "GET", path: "/playlists/" + list.ID, as: "bob"}).want(200)))
	}
	for name, want := range map[string]string{"favourites": "d", "good ones": "d", "heard": "", "never heard": "a b d c e", "best": "d", "a genre": "a c"} {
		if got := strings.Fields(seen[name]); !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(strings.Fields(want)))) {
			t.Errorf("bob sees %q in %q, want what he likes and heard: %q", got, name, want)
		}
	}

	for range 2 { // the second one is remembered
		if got := fmt.Sprint(read[api.GenreList](r.do(req{method: "GET", path: "/genres", as: "ana"}).want(200)).Genres); got != "[{Jazz 2} {Rock 2}]" {
			t.Errorf("the genres are %s", got)
		}
	}
}
