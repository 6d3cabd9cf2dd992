package playback_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/endpoint"
)

// play opens all that a master playlist leads to, as a player does that knows no more than
// its address, and returns what the last clip says.
func play(r *apitest.Rig, master string, header ...string) string {
	r.T.Helper()
	qualities := apitest.PlaylistURLs(r.T, master, r.Do(apitest.Request{Method: "GET", Path: master, Header: header}).Want(200).Body)
	if len(qualities) != 2 || !strings.Contains(qualities[0], "/a1.m3u8") {
		r.T.Fatalf("the master playlist names %q, want length 2 and \"/a1.m3u8\" in qualities[0]", qualities)
	}
	parts := apitest.PlaylistURLs(r.T, qualities[1], r.Do(apitest.Request{Method: "GET", Path: qualities[1]}).Want(200).Body)
	if len(parts) != 3 {
		r.T.Fatalf("the playlist of a quality names %q, want length 3", parts)
	}
	said := ""
	for _, part := range parts {
		clip := r.Do(apitest.Request{Method: "GET", Path: part}).Want(200)
		if said = string(clip.Body); clip.Header.Get("Cache-Control") != "private, max-age=14400" || clip.Header.Get("Content-Type") != "video/mp4" {
			r.T.Errorf("%s has the headers %v", part, clip.Header)
		}
	}
	return said
}

func TestStreamURLIsAllThatAPlayerNeeds(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	film := r.Put("ana", "film.mp4", "pictures")
	signed := apitest.Read[api.SignedURL](r.Do(apitest.Request{Method: "POST", Path: "/media/film.mp4/url", As: "ana"}).Want(200)).URL
	_, query, _ := strings.Cut(signed, "?")
	master := "/media/" + film.ID + "/hls/" + endpoint.MasterPart
	if said, want := play(r, master+"?"+query+"&junk=1"), "v720/1.m4s of film.mp4"; said != want {
		t.Errorf("it plays %q, want %q", said, want)
	}
	list := string(r.Do(apitest.Request{Method: "GET", Path: master + "?burn=s4&junk=1&" + query}).Want(200).Body)
	if !strings.Contains(list, "v720s4.m3u8?e=") || strings.Contains(list, "junk") || strings.Contains(list, "burn") {
		t.Errorf("with a burnt track: %s", list)
	}
	if list := string(r.Do(apitest.Request{Method: "GET", Path: master, As: "ana"}).Want(200).Body); !strings.Contains(list, "v720.m3u8?v=") ||
		strings.Contains(list, "s=") {
		t.Errorf("with a token: %s", list)
	}
	r.Do(apitest.Request{Method: "GET", Path: master + "?" + strings.Replace(query, "s=", "s=x", 1)}).Want(403)

	for part, status := range map[string]int{"v720/6.m4s": 500, "v720/7.m4s": 422, "v720/8.m4s": 503, "v720/9.m4s": 501} {
		if told := r.Do(apitest.Request{Method: "GET", Path: "/media/film.mp4/hls/" + part, As: "ana"}).
			Want(status); strings.Contains(string(told.Body), "exit") {
			t.Errorf("%s: %s", part, told.Body)
		}
	}
	r.Clock.Advance(5 * time.Hour)
	r.Do(apitest.Request{Method: "GET", Path: master + "?" + query}).Want(403)
}

// A program without cookies asks for each clip by itself, and is one visitor.
func TestStreamOfALinkCountsAsOneDownload(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	film := r.Put("ana", "film.mp4", "pictures")
	one, password := 1, "correct horse"
	_, token := r.AddShare("ana", api.NewShare{Media: []string{"film.mp4"}, ShareTerms: api.ShareTerms{Downloads: &one, Password: &password}})
	master := endpoint.LinkPath + token + "/media/" + film.ID + "/hls/" + endpoint.MasterPart
	r.Do(apitest.Request{Method: "GET", Path: master}).Want(401)
	request, err := http.NewRequest("GET", r.URL, nil)
	if err != nil {
		t.Fatal(err)
	}
	request.SetBasicAuth("", password)
	knows := []string{"Authorization", request.Header.Get("Authorization")}
	r.Do(apitest.Request{Method: "GET", Path: master, Header: knows}).Want(200) // looks, and takes nothing
	if said, want := play(r, master, knows...), "v720/1.m4s of film.mp4"; said != want {
		t.Errorf("it plays %q, want %q", said, want)
	}
	r.Do(apitest.Request{Method: "GET", Path: master, Header: knows}).Want(404)
}

// An address that says who visits is good for that visitor, wherever it is sent.
func TestStreamVisitIsNotTransferable(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	film := r.Put("ana", "film.mp4", "pictures")
	one := 1
	_, token := r.AddShare("ana", api.NewShare{Media: []string{"film.mp4"}, ShareTerms: api.ShareTerms{Downloads: &one}})
	master := endpoint.LinkPath + token + "/media/" + film.ID + "/hls/" + endpoint.MasterPart
	ask := func(path, from string, status int) *apitest.Reply {
		t.Helper()
		return r.Do(apitest.Request{Method: "GET", Path: path, Header: []string{"X-Forwarded-For", from}}).Want(status)
	}
	const home, strange, homeToo, strangeToo = "198.51.100.1", "203.0.113.7", "2001:db8:1::1", "2001:db8:2::1"
	list := apitest.PlaylistURLs(t, master, ask(master, home, 200).Body)[1]
	clip := apitest.PlaylistURLs(t, list, ask(list, home, 200).Body)[1]
	ask(clip, home, 200)
	ask(clip, home, 200) // it resumes
	ask(clip, strange, 404)
	ask(list, strange, 404)
	ask(clip, homeToo, 200) // a device that speaks both
	ask(clip, strangeToo, 404)
	ask(strings.Replace(clip, "bound=4", "bound=6", 1), strange, 404)
	ask(clip, home, 200)
	r.Clock.Advance(state.VisitDuration + time.Minute)
	ask(clip, home, 404)
}

func TestStreamHeadEncodesNothing(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "film.mp4", "pictures")
	for part, kind := range map[string]string{"v720/8.m4s": "video/mp4", "s4/captions.vtt": "text/vtt; charset=utf-8"} { // which nobody can make
		if got := r.Do(apitest.Request{Method: "HEAD", Path: "/media/film.mp4/hls/" + part, As: "ana"}).Want(200).Header.Get("Content-Type"); got != kind {
			t.Errorf("%s is %s, want %q", part, got, kind)
		}
	}
}
