package httpapi

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
)

func TestPathsNameFilesInEveryRoute(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.token("ana")
	r.token("bob")
	add := func(id, path string) {
		r.log.must(t, state.AddMedia{ID: state.MediaID(id), Owner: r.user("ana").ID, Name: path[strings.LastIndex(path, "/")+1:], Place: path, Content: r.disk.content(t, id), At: r.clock.Now()})
	}
	do := func(method, path string) *reply { return r.do(req{method: method, path: path, as: "ana"}) }
	add("PRIVATE", "Private/01.mp3")
	add("PUBLIC", "Public/01.mp3")
	add("TOP", "01.mp3")
	add("ODD", "Café 100%/a%2Fb?/info")
	add("IMPOSTOR", "Private/PUBLIC")
	for ref, want := range map[string]string{
		"01.mp3": "PRIVATE", "01 (2).mp3": "PUBLIC", "Public/01.mp3": "PUBLIC", "/Public/01.mp3": "PUBLIC", "/01.mp3": "TOP", "./01.mp3": "TOP",
		"Cafe\u0301 100%/a%2Fb?/info": "ODD", "PUBLIC": "PUBLIC", "Private/PUBLIC": "IMPOSTOR",
	} {
		if got := string(do("GET", "/media/"+url.PathEscape(ref)).want(200).body); got != want {
			t.Errorf("%s: got %s, want %s", ref, got, want)
		}
		r.do(req{method: "GET", path: "/media/" + url.PathEscape(ref), as: "bob"}).want(404)
	}
	for _, ref := range []string{"Public/", "/", "Other/01.mp3", "Public/../Private/01.mp3", "//01.mp3", "01.mp3/info"} {
		do("GET", "/media/"+url.PathEscape(ref)).want(404)
	}
	for _, rt := range routes() {
		if rt.method == "DELETE" || !strings.HasPrefix(rt.path, "/media/:ref") && rt.path != "/share/:ref" {
			continue
		}
		with := func(ref string) string {
			return strings.NewReplacer(":ref", ref, ":n", "0", "*part", "master.m3u8").Replace(rt.path)
		}
		do(rt.method, with("Public%2F01.mp3")).want(do(rt.method, with("PUBLIC")).status)
	}
	do("GET", "/archive?media=Public/01.mp3").want(200)
	p := read[api.Playlist](r.do(req{method: "POST", path: "/playlists", as: "ana", body: api.NewPlaylist{Name: "Mix", Media: []string{"Public/01.mp3"}}}).want(200))
	if got := p.Entries[0].Item.ID; got != "PUBLIC" {
		t.Errorf("the playlist has %s", got)
	}
	for query, want := range map[string][]string{"ref=01.mp3": {"01 (2).mp3", "01 (3).mp3", "01.mp3"}, "ref=/01.mp3&ref=IMPOST": {"01 (3).mp3", "PUBLIC"}, "ref=/": nil} {
		if got := read[api.MediaList](do("GET", "/media?"+query).want(200)).Objects; !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", query, got, want)
		}
	}

	do("DELETE", "/media/Public%2F01.mp3").want(200)
	if got := read[api.Restored](do("POST", "/trash/Public%2F01.mp3/restore").want(200)).ID; got != "PUBLIC" {
		t.Errorf("restored %s", got)
	}
	do("DELETE", "/media/Public%2F01.mp3").want(200)
	add("SECOND", "Public/01.mp3")
	do("DELETE", "/media/Public%2F01.mp3").want(200)
	do("DELETE", "/trash/Public%2F01.mp3").want(409)
	do("DELETE", "/trash/Private%2F01.mp3").want(404)
}
