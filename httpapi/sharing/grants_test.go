package sharing_test

import (
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/node/library"
)

func TestSharingChangesTheScopeAndSendsAnEvent(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Put("ana", "song.mp3", "sound")
	r.Token("ben")
	scope := func(want string) {
		t.Helper()
		if got := apitest.Read[struct{ Whose string }](r.Do(apitest.Request{Method: "GET", Path: "/auth/me", As: "ben"}).Want(200)).Whose; got != want {
			t.Errorf("got whose %q, want %q", got, want)
		}
	}
	e := r.OpenEvents("/events?whose=all", "ben")
	e.Next("ready")
	scope("")
	grant := apitest.Read[api.Grant](r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "ana", Body: api.Opening{User: "ben"}}).Want(200))
	e.Next("shared")
	scope("all")
	apitest.Step("DELETE", "/grants/"+grant.ID, "ana", nil)(r)
	e.Next("shared")
	scope("")
	apitest.Step("POST", "/grants", "ana", api.Opening{User: "everyone"})(r)
	scope("") // she may be a stranger
	apitest.Step("PATCH", "/settings", "root", map[string]any{"signup": "invite"})(r)
	scope("all")
}

// What is opened can be read and converted, and stays the owner's.
func TestGrantOfAFamilyLibrary(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	one, two := r.AddSong("ana", "one.mp3", map[string]string{"album": "A", "artist": "X"}),
		r.AddSong("ana", "two.mp3", map[string]string{"album": "B", "artist": "X"})
	r.Token("bob")
	r.Token("eve")
	sees := func(as, id string) bool {
		return r.Do(apitest.Request{Method: "GET", Path: "/media/" + id, As: as}).Status == 200
	}
	shared := func(as string) int {
		return len(apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?whose=shared", As: as}).Want(200)).Items)
	}
	open := func(path, to string) api.Grant {
		return apitest.Read[api.Grant](r.Do(apitest.Request{Method: "POST", Path: path, As: "ana", Body: api.Opening{User: to}}).Want(200))
	}
	shut := func(g api.Grant) {
		r.Do(apitest.Request{Method: "DELETE", Path: "/grants/" + g.ID, As: "ana"}).Want(200)
	}
	album := apitest.Read[api.Media](r.Do(apitest.Request{Method: "GET", Path: "/media/" + one + "/info", As: "ana"})).AlbumID
	list := apitest.Read[api.Playlist](r.Do(apitest.Request{
		Method: "POST", Path: "/playlists", As: "ana", Body: api.NewPlaylist{Name: "mix", Media: []string{one}},
	}))
	artist := apitest.Read[api.ArtistList](r.Do(apitest.Request{Method: "GET", Path: "/artists", As: "ana"})).Artists[0].ID
	for path, albums := range map[string]int{"/media/" + one + "/grants": 0, "/albums/" + album + "/grants": 1, "/playlists/" + list.ID + "/grants": 0} {
		g := open(path, "bob")
		for _, query := range []string{"?whose=shared", "?whose=shared&sort=-created", "?whose=shared&sort=name", "?whose=all&q=one", "?artist=" + artist} {
			if got := apitest.Read[api.AlbumList](r.Do(apitest.Request{Method: "GET", Path: "/albums" + query, As: "bob"}).
				Want(200)).Albums; len(got) != albums {
				t.Errorf("with %s, /albums%s tells %+v, want length %v", path, query, got, albums)
			}
		}
		if !sees("bob", one) || sees("bob", two) || sees("eve", one) || shared("bob") != 1 || shared("eve") != 0 {
			t.Errorf("%s opens something else", path)
		}
		shut(g)
		if sees("bob", one) || shared("bob") != 0 {
			t.Errorf("%s stays open", path)
		}
	}
	g := open("/grants", library.Everyone)
	r.AddSong("bob", "his.mp3", map[string]string{"album": "A", "artist": "X", "track": "2"}) // stands between ana's
	r.AddSong("ana", "three.mp3", map[string]string{"album": "A", "artist": "X", "track": "3"})
	if both := apitest.Read[api.AlbumList](r.Do(apitest.Request{Method: "GET", Path: "/albums?whose=all&q=mp3", As: "bob"})).Albums; len(both) != 3 {
		t.Errorf("two albums of ana's and one of bob's are %+v, want length 3", both)
	}
	if !sees("bob", two) || !sees("eve", one) || shared("bob") != 3 {
		t.Error("the whole library is not open")
	}
	if all := apitest.Read[struct{ Playlists []api.Playlist }](r.Do(apitest.Request{Method: "GET", Path: "/playlists", As: "bob"})).Playlists; len(all) != 1 ||
		all[0].Owner != "ana" {
		t.Errorf("its playlists are %+v, want length 1 and all[0].Owner \"ana\"", all)
	}
	if m, want := apitest.Read[api.Media](r.Do(apitest.Request{Method: "GET", Path: "/media/" + one + "/info", As: "bob"})), "ana"; m.Owner != want {
		t.Errorf("it belongs to %q, want %q", m.Owner, want)
	}
	job := apitest.Read[api.Converting](r.Do(apitest.Request{
		Method: "POST", Path: "/convert", As: "bob", Body: api.ConvertRequest{InputFile: one, OutputFormat: "mp3"},
	}).Want(200)).JobID
	if j, _ := r.Log.View().Job(state.JobID(job)); j.Owner != r.User("bob").ID {
		t.Error("what bob converts is not his")
	}
	for _, q := range []apitest.Request{
		{Method: "DELETE", Path: "/media/" + one},
		{Method: "PATCH", Path: "/media/" + one, Body: api.MediaChange{Name: "x.mp3"}}, {Method: "POST", Path: "/share/" + one},
		{Method: "POST", Path: "/media/" + one + "/grants", Body: api.Opening{User: library.Everyone}},
	} {
		q.As = "bob"
		r.Do(q).Want(404)
	}
	events := r.OpenEvents("/events?whose=all", "bob")
	events.Next("ready")
	r.AddSong("ana", "new.mp3", nil)
	if _, data := events.Next("media"); !strings.Contains(data, `"name":"new.mp3"`) || !strings.Contains(data, `"owner":"ana"`) {
		t.Errorf("bob hears %s, want \"\\\"name\\\":\\\"new.mp3\\\"\" and \"\\\"owner\\\":\\\"ana\\\"\" in it", data)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/new.mp3", As: "ana"}).Want(200)
	if _, data := events.Next("media"); !strings.Contains(data, `"deleted":true`) {
		t.Errorf("bob hears %s, want \"\\\"deleted\\\":true\" in it", data)
	}
	r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "zoe", Body: api.Opening{User: "bob"}}).Want(200) // she signs up only now
	r.AddSong("zoe", "zoes.mp3", nil)
	if _, data := events.Next("media"); !strings.Contains(data, `"owner":"zoe"`) {
		t.Errorf("bob hears %s, want \"\\\"owner\\\":\\\"zoe\\\"\" in it", data)
	}
	shut(g)
	r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "ana", Body: api.Opening{User: "nobody.here"}}).Refused(400, "user")
	r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "ana", Body: api.Opening{User: "ana"}}).Refused(400, "user")
}

