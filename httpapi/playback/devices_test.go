package playback_test

import (
	"strings"
	"testing"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/endpoint"
)

func TestSignedURLForDevices(t *testing.T) {
	for _, row := range []struct{ name, public, host, want string }{
		{"a page on the node's own machine", "", "localhost:8000", "http://10.0.0.1:8000"},
		{"the same by its number", "", "127.0.0.1:8000", "http://10.0.0.1:8000"},
		{"a page in the same network", "", "192.168.1.20:8000", "http://192.168.1.20:8000"},
		{"a mesh with a public address", "https://media.example.org/", "localhost:8000", "https://media.example.org"},
	} {
		r := apitest.New(t, func(c *httpapi.Config) { c.PublicURL = row.public })
		r.Put("ana", "song.mp3", "sound")
		link := apitest.Read[api.SignedURL](r.Do(apitest.Request{
			Method: "POST", Path: "/media/song.mp3/url", As: "ana", Header: []string{"Host", row.host},
		}).Want(200))
		if link.DeviceURL != row.want+link.URL {
			t.Errorf("%s: %s, want %q", row.name, link.DeviceURL, row.want+link.URL)
		}
	}
}

// A television's player is a page of another origin, without our cookies.
func TestStreamAllowsAllOrigins(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "film.mp4", "film")
	link := apitest.Read[api.SignedURL](r.Do(apitest.Request{Method: "POST", Path: "/media/film.mp4/url", As: "ana"}).Want(200))
	header := []string{"Origin", "https://television.example"}
	allows := func(path, as string) bool {
		t.Helper()
		h := r.Do(apitest.Request{Method: "GET", Path: path, As: as, Header: header}).Want(200).Header
		return h.Get("Access-Control-Allow-Origin") == "*" && h.Get("Cross-Origin-Resource-Policy") == "cross-origin"
	}
	master := strings.Replace(link.URL, "?", "/hls/"+endpoint.MasterPart+"?", 1)
	waiting, seen := []string{master}, 0
	for ; len(waiting) > 0; seen++ {
		path := waiting[0]
		waiting = waiting[1:]
		if !allows(path, "") {
			t.Errorf("%s is not for players of other origins", path)
		}
		if strings.Contains(path, ".m3u8") && !strings.Contains(path, "/a1.m3u8") {
			waiting = append(waiting, apitest.PlaylistURLs(t, path, r.Do(apitest.Request{Method: "GET", Path: path}).Want(200).Body)...)
		}
	}
	if seen < 5 {
		t.Errorf("%d addresses were looked at, want at least 5", seen)
	}
	path, _, _ := strings.Cut(master, "?")
	if allows(path, "ana") {
		t.Error("what a session opens is for pages of other origins, too")
	}
}
