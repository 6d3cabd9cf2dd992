package links_test

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/endpoint"
)

func linkPassword(text string) []string {
	return []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte(":"+text))}
}

func TestLinkRoutesCheckThePasswordAndTheItem(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	id, private := r.AddSong("ana", "song.mp3", nil), r.AddSong("ana", "private.mp3", nil)
	r.AddPreviews(id)
	r.AddPreviews(private)
	for _, below := range []string{
		"/archive", "/feed", "/media/ID", "/media/ID/poster", "/media/ID/hls/v720/0.m4s", "/episodes/ID.mp3", "/covers/ID.jpg",
	} {
		page := r.LinkPage(api.NewShare{Media: []string{id}, ShareTerms: api.ShareTerms{Password: new(apitest.Password)}})
		path := page + strings.Replace(below, "ID", id, 1)
		r.Do(apitest.Request{Method: "GET", Path: path}).Want(401)
		r.Do(apitest.Request{Method: "GET", Path: path, Header: linkPassword("wrong horse")}).Want(401)
		r.Do(apitest.Request{Method: "GET", Path: path, Header: linkPassword(apitest.Password)}).Want(200)
		if strings.Contains(below, "ID") {
			r.Do(apitest.Request{Method: "GET", Path: strings.Replace(path, id, private, 1), Header: linkPassword(apitest.Password)}).Want(404)
		}
	}
}

func TestLinkForUploadsChecksItsPasswordAndShowsNothing(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	id := r.AddSong("ana", "song.mp3", nil)
	page := r.LinkPage(api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(100)), Password: new(apitest.Password)}})
	r.Do(apitest.Request{Method: "POST", Path: page + "/files?name=a.mp3", Body: "sound"}).Want(401)
	r.Do(apitest.Request{Method: "POST", Path: page + "/files?name=a.mp3", Body: "sound", Header: linkPassword(apitest.Password)}).Want(200)
	for _, below := range []string{"/archive", "/feed", "/media/" + id} {
		r.Do(apitest.Request{Method: "GET", Path: page + below, Header: linkPassword(apitest.Password)}).Want(404)
	}
}

func TestLinkPasswordIsAskedOncePerStream(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	id := r.Put("ana", "film.mp4", "pictures").ID
	master := r.LinkPage(api.NewShare{Media: []string{id}, ShareTerms: api.ShareTerms{Password: new(apitest.Password)}}) +
		"/media/" + id + "/hls/" + endpoint.MasterPart
	list := apitest.PlaylistURLs(t, master, r.Do(apitest.Request{Method: "GET", Path: master, Header: linkPassword(apitest.Password)}).Want(200).Body)[1]
	r.Clock.Advance(state.VisitDuration)
	r.Do(apitest.Request{Method: "GET", Path: list}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: strings.Replace(list, "bound=", "other=", 1)}).Want(401)
	r.Clock.Advance(time.Second)
	r.Do(apitest.Request{Method: "GET", Path: list}).Want(401)
}

func TestLinkPasswordsAreThrottledPerLinkAndNetwork(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	ask := api.NewShare{Media: []string{r.AddSong("ana", "song.mp3", nil)}, ShareTerms: api.ShareTerms{Password: new(apitest.Password)}}
	page, other := r.LinkPage(ask), r.LinkPage(ask)
	enter := func(page, text string, header ...string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "POST", Path: page + "/password", Header: header, Body: api.ShownPassword{Password: text}})
	}
	for i := range 12 {
		enter(page, fmt.Sprint("wrong ", i))
	}
	enter(page, apitest.Password).Want(429)
	enter(other, apitest.Password).Want(200)
	enter(page, apitest.Password, "X-Forwarded-For", "198.51.100.1").Want(200)
}

func TestLinkLimitCountsEveryKindOfDownload(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	mp3, flac := r.AddSong("ana", "a.mp3", nil), r.AddSong("ana", "b.flac", nil)
	ask := api.NewShare{Media: []string{mp3, flac}, ShareTerms: api.ShareTerms{Downloads: new(1)}}
	file := "/media/" + mp3
	for _, below := range []string{
		"/archive", file, file + "/hls/v720/0.m4s", file + "/hls/v720/init.mp4", "/episodes/" + mp3 + ".mp3", "/episodes/" + flac + ".mp3",
	} {
		q := apitest.Request{Method: "GET", Path: r.LinkPage(ask) + below}
		r.Log.SetLeader(false)
		r.Do(q).Want(503) // it cannot be counted
		r.Log.SetLeader(true)
		visitor := []string{"Cookie", apitest.CookieOf(r.Do(q).Want(200))}
		r.Do(q).Want(404)
		r.Do(apitest.Request{Method: "GET", Path: q.Path, Header: visitor}).Want(200)
	}

	page := r.LinkPage(ask)
	resume := func(below string, header ...string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "GET", Path: page + below, Header: append(header, "Range", "bytes=1-")})
	}
	r.Do(apitest.Request{Method: "GET", Path: page + file}).Want(200)
	resume(file).Want(206)
	resume("/media/" + flac).Want(404)
	resume(file, "X-Forwarded-For", "198.51.100.1").Want(404)
	resume(file, "Cookie", "malla_visit="+strings.Repeat("a", 32)).Want(404)
}

func TestLinkChangesKeepTheOtherTerms(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	terms := api.ShareTerms{Password: new(apitest.Password), StartsAt: new(r.Clock.Now().Add(time.Hour).Format(time.RFC3339))}
	link, token := r.AddShare("ana", api.NewShare{Media: []string{r.AddSong("ana", "song.mp3", nil)}, ShareTerms: terms})
	download := apitest.Request{Method: "GET", Path: "/s/" + token}
	r.Do(apitest.Request{Method: "PATCH", Path: "/shares/another", As: "ana", Body: api.ShareTerms{Password: new("")}}).Want(404)
	apitest.Step("PATCH", "/shares/"+link.ID, "ana", api.ShareTerms{Title: new("New")})(r)
	r.Subsonic("ana", r.AppPassword("ana").Get("p"), "updateShare", "id", link.ID, "description", "Newer")
	r.Do(download).Want(404)
	r.Clock.Advance(time.Hour)
	r.Do(download).Want(401)
	apitest.Step("PATCH", "/shares/"+link.ID, "ana", api.ShareTerms{Password: new("")})(r)
	r.Do(download).Want(200)
	r.Clock.Advance(7 * 24 * time.Hour)
	r.Do(download).Want(404)
}
