package httpapi

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

func linkPassword(text string) []string {
	return []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte(":"+text))}
}

func TestLinkRoutesCheckThePasswordAndTheItem(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	id, private := r.song("ana", "song.mp3", nil), r.song("ana", "private.mp3", nil)
	r.look(id)
	r.look(private)
	for _, below := range []string{
		"/archive", "/feed", "/media/ID", "/media/ID/poster", "/media/ID/hls/v720/0.m4s", "/episodes/ID.mp3", "/covers/ID.jpg",
	} {
		page := r.linked(api.NewShare{Media: []string{id}, ShareTerms: api.ShareTerms{Password: new(password)}})
		path := page + strings.Replace(below, "ID", id, 1)
		r.do(req{method: "GET", path: path}).want(401)
		r.do(req{method: "GET", path: path, header: linkPassword("wrong horse")}).want(401)
		r.do(req{method: "GET", path: path, header: linkPassword(password)}).want(200)
		if strings.Contains(below, "ID") {
			r.do(req{method: "GET", path: strings.Replace(path, id, private, 1), header: linkPassword(password)}).want(404)
		}
	}
}

func TestLinkForUploadsChecksItsPasswordAndShowsNothing(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	id := r.song("ana", "song.mp3", nil)
	page := r.linked(api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(100)), Password: new(password)}})
	r.do(req{method: "POST", path: page + "/files?name=a.mp3", body: "sound"}).want(401)
	r.do(req{method: "POST", path: page + "/files?name=a.mp3", body: "sound", header: linkPassword(password)}).want(200)
	for _, below := range []string{"/archive", "/feed", "/media/" + id} {
		r.do(req{method: "GET", path: page + below, header: linkPassword(password)}).want(404)
	}
}

func TestLinkPasswordIsAskedOncePerStream(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	id := r.put("ana", "film.mp4", "pictures").ID
	master := r.linked(api.NewShare{Media: []string{id}, ShareTerms: api.ShareTerms{Password: new(password)}}) + "/media/" + id + "/hls/" + masterPart
	list := addressesIn(t, master, r.do(req{method: "GET", path: master, header: linkPassword(password)}).want(200).body)[1]
	r.clock.pass(state.VisitDuration)
	r.do(req{method: "GET", path: list}).want(200)
	r.do(req{method: "GET", path: strings.Replace(list, "bound=", "other=", 1)}).want(401)
	r.clock.pass(time.Second)
	r.do(req{method: "GET", path: list}).want(401)
}

func TestLinkPasswordsAreThrottledPerLinkAndNetwork(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	ask := api.NewShare{Media: []string{r.song("ana", "song.mp3", nil)}, ShareTerms: api.ShareTerms{Password: new(password)}}
	page, other := r.linked(ask), r.linked(ask)
	enter := func(page, text string, header ...string) *reply {
		return r.do(req{method: "POST", path: page + "/password", header: header, body: api.ShownPassword{Password: text}})
	}
	for i := range 12 {
		enter(page, fmt.Sprint("wrong ", i))
	}
	enter(page, password).want(429)
	enter(other, password).want(200)
	enter(page, password, "X-Forwarded-For", "198.51.100.1").want(200)
}

func TestLinkLimitCountsEveryKindOfDownload(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	mp3, flac := r.song("ana", "a.mp3", nil), r.song("ana", "b.flac", nil)
	ask := api.NewShare{Media: []string{mp3, flac}, ShareTerms: api.ShareTerms{Downloads: new(1)}}
	file := "/media/" + mp3
	for _, below := range []string{
		"/archive", file, file + "/hls/v720/0.m4s", file + "/hls/v720/init.mp4", "/episodes/" + mp3 + ".mp3", "/episodes/" + flac + ".mp3",
	} {
		q := req{method: "GET", path: r.linked(ask) + below}
		r.log.lead(false)
		r.do(q).want(503) // it cannot be counted
		r.log.lead(true)
		visitor := []string{"Cookie", cookieOf(r.do(q).want(200))}
		r.do(q).want(404)
		r.do(req{method: "GET", path: q.path, header: visitor}).want(200)
	}

	page := r.linked(ask)
	resume := func(below string, header ...string) *reply {
		return r.do(req{method: "GET", path: page + below, header: append(header, "Range", "bytes=1-")})
	}
	r.do(req{method: "GET", path: page + file}).want(200)
	resume(file).want(206)
	resume("/media/" + flac).want(404)
	resume(file, "X-Forwarded-For", "198.51.100.1").want(404)
	resume(file, "Cookie", "malla_visit="+strings.Repeat("a", 32)).want(404)
}

func TestLinkChangesKeepTheOtherTerms(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	terms := api.ShareTerms{Password: new(password), StartsAt: new(r.clock.Now().Add(time.Hour).Format(time.RFC3339))}
	link, token := r.made("ana", api.NewShare{Media: []string{r.song("ana", "song.mp3", nil)}, ShareTerms: terms})
	download := req{method: "GET", path: "/s/" + token}
	r.do(req{method: "PATCH", path: "/shares/another", as: "ana", body: api.ShareTerms{Password: new("")}}).want(404)
	asked("PATCH", "/shares/"+link.ID, "ana", api.ShareTerms{Title: new("New")})(r)
	r.app("ana", r.appPassword("ana").Get("p"), "updateShare", "id", link.ID, "description", "Newer")
	r.do(download).want(404)
	r.clock.pass(time.Hour)
	r.do(download).want(401)
	asked("PATCH", "/shares/"+link.ID, "ana", api.ShareTerms{Password: new("")})(r)
	r.do(download).want(200)
	r.clock.pass(7 * 24 * time.Hour)
	r.do(download).want(404)
}
