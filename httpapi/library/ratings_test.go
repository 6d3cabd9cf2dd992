package library_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/node/library"
)

// rows are the names of a list, without their endings.
func rows(r *apitest.Rig, as, query string) string {
	r.T.Helper()
	var names []string
	for _, name := range apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?" + query, As: as}).Want(200)).Objects {
		names = append(names, strings.TrimSuffix(name, ".mp3"))
	}
	return strings.Join(names, " ")
}

func TestFavouritesAndRatings(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	ids := map[string]string{}
	for i, genre := range []string{"Jazz", "Rock; Jazz", "Rock", "Jazz Rock"} {
		name := string("abcd"[i])
		ids[name] = r.AddSong("ana", name+".mp3", map[string]string{"genre": genre, "artist": "Tide", "album": fmt.Sprint("Album ", i/2)})
	}
	r.Token("bob")
	judge := func(path string, body any) *apitest.Reply {
		r.Clock.Advance(time.Second)
		return r.Do(apitest.Request{Method: "PUT", Path: path + "/taste", As: "ana", Body: body})
	}
	if x := apitest.Read[api.Taste](judge("/media/c.mp3", map[string]any{"favourite": true, "rating": 40}).Want(200)); x.Rating != 40 ||
		!x.FavouriteAt.Equal(r.Clock.Now()) {
		t.Errorf("it is %+v", x)
	}
	judge("/media/"+ids["a"], map[string]any{"favourite": true}).Want(200)
	judge("/media/"+ids["b"], map[string]any{"rating": 90}).Want(200)
	for _, test := range []struct{ query, want string }{
		{"favourite=true", "a c"}, {"favourite=true&sort=-favourite", "a c"}, {"favourite=true&sort=-rating", "c a"}, {"sort=-rating&limit=2", "b c"},
		{"genre=jazz", "a b"}, {"genre=rock&limit=1", "b"}, {"genre=JAZZ&favourite=true", "a"}, {"genre=none", ""}, {"genre=rock&q=c.mp3", "c"},
	} {
		if got := rows(r, "ana", test.query); got != test.want {
			t.Errorf("%s: %q, want %q", test.query, got, test.want)
		}
	}
	first := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?sort=-rating&limit=3", As: "ana"}).Want(200))
	if first.Total != 4 || rows(r, "ana", "sort=-rating&limit=3&cursor="+first.Next) != "a" {
		t.Errorf("the first part is %v of %d", first.Objects, first.Total)
	}
	if got := rows(r, "ana", "sort=random"); len(got) != len("a b c d") {
		t.Errorf("in any order: %s, want length %v", got, len("a b c d"))
	}

	albums := func(query string) string {
		var all []string
		for _, a := range apitest.Read[api.AlbumList](r.Do(apitest.Request{Method: "GET", Path: "/albums?" + query, As: "ana"}).Want(200)).Albums {
			all = append(all, a.Title)
		}
		return strings.Join(all, ", ")
	}
	list := apitest.Read[api.AlbumList](r.Do(apitest.Request{Method: "GET", Path: "/albums", As: "ana"}).Want(200)).Albums
	judge("/albums/"+list[1].ID, map[string]any{"favourite": true}).Want(200)
	judge("/artists/"+list[1].ArtistID, map[string]any{"rating": 7, "favourite": true}).Want(200)
	for query, want := range map[string]string{
		"favourite=true": "Album 1", "sort=-rating": "", "genre=jazz": "Album 0", "sort=-favourite": "Album 1",
		"favourite=true&q=none": "",
	} {
		if got := albums(query); got != want {
			t.Errorf("albums of %s: %q, want %q", query, got, want)
		}
	}
	if artists := apitest.Read[api.ArtistList](r.Do(apitest.Request{Method: "GET", Path: "/artists?favourite=true", As: "ana"}).
		Want(200)).Artists; len(artists) != 1 || artists[0].Rating != 7 {
		t.Errorf("artists: %+v, want length 1 and artists[0].Rating 7", artists)
	}

	judge("/media/c.mp3", map[string]any{"rating": 101}).Refused(400, "rating")
	judge("/media/c.mp3", map[string]any{}).Refused(400, "favourite")
	judge("/media/none", map[string]any{"rating": 1}).Want(404)
	judge("/albums/x", map[string]any{"rating": 1}).Refused(400, "album")
	r.Do(apitest.Request{Method: "GET", Path: "/albums?sort=-name", As: "ana"}).Refused(400, "sort")

	judge("/media/c.mp3", map[string]any{"favourite": false}).Want(200)
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/a.mp3", As: "ana"}).Want(200)
	if got := rows(r, "ana", "favourite=true"); got != "" {
		t.Errorf("what was deleted is a favourite: %s, want none", got)
	}
	r.Do(apitest.Request{Method: "POST", Path: "/trash/" + ids["a"] + "/restore", As: "ana"}).Want(200)
	if got, want := rows(r, "ana", "favourite=true"), "a"; got != want {
		t.Errorf("after a restore the favourites are %q, want %q", got, want)
	}
}

