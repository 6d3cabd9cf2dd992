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
)

// shelvesOf tells what the home page of somebody shows, a shelf a line.
func shelvesOf(r *apitest.Rig, who string) string { return shelves(r, who, "/home") }

func shelves(r *apitest.Rig, who, path string) string {
	r.T.Helper()
	var lines []string
	for _, s := range apitest.Read[api.Home](r.Do(apitest.Request{Method: "GET", Path: path, As: who}).Want(200)).Shelves {
		var names []string
		for _, c := range s.Cards {
			switch {
			case c.Album != nil:
				names = append(names, "album "+c.Album.Title)
			case c.Series != nil:
				names = append(names, "series "+c.Series.Title)
			case c.Artist != nil:
				names = append(names, "artist "+c.Artist.Name)
			case c.Playlist != nil:
				names = append(names, "playlist "+c.Playlist.Name)
			default:
				names = append(names, c.Media.Name)
			}
		}
		lines = append(lines, s.Name+": "+strings.Join(names, ", "))
	}
	return strings.Join(lines, "\n")
}

// addSong adds a song of an album without uploading it.
func addSong(r *apitest.Rig, who, name, album string) {
	r.T.Helper()
	content := r.Disk.Content(r.T, "sound")
	content.Tags = state.TagsOf(map[string]string{"title": name, "artist": "Tide", "album": album})
	r.Log.Must(r.T, state.AddMedia{ID: state.MediaID(who + "-" + name), Owner: r.User(who).ID, Name: name, Content: content, At: r.Clock.Now()})
}

func TestHome(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	is := func(who, what, want string) {
		t.Helper()
		if got := shelvesOf(r, who); got != want {
			t.Errorf("%s:\n%s\nwant:\n%s", what, got, want)
		}
	}
	is("ana", "an empty library", "")

	for _, album := range []string{"Old", "Blue Hour"} {
		for n := range 2 {
			addSong(r, "ana", fmt.Sprint(album, n, ".mp3"), album)
		}
		r.Clock.Advance(time.Minute)
	}
	for _, path := range []string{"Series/Dark/S01E01.mp4", "Series/Dark/S01E02.mp4", "Films/Heat (1995).mp4", "Films/Heat (1995)-trailer.mp4"} {
		r.PutAt("ana", path, path)
		r.Clock.Advance(time.Minute)
	}
	const kinds = "films: Heat (1995).mp4\nseries: series Dark\nalbums: album Blue Hour, album Old"
	is("ana", "albums and series are one card each, without trailers", "new: Heat (1995).mp4, series Dark, album Blue Hour, album Old\n"+kinds)

	play := func(song string) {
		r.Do(apitest.Request{Method: "POST", Path: "/media/" + song + "/plays", As: "ana", Body: api.NewPlay{}}).Want(200)
	}
	play("ana-Old0.mp3")
	r.Clock.Advance(70 * 24 * time.Hour)
	r.Tokens["ana"] = apitest.Read[api.Token](r.Do(apitest.Request{
		Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "ana", Password: apitest.Password},
	}).Want(200)).AccessToken
	play("ana-Blue Hour1.mp3")
	r.Do(apitest.Request{Method: "PUT", Path: "/media/S01E01.mp4/position", As: "ana", Body: api.Progressed{Seen: new(true)}}).Want(200)
	r.Clock.Advance(time.Minute)
	r.Do(apitest.Request{Method: "PUT", Path: "/media/Heat (1995).mp4/position", As: "ana", Body: api.Progressed{Seconds: new(1.0)}}).Want(200)
	is("ana", "after some weeks", `continue: Heat (1995).mp4, S01E02.mp4
recent: Heat (1995).mp4, series Dark, album Blue Hour, album Old
played: album Blue Hour
`+kinds+`
forgotten: album Old`)

	r.User("ben")
	r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "ana", Body: api.Opening{User: "ben"}}).Want(200)
	is("ben", "what ana shares", kinds+"\nshared: Heat (1995).mp4, series Dark, album Blue Hour, album Old")
}

