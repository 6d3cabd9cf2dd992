package httpapi_test

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestPathsNameFilesInEveryRoute(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("ana")
	r.Token("bob")
	add := func(id, path string) {
		r.Log.Must(t, state.AddMedia{
			ID: state.MediaID(id), Owner: r.User("ana").ID, Name: path[strings.LastIndex(path, "/")+1:], Place: path,
			Content: r.Disk.Content(t, id), At: r.Clock.Now(),
		})
	}
	do := func(method, path string) *apitest.Reply {
		return r.Do(apitest.Request{Method: method, Path: path, As: "ana"})
	}
	add("PRIVATE", "Private/01.mp3")
	add("PUBLIC", "Public/01.mp3")
	add("TOP", "01.mp3")
	add("ODD", "Café 100%/a%2Fb?/info")
	add("IMPOSTOR", "Private/PUBLIC")
	for ref, want := range map[string]string{
		"01.mp3": "PRIVATE", "01 (2).mp3": "PUBLIC", "Public/01.mp3": "PUBLIC", "/Public/01.mp3": "PUBLIC", "/01.mp3": "TOP", "./01.mp3": "TOP",
		"Cafe\u0301 100%/a%2Fb?/info": "ODD", "PUBLIC": "PUBLIC", "Private/PUBLIC": "IMPOSTOR",
	} {
		if got := string(do("GET", "/media/"+url.PathEscape(ref)).Want(200).Body); got != want {
			t.Errorf("%s: got %s, want %s", ref, got, want)
		}
		r.Do(apitest.Request{Method: "GET", Path: "/media/" + url.PathEscape(ref), As: "bob"}).Want(404)
	}
	for _, ref := range []string{"Public/", "/", "Other/01.mp3", "Public/../Private/01.mp3", "//01.mp3", "01.mp3/info"} {
		do("GET", "/media/"+url.PathEscape(ref)).Want(404)
	}
	for _, rt := range routes(t) {
		if rt.Method == "DELETE" || !strings.HasPrefix(rt.Path, "/media/:ref") && rt.Path != "/share/:ref" {
			continue
		}
		with := func(ref string) string {
			return strings.NewReplacer(":ref", ref, ":n", "0", "*part", "master.m3u8").Replace(rt.Path)
		}
		do(rt.Method, with("Public%2F01.mp3")).Want(do(rt.Method, with("PUBLIC")).Status)
	}
	do("GET", "/archive?media=Public/01.mp3").Want(200)
	p := apitest.Read[api.Playlist](r.Do(apitest.Request{
		Method: "POST", Path: "/playlists", As: "ana", Body: api.NewPlaylist{Name: "Mix", Media: []string{"Public/01.mp3"}},
	}).Want(200))
	if got, want := p.Entries[0].Item.ID, "PUBLIC"; got != want {
		t.Errorf("the playlist has %s, want %q", got, want)
	}
	for query, want := range map[string][]string{
		"ref=01.mp3": {"01 (2).mp3", "01 (3).mp3", "01.mp3"}, "ref=/01.mp3&ref=IMPOST": {"01 (3).mp3", "PUBLIC"}, "ref=/": nil,
	} {
		if got := apitest.Read[api.MediaList](do("GET", "/media?"+query).Want(200)).Objects; !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", query, got, want)
		}
	}

	do("DELETE", "/media/Public%2F01.mp3").Want(200)
	if got, want := apitest.Read[api.Restored](do("POST", "/trash/Public%2F01.mp3/restore").Want(200)).ID, "PUBLIC"; got != want {
		t.Errorf("restored %s, want %q", got, want)
	}
	do("DELETE", "/media/Public%2F01.mp3").Want(200)
	add("SECOND", "Public/01.mp3")
	do("DELETE", "/media/Public%2F01.mp3").Want(200)
	do("DELETE", "/trash/Public%2F01.mp3").Want(409)
	do("DELETE", "/trash/Private%2F01.mp3").Want(404)
}
