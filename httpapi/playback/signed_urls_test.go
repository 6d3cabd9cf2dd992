package playback_test

import (
	"strings"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestSignedLinks(t *testing.T) {
	r := apitest.New(t)
	item := r.Put("ana", "song.mp3", "sound")
	other := r.Put("ana", "other.mp3", "other")
	link := apitest.Read[api.SignedURL](r.Do(apitest.Request{Method: "POST", Path: "/media/song.mp3/url", As: "ana"}).Want(200))
	if !strings.HasPrefix(link.URL, "/media/"+item.ID+"?") || link.ExpiresIn != 240 {
		t.Errorf("got %+v, want URL with the prefix %q and ExpiresIn 240", link, "/media/"+item.ID+"?")
	}
	h := r.Do(apitest.Request{Method: "GET", Path: link.URL, Header: []string{"Origin", "https://other.example", "Range", "bytes=1-"}}).Want(206).Header
	if h.Get("Access-Control-Allow-Origin") != "*" || h.Get("Cross-Origin-Resource-Policy") != "cross-origin" {
		t.Errorf("headers %v", h)
	}
	r.Do(apitest.Request{Method: "HEAD", Path: link.URL}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: strings.Replace(link.URL, item.ID, other.ID, 1)}).Want(403)
	r.Do(apitest.Request{Method: "GET", Path: strings.Replace(link.URL, item.ID, "none", 1)}).Want(403)
	r.Do(apitest.Request{Method: "GET", Path: link.URL + "A"}).Want(403)
	r.Do(apitest.Request{Method: "GET", Path: strings.Replace(link.URL, "e=", "e=9", 1)}).Want(403)
	r.Do(apitest.Request{Method: "DELETE", Path: link.URL}).Want(401)
	r.Do(apitest.Request{Method: "POST", Path: "/media/song.mp3/url?minutes=999", As: "ana"}).Refused(400, "minutes")
	short := apitest.Read[api.SignedURL](r.Do(apitest.Request{Method: "POST", Path: "/media/song.mp3/url?minutes=5", As: "ana"}).Want(200))
	r.Clock.Advance(6 * time.Minute)
	r.Do(apitest.Request{Method: "GET", Path: short.URL}).Want(403)
	r.Do(apitest.Request{Method: "GET", Path: link.URL}).Want(200)
	r.Do(apitest.Request{Method: "POST", Path: "/auth/logout", As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: link.URL}).Want(403)
}

func TestSignedLinksToWhatOthersOpened(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	item := r.Put("ana", "song.mp3", "sound")
	r.Token("ben")
	opened := apitest.Read[api.Grant](r.Do(apitest.Request{
		Method: "POST", Path: "/media/song.mp3/grants", As: "ana", Body: api.Opening{User: "ben"},
	}).Want(200))
	link := apitest.Read[api.SignedURL](r.Do(apitest.Request{Method: "POST", Path: "/media/" + item.ID + "/url", As: "ben"}).Want(200))
	r.Do(apitest.Request{Method: "GET", Path: link.URL}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: strings.Replace(link.URL, "u=", "u=x", 1)}).Want(403)
	r.Do(apitest.Request{Method: "DELETE", Path: "/grants/" + opened.ID, As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: link.URL}).Want(403)
}
