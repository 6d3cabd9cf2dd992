package subsonic_test

import (
	"encoding/hex"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"malla/httpapi/apitest"
)

func TestAppsWithReadAccessChangeNothing(t *testing.T) {
	r := apitest.New(t)
	webdav, s3 := r.AppKey("ana", false), r.S3App("bob", false)
	r.PutAt("ana", "Songs/a.mp3", "sound")
	r.PutAt("bob", "Songs/a.mp3", "sound")
	for _, method := range []string{"PUT", "DELETE", "MKCOL", "COPY", "MOVE", "PROPPATCH", "LOCK", "UNLOCK"} {
		r.DAV(webdav, method, "Songs/a.mp3", "", "Destination", "/dav/b.mp3").Want(403)
	}
	r.DAV(webdav, "HEAD", "Songs/a.mp3", "").Want(200)
	r.DAV(webdav, "PROPFIND", "Songs", "", "Depth", "1").Want(207)
	r.S3(s3, "POST", "/Songs?delete", "<Delete><Object><Key>a.mp3</Key></Object></Delete>").Want(403)
	r.S3(s3, "POST", "/Songs/b.mp3?uploads", "").Want(403)
	r.S3(s3, "HEAD", "/Songs/a.mp3", "").Want(200)
}

func TestSubsonicChecksEveryFormOfPassword(t *testing.T) {
	r := apitest.New(t)
	ana, bob := r.S3App("ana", false), r.S3App("bob", false)
	for secret, want := range map[string]string{ana.Password: "ok", bob.Password: "failed", ana.Password[:6]: "failed", "": "failed"} {
		for _, q := range []url.Values{
			{"u": {"ana"}, "p": {secret}}, {"u": {"ana"}, "p": {"enc:" + hex.EncodeToString([]byte(secret))}}, {"apiKey": {ana.ID + "-" + secret}},
		} {
			got := r.Do(apitest.Request{Method: "GET", Path: "/rest/ping?" + q.Encode(), As: "ana"}).Body // her session does not count
			if !strings.Contains(string(got), `status="`+want) {
				t.Errorf("%v: got %s, want %s", q, got, want)
			}
		}
	}
}

func TestSubsonicQueueHidesWhatIsNoLongerShared(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	id, secret := r.AddSong("ana", "song.mp3", nil), r.AppPassword("eve").Get("p")
	r.GrantLibrary("eve")
	r.Subsonic("eve", secret, "savePlayQueue", "id", id, "current", id)
	for _, want := range []any{id, nil} {
		if got := apitest.At(r.Subsonic("eve", secret, "getPlayQueue"), "playQueue.entry.0.id"); got != want {
			t.Errorf("got %v, want %v", got, want)
		}
		r.RemoveGrants("ana")
	}
}

func TestSubsonicLinksAreChangedOnlyByTheirOwner(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	song := r.AddSong("ana", "song.mp3", nil)
	ana, bob := r.AppPassword("ana").Get("p"), r.AppPassword("bob").Get("p")
	link := fmt.Sprint(apitest.At(r.Subsonic("ana", ana, "createShare", "id", song), "shares.share.0.id"))
	for _, call := range []string{"updateShare", "deleteShare"} {
		if got := r.Subsonic("bob", bob, call, "id", link, "description", "New"); fmt.Sprint(apitest.At(got, "error.code")) != "70" {
			t.Errorf("%s as another user: got %v, want the error 70", call, got)
		}
		if got := r.Subsonic("ana", ana, call, "id", link, "description", "New"); got["status"] != "ok" {
			t.Errorf("%s as the owner: got %v, want ok", call, got)
		}
	}
}

func TestSubsonicLinksExpire(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	id, secret := r.AddSong("ana", "song.mp3", nil), r.AppPassword("ana").Get("p")
	for _, row := range []struct {
		args []string
		life time.Duration
	}{
		{[]string{"id", id, "expires", fmt.Sprint(r.Clock.Now().Add(time.Hour).UnixMilli())}, time.Hour},
		{[]string{"id", id}, 7 * 24 * time.Hour},
	} {
		page := fmt.Sprint(apitest.At(r.Subsonic("ana", secret, "createShare", row.args...), "shares.share.0.url"))
		q := apitest.Request{Method: "GET", Path: strings.TrimPrefix(page, r.URL) + "/media/" + id}
		r.Clock.Advance(row.life - time.Second)
		r.Do(q).Want(200)
		r.Clock.Advance(2 * time.Second)
		r.Do(q).Want(404)
	}
}