func TestPlaysAreCounted(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	a, b := r.AddSong("ana", "a.mp3", map[string]string{"album": "One"}), r.AddSong("ana", "b.mp3", map[string]string{"album": "One"})
	play := func(id string, at time.Time, seconds any) api.Taste {
		t.Helper()
		body := map[string]any{"at": at}
		if seconds != nil {
			body["seconds"] = seconds
		}
		return apitest.Read[api.Taste](r.Do(apitest.Request{Method: "POST", Path: "/media/" + id + "/plays", As: "ana", Body: body}).Want(200))
	}
	now := r.Clock.Now()
	length := apitest.Read[api.Media](r.Do(apitest.Request{Method: "GET", Path: "/media/" + a + "/info", As: "ana"})).Duration
	if x := play(a, now, length*0.4); x.Plays != 0 {
		t.Errorf("less than half of it is a play: %+v, want Plays 0", x)
	}
	for range 2 {
		if x := play(a, now, length*0.6); x.Plays != 1 || !x.PlayedAt.Equal(now.Truncate(time.Second)) {
			t.Errorf("it is %+v", x)
		}
	}
	if x := play(b, now.Add(-time.Hour), nil); x.Plays != 1 {
		t.Errorf("what a phone tells later: %+v, want Plays 1", x)
	}
	if got, want := rows(r, "ana", "sort=-played"), "a b"; got != want {
		t.Errorf("played last: %s, want %q", got, want)
	}
	if albums := apitest.Read[api.AlbumList](r.Do(apitest.Request{Method: "GET", Path: "/albums?sort=-plays", As: "ana"}).Want(200)).Albums; len(albums) != 1 ||
		albums[0].Plays != 2 || !albums[0].PlayedAt.Equal(now.Truncate(time.Second)) {
		t.Errorf("the albums are %+v", albums)
	}
	r.Do(apitest.Request{Method: "POST", Path: "/media/" + a + "/plays", As: "ana", Body: map[string]any{"at": now.Add(48 * time.Hour)}}).Refused(400, "at")
	r.Do(apitest.Request{Method: "POST", Path: "/media/" + a + "/plays", As: "ana", Body: map[string]any{"seconds": -1}}).Refused(400, "seconds")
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
			t.Errorf("%s: %v, want %v", test.name, got, test.want)
		}
	}
}