// TestListsShowOnlyWhatIsOpen opens one song of an album to eve, and a playlist that has both
// of its songs. The other one was open to her once.
func TestListsShowOnlyWhatIsOpen(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	tags := map[string]string{"album": "A", "artist": "X"}
	songs := []string{r.AddSong("ana", "open.mp3", tags), r.AddSong("ana", "closed.mp3", tags)}
	r.Token("bob")
	r.Token("eve")
	apitest.Step("POST", "/grants", "ana", api.Opening{User: "eve"})(r)
	for _, id := range songs {
		apitest.Step("PUT", "/media/"+id+"/position", "eve", map[string]any{"seconds": 1})(r)
	}
	r.RemoveGrants("ana")
	apitest.Step("POST", "/grants", "ana", api.Opening{User: "bob"})(r)
	apitest.Step("POST", "/media/open.mp3/grants", "ana", api.Opening{User: "eve"})(r)
	list := apitest.Read[api.Playlist](r.Do(apitest.Request{
		Method: "POST", Path: "/playlists", As: "bob", Body: api.NewPlaylist{Name: "mix", Media: songs},
	}).Want(200))
	apitest.Step("POST", "/playlists/"+list.ID+"/grants", "bob", api.Opening{User: "eve"})(r)
	album := apitest.Read[api.AlbumList](r.Do(apitest.Request{Method: "GET", Path: "/albums", As: "ana"}).Want(200)).Albums[0].ID
	artist := apitest.Read[api.ArtistList](r.Do(apitest.Request{Method: "GET", Path: "/artists", As: "ana"}).Want(200)).Artists[0].ID
	for _, query := range []string{"album=" + album, "artist=" + artist, "playlist=" + list.ID, "continue=true", "whose=shared", "whose=all&q=mp3"} {
		if got, want := names(r, "eve", "/media?"+query), []string{"open.mp3"}; !slices.Equal(got, want) {
			t.Errorf("with %s eve sees %q, want %q", query, got, want)
		}
	}
	if got := names(r, "bob", "/media?playlist="+list.ID); len(got) != 2 {
		t.Errorf("bob's playlist has %q, want length 2", got)
	}
}