func TestContinueLaterAndHistory(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	for _, path := range []string{"Dark/S01E01.mp4", "Dark/S01E02.mp4", "Dark/S01E03.mp4", "Heat.mp4", "Up.mp4"} {
		r.PutAt("ana", path, path)
	}
	put := func(path string, body any) {
		r.Clock.Advance(time.Minute)
		r.Do(apitest.Request{Method: "PUT", Path: "/media/" + path, As: "ana", Body: body}).Want(200)
	}
	is := func(list, want string) {
		t.Helper()
		if got := strings.Join(apitest.Read[api.MediaList](r.Get("/media?"+list+"=true").Want(200)).Objects, " "); got != want {
			t.Errorf("%s has %q, want %q", list, got, want)
		}
	}
	put("S01E01.mp4/position", api.Progressed{Seen: new(true)})
	put("Heat.mp4/position", api.Progressed{Seconds: new(1.0)})
	is("continue", "Heat.mp4 S01E02.mp4")
	put("Heat.mp4/position", api.Progressed{Dismissed: new(true)})
	put("S01E02.mp4/position", api.Progressed{Dismissed: new(true)})
	is("continue", "")
	is("history", "Heat.mp4 S01E01.mp4")
	if m := apitest.Read[api.Media](r.Get("/media/Heat.mp4/info")); m.Position != 1 || m.WatchedAt.IsZero() {
		t.Errorf("a dismissed film is at %v since %v", m.Position, m.WatchedAt)
	}
	put("S01E02.mp4/position", api.Progressed{Dismissed: new(false)})
	is("continue", "S01E02.mp4")
	put("Heat.mp4/position", api.Progressed{Seconds: new(0.5)})
	is("continue", "Heat.mp4 S01E02.mp4")
	put("Heat.mp4/position", api.Progressed{Seen: new(false)})
	is("history", "S01E01.mp4")

	for _, name := range []string{"Up.mp4", "S01E01.mp4", "Heat.mp4"} {
		put(name+"/taste", api.TasteChange{Later: new(true)})
	}
	is("later", "Heat.mp4 S01E01.mp4 Up.mp4") // also what was seen before
	put("Up.mp4/position", api.Progressed{Seen: new(true)})
	put("S01E01.mp4/taste", api.TasteChange{Later: new(false)})
	is("later", "Heat.mp4")
	if home, want := shelvesOf(r, "ana"), "\nlater: Heat.mp4\n"; !strings.Contains(home, want) {
		t.Errorf("the home page has %s, want %q in it", home, want)
	}
}

func TestAudiobooksAreATypeOfTheirOwn(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.AddSong("ana", "song.mp3", map[string]string{"album": "Boats", "artist": "Tide"})
	r.AddSong("ana", "part.mp3", map[string]string{"album": "Salt", "artist": "Eve", "genre": "Audio Book"})
	r.AddSong("ana", "single.m4b", nil)
	r.PutAt("ana", "Hörbücher/loose.mp3", "sound")
	for genre, isBook := range map[string]bool{"Hörbuch": true, "Audiolibro": true, "Books": false} {
		if id := r.AddSong("ben", "Audiobook "+genre+".mp3",
			map[string]string{"genre": genre}); apitest.Read[api.Media](r.Do(apitest.Request{Method: "GET", Path: "/media/" +
			id + "/info", As: "ben"})).Audiobook != isBook {
			t.Errorf("the genre %s is taken for the wrong type", genre)
		}
	}
	for query, want := range map[string]string{
		"audiobook=true": "loose.mp3 part.mp3 single.m4b", "audiobook=false": "song.mp3",
		"audiobook=true&album=none": "loose.mp3 single.m4b", "": "loose.mp3 part.mp3 single.m4b song.mp3",
	} {
		if got := strings.Join(apitest.Read[api.MediaList](r.Get("/media?"+query).Want(200)).Objects, " "); got != want {
			t.Errorf("%s: %q, want %q", query, got, want)
		}
	}
	if got := apitest.Read[api.AlbumList](r.Get("/albums?audiobook=true").Want(200)).Albums; len(got) != 1 || got[0].Title != "Salt" || !got[0].Audiobook {
		t.Errorf("books: %+v, want length 1 and got[0].Title \"Salt\" and got[0].Audiobook true", got)
	}
	if got := apitest.Read[api.ArtistList](r.Get("/artists?audiobook=false").Want(200)).Artists; len(got) != 1 || got[0].Name != "Tide" {
		t.Errorf("artists without authors: %+v, want length 1 and got[0].Name \"Tide\"", got)
	}
	r.Get("/albums?audiobook=yes").Want(400)
}