func TestPlaylistsThatRulesChoose(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	for _, song := range []struct{ name, artist, genre, date string }{
		{"a", "Tide", "Jazz", "1989"}, {"b", "Tide; Ana", "Rock", "1995"}, {"c", "Others", "jazz", "1999-05-01"}, {"d", "Others", "", ""},
	} {
		r.AddSong("ana", song.name+".mp3", map[string]string{"artist": song.artist, "genre": song.genre, "date": song.date})
		r.Clock.Advance(24 * time.Hour)
	}
	r.Token("bob")
	r.Do(apitest.Request{Method: "PUT", Path: "/media/a.mp3/taste", As: "ana", Body: api.TasteChange{Favourite: new(true), Rating: new(80)}}).Want(200)
	r.Do(apitest.Request{Method: "POST", Path: "/media/c.mp3/plays", As: "ana", Body: api.NewPlay{At: r.Clock.Now().AddDate(0, 0, -9)}}).Want(200)
	post := func(body any) *apitest.Reply {
		return r.Do(apitest.Request{Method: "POST", Path: "/playlists", As: "ana", Body: body})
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
		if got := inside(apitest.Read[api.Playlist](post(api.NewPlaylist{Name: test.name, Rules: &test.rules}).Want(200))); got != test.want {
			t.Errorf("%s: %q, want %q", test.name, got, test.want)
		}
	}

	p := apitest.Read[api.Playlist](post(api.NewPlaylist{Name: "Jazz", Rules: &api.Rules{Genre: "jazz"}}).Want(200))
	change := func(body any) *apitest.Reply {
		return r.Do(apitest.Request{Method: "PATCH", Path: "/playlists/" + p.ID, As: "ana", Body: body})
	}
	if got, want :=
		inside(apitest.Read[api.Playlist](change(map[string]any{"rules": map[string]any{"genre": "rock"}, "name": "Rock"}).Want(200))), "b"; got != want {
		t.Errorf("after a change it has %q, want %q", got, want)
	}
	r.AddSong("ana", "e.mp3", map[string]string{"genre": "Rock", "title": "New"})
	if got, want := rows(r, "ana", "playlist="+p.ID), "b e"; got != want {
		t.Errorf("with a new song it has %q, want %q", got, want)
	}
	if text := string(r.Do(apitest.Request{Method: "GET", Path: "/playlists/" + p.ID + "/m3u", As: "ana"}).
		Want(200).Body); !strings.Contains(text, "#PLAYLIST:Rock") || !strings.Contains(text, "./e.mp3") {
		t.Errorf("as a file it is %s, want \"#PLAYLIST:Rock\" and \"./e.mp3\" in it", text)
	}
	change(map[string]any{"add": []string{"a.mp3"}}).Refused(400, "media")
	change(map[string]any{"rules": map[string]any{"sort": "colour"}}).Refused(400, "sort")
	change(map[string]any{"rules": map[string]any{"limit": -1}}).Refused(400, "rules.limit")
	post(api.NewPlaylist{Name: "x", Media: []string{"a.mp3"}, Rules: &api.Rules{}}).Refused(400, "media")
	r.Do(apitest.Request{Method: "POST", Path: "/playlists/" + p.ID + "/grants", As: "ana", Body: api.Opening{User: "bob"}}).Refused(400, "playlist")
	r.Do(apitest.Request{Method: "POST", Path: "/shares", As: "ana", Body: api.NewShare{Playlist: p.ID}}).Refused(400, "playlist")
	p = apitest.Read[api.Playlist](post(api.NewPlaylist{Name: "By hand", Media: []string{"a.mp3"}}).Want(200))
	change(map[string]any{"rules": map[string]any{}}).Refused(400, "rules")

	r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "ana", Body: api.Opening{User: "bob"}}).Want(200)
	r.Do(apitest.Request{Method: "PUT", Path: "/media/ana-d.mp3/taste", As: "bob", Body: api.TasteChange{Favourite: new(true), Rating: new(90)}}).Want(200)
	seen := map[string]string{} // by bob, to whom the library is open
	for _, list := range apitest.Read[api.PlaylistList](r.Do(apitest.Request{Method: "GET", Path: "/playlists", As: "bob"}).Want(200)).Playlists {
		seen[list.Name] = inside(apitest.Read[api.Playlist](r.Do(apitest.Request{Method: "GET", Path: "/playlists/" + list.ID, As: "bob"}).Want(200)))
	}
	for name, want := range map[string]string{"favourites": "d", "good ones": "d", "heard": "", "never heard": "a b d c e", "best": "d", "a genre": "a c"} {
		if got := strings.Fields(seen[name]); !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(strings.Fields(want)))) {
			t.Errorf("bob sees %q in %q, want what he likes and heard: %q", got, name, want)
		}
	}

	for range 2 { // the second one is remembered
		if got, want := fmt.Sprint(apitest.Read[api.GenreList](r.Do(apitest.Request{Method: "GET", Path: "/genres", As: "ana"}).
			Want(200)).Genres), "[{Jazz 2} {Rock 2}]"; got != want {
			t.Errorf("the genres are %s, want %q", got, want)
		}
	}
}
