package httpapi

import (
	"encoding/hex"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

func TestAppsWithReadAccessChangeNothing(t *testing.T) {
	r := newRig(t)
	webdav, s3 := r.appKey("ana", false), r.s3App("bob", false)
	r.putAt("ana", "Songs/a.mp3", "sound")
	r.putAt("bob", "Songs/a.mp3", "sound")
	for _, method := range []string{"PUT", "DELETE", "MKCOL", "COPY", "MOVE", "PROPPATCH", "LOCK", "UNLOCK"} {
		r.dav(webdav, method, "Songs/a.mp3", "", "Destination", "/dav/b.mp3").want(403)
	}
	r.dav(webdav, "HEAD", "Songs/a.mp3", "").want(200)
	r.dav(webdav, "PROPFIND", "Songs", "", "Depth", "1").want(207)
	r.s3(s3, "POST", "/Songs?delete", "<Delete><Object><Key>a.mp3</Key></Object></Delete>").want(403)
	r.s3(s3, "POST", "/Songs/b.mp3?uploads", "").want(403)
	r.s3(s3, "HEAD", "/Songs/a.mp3", "").want(200)
}

func TestSubsonicChecksEveryFormOfPassword(t *testing.T) {
	r := newRig(t)
	ana, bob := r.s3App("ana", false), r.s3App("bob", false)
	for secret, want := range map[string]string{ana.Password: "ok", bob.Password: "failed", ana.Password[:6]: "failed", "": "failed"} {
		for _, q := range []url.Values{
			{"u": {"ana"}, "p": {secret}}, {"u": {"ana"}, "p": {"enc:" + hex.EncodeToString([]byte(secret))}}, {"apiKey": {ana.ID + "-" + secret}},
		} {
			got := r.do(req{method: "GET", path: "/rest/ping?" + q.Encode(), as: "ana"}).body // her session does not count
			if !strings.Contains(string(got), `status="`+want) {
				t.Errorf("%v: got %s, want %s", q, got, want)
			}
		}
	}
}

func TestSubsonicQueueHidesWhatIsNoLongerShared(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	id, secret := r.song("ana", "song.mp3", nil), r.appPassword("eve").Get("p")
	r.opened("eve")
	r.app("eve", secret, "savePlayQueue", "id", id, "current", id)
	for _, want := range []any{id, nil} {
		if got := at(r.app("eve", secret, "getPlayQueue"), "playQueue.entry.0.id"); got != want {
			t.Errorf("got %v, want %v", got, want)
		}
		r.closeGrants("ana")
	}
}

func TestSubsonicLinksExpire(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	id, secret := r.song("ana", "song.mp3", nil), r.appPassword("ana").Get("p")
	for _, row := range []struct {
		args []string
		life time.Duration
	}{
		{[]string{"id", id, "expires", fmt.Sprint(r.clock.Now().Add(time.Hour).UnixMilli())}, time.Hour},
		{[]string{"id", id}, 7 * 24 * time.Hour},
	} {
		page := fmt.Sprint(at(r.app("ana", secret, "createShare", row.args...), "shares.share.0.url"))
		q := req{method: "GET", path: strings.TrimPrefix(page, r.url) + "/media/" + id}
		r.clock.pass(row.life - time.Second)
		r.do(q).want(200)
		r.clock.pass(2 * time.Second)
		r.do(q).want(404)
	}
}

func TestServedFoldersAreForTheirOwnerAndAdministrators(t *testing.T) {
	for as, want := range map[string]bool{"ana": true, "root": true, "bob": false} {
		r := newRig(t)
		r.upgraded()
		r.putAt("ana", "Pinned/a.mp3", "sound")
		asked("POST", "/pins", "ana", api.NewPin{Folder: new("Pinned")})(r)
		r.log.must(t, state.AddSource{Source: state.Source{ID: "s", Node: "n1", Dir: "/mnt/a", As: "Served", Owner: r.user("ana").ID}})
		for path, name := range map[string]string{"/zones": "Served", "/pins": "Pinned"} {
			if got := strings.Contains(string(r.do(req{method: "GET", path: path, as: as}).want(200).body), name); got != want {
				t.Errorf("%s sees the folder in %s: got %v, want %v", as, path, got, want)
			}
		}
		if got := at(r.app(as, r.appPassword(as).Get("p"), "startScan"), "scanStatus.scanning"); got != want {
			t.Errorf("%s starts a scan: got %v, want %v", as, got, want)
		}
	}
}