// BenchmarkHome asks for 5,000 songs, all of which were played, and 500 episodes. People wait
// for it whenever they open the page: it should take less than 50 ms.
func BenchmarkHome(b *testing.B) {
	r := apitest.New(b)
	r.Upgrade()
	ana, content := r.User("ana").ID, r.Disk.Content(b, "sound")
	var plays []state.Play
	add := func(name, kind string, tags map[string]string) {
		content.Kind, content.Tags = kind, state.TagsOf(tags)
		id := state.MediaID(name)
		r.Log.Must(b, state.AddMedia{ID: id, Owner: ana, Name: name, Content: content, At: r.Clock.Now()})
		plays = append(plays, state.Play{User: ana, Media: id, At: r.Clock.Now().Unix()})
	}
	for i := range 5000 {
		add(fmt.Sprintf("song %d.mp3", i), "audio", map[string]string{"artist": fmt.Sprint("Artist ", i/50), "album": fmt.Sprint("Album ", i/12)})
	}
	for i := range 500 {
		add(fmt.Sprintf("Show %d S01E%02d.mp4", i/20, i%20+1), "video", nil)
	}
	for some := range slices.Chunk(plays, 1000) {
		r.Log.Must(b, state.AddPlays{Plays: some})
	}
	r.Do(apitest.Request{Method: "PUT", Path: "/media/Show%203%20S01E04.mp4/position", As: "ana", Body: api.Progressed{Seen: new(true)}}).Want(200)
	for b.Loop() {
		r.Do(apitest.Request{Method: "GET", Path: "/home", As: "ana"}).Want(200)
	}
}

func TestSectionsAreThoseWithContent(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	is := func(who, what, want string) {
		t.Helper()
		list := apitest.Read[api.SectionList](r.Do(apitest.Request{Method: "GET", Path: "/sections", As: who}).Want(200))
		if got := strings.Join(list.Sections, " "); got != want {
			t.Errorf("%s: got %q, want %q", what, got, want)
		}
	}
	is("ana", "an empty library", "")
	r.Do(apitest.Request{Method: "POST", Path: "/folders/Empty", As: "ana"}).Want(200)
	is("ana", "an empty folder", "folders")
	addSong(r, "ana", "1.m4b", "A Long Story")
	is("ana", "an audiobook is no music", "books folders")
	addSong(r, "ana", "1.mp3", "Blue Hour")
	r.PutAt("ana", "Series/Dark/S01E01.mp4", "an episode")
	is("ana", "an episode is no film", "series albums artists songs books folders")

	r.PutAt("ana", "Films/Heat (1995).mp4", "a film")
	r.PutAt("ana", "IMG_0001.mp4", "a home video")
	const film = "Heat%20(1995).mp4"
	r.Do(apitest.Request{Method: "PUT", Path: "/media/" + film + "/taste", As: "ana", Body: api.TasteChange{Favourite: new(true), Later: new(true)}}).Want(200)
	r.Do(apitest.Request{Method: "PUT", Path: "/media/S01E01.mp4/position", As: "ana", Body: map[string]bool{"seen": true}}).Want(200)
	r.Do(apitest.Request{Method: "POST", Path: "/playlists", As: "ana", Body: map[string]string{"name": "Mix"}}).Want(200)
	is("ana", "everything", "films series own later albums artists songs books playlists favourites history folders")
	is("eva", "somebody else", "")
}
