package httpapi_test

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/auth"
	"malla/httpapi/dav"
	"malla/httpapi/endpoint"
	s3api "malla/httpapi/s3"
	"malla/node/nodetest/suite"
)

// TestRights asks every route of the table as everybody: nobody, the owner of
// what is asked for, another user, an administrator, who has no more rights
// to other people's files than anybody, eve, to whom the owner opened the
// library, and closes it again: then eve is like any other user; and when that library is the
// house's vic, who only watches and listens, and kid, a child. What is left of other
// rights when they end is in TestRightsOfRefusedCallers and TestRightsLeaveNothingWhenTheyEnd. A route without a
// row fails.
func TestRights(t *testing.T) {
	suite.Slow(t)
	const ok, signIn, none, denied, wrong, conflict = 200, 401, 404, 403, 400, 409
	type row struct{ anon, owner, other, admin int }
	all, users, owned := row{ok, ok, ok, ok}, row{signIn, ok, ok, ok}, row{signIn, ok, none, none}
	want := map[string]row{
		"POST /auth/signup": {wrong, wrong, wrong, wrong}, "POST /auth/login": {wrong, wrong, wrong, wrong}, "POST /auth/setup": {wrong, wrong, wrong, wrong},
		"POST /auth/logout": users, "GET /auth/me": users, "POST /auth/pass": users, "PUT /auth/password": {signIn, wrong, wrong, wrong},
		"POST /auth/reset":    {none, none, none, none},
		"POST /auth/provider": {none, none, none, none}, "PUT /auth/provider": {signIn, wrong, wrong, wrong},
		"DELETE /auth/provider": users, "GET /auth/provider/callback": {303, 303, 303, 303}, // the rig has none
		"POST /auth/second-factor": users, "PUT /auth/second-factor": {signIn, wrong, wrong, wrong},
		"GET /auth/sessions": users, "DELETE /auth/sessions": users, "DELETE /auth/sessions/:id": users,
		"GET /auth/tokens": users, "POST /auth/tokens": users, "POST /auth/apps": users, "POST /auth/quick-connect": users,
		"GET /rest/*method": all, "POST /rest/*method": all,
		"OPTIONS /": all, "PROPFIND /": {207, 207, 207, 207}, "OPTIONS /dav/*path": all, "GET /dav/*path": owned,
		"PROPFIND /dav/*path": {signIn, 207, none, none}, "PROPPATCH /dav/*path": {signIn, 207, none, none},
		"PUT /dav/*path": {signIn, 201, conflict, conflict}, "DELETE /dav/*path": {signIn, 204, none, none},
		"MKCOL /dav/*path": {signIn, 201, conflict, conflict}, "COPY /dav/*path": {signIn, 201, none, none},
		"MOVE /dav/*path": {signIn, 201, none, none},
		"LOCK /dav/*path": {signIn, 200, conflict, conflict}, "UNLOCK /dav/*path": {signIn, 204, conflict, conflict},
		"GET /s3": {denied, ok, ok, ok}, "GET /library": {denied, ok, ok, ok}, "PUT /library": {denied, ok, ok, ok},
		"POST /library": {denied, ok, ok, ok}, "DELETE /library": {denied, denied, denied, denied},
		"GET /library/*path": {denied, ok, none, none}, "PUT /library/*path": {denied, ok, ok, ok},
		"POST /library/*path": {denied, ok, ok, ok}, "DELETE /library/*path": {denied, 204, 204, 204},
		"GET /s3/*path": {denied, ok, none, none}, "PUT /s3/*path": {denied, ok, ok, ok},
		"POST /s3/*path": {denied, ok, ok, ok}, "DELETE /s3/*path": {denied, 204, 204, 204}, // what is not there is as good as deleted
		"DELETE /auth/tokens/:id": owned,
		"GET /users":              {signIn, denied, denied, ok}, "POST /users": {signIn, denied, denied, wrong},
		"PATCH /users/:id": {signIn, denied, denied, ok}, "DELETE /users/:id/trash": {signIn, denied, denied, ok},
		"GET /usage": users, "DELETE /users/:id": {signIn, denied, denied, ok},
		"POST /users/:id/reset": {signIn, denied, denied, ok}, "POST /users/:id/restore": {signIn, denied, denied, none},
		"POST /users/:id/erase": {signIn, denied, denied, none},
		"GET /audit":            {signIn, denied, denied, ok}, "GET /invitations": {signIn, denied, denied, ok},
		"POST /invitations": {signIn, denied, denied, ok}, "DELETE /invitations/:id": {signIn, denied, denied, none},
		"GET /media": users, "GET /media/:ref": owned, "DELETE /media/:ref": owned, "GET /media/:ref/info": owned,
		"GET /media/:ref/words": owned, "GET /media/:ref/description": owned, "GET /media/:ref/playback": owned,
		"GET /media/:ref/versions": owned, "GET /media/:ref/copies": owned, "POST /media/:ref/url": owned,
		"GET /media/:ref/poster": owned, "GET /media/:ref/thumbs.vtt": owned, "GET /media/:ref/thumbs/:n": owned,
		"GET /media/:ref/waveform.json": owned, "GET /media/:ref/hls/*part": owned, "GET /media/:ref/segments": owned,
		"GET /media/:ref/matches": owned, "PUT /media/:ref/match": owned,
		"PATCH /media": {signIn, ok, none, none}, "PATCH /media/:ref": owned, "PUT /media/:ref/position": owned,
		"PUT /media/:ref/taste": owned, "POST /media/:ref/plays": owned, "PUT /albums/:id/taste": owned,
		"PUT /artists/:id/taste": owned, "PUT /series/:id/taste": owned, "GET /preferences": users,
		"PATCH /preferences": users, "POST /media/:ref/grants": owned,
		"GET /home": users, "GET /sections": users, "GET /search": users, "GET /search/text": users, "GET /albums": users,
		"POST /albums/:id/grants": owned, "GET /artists": users, "GET /genres": users, "GET /series": users,
		"PATCH /series/:id": owned, "GET /archive": owned, "POST /archive": owned,
		"GET /folders/*path": owned, "POST /folders/*path": users, "PATCH /folders/*path": owned, "DELETE /folders/*path": owned,
		"GET /playlists": users, "POST /playlists": {signIn, ok, wrong, wrong}, "GET /playlists/:id": owned,
		"GET /playlists/:id/m3u": owned, "PATCH /playlists/:id": owned, "DELETE /playlists/:id": owned,
		"POST /playlists/:id/grants": owned,
		"GET /grants":                users, "POST /grants": users, "DELETE /grants/:id": owned,
		"GET /trash": users, "DELETE /trash": {signIn, wrong, wrong, wrong}, "DELETE /trash/:id": owned, "POST /trash/:id/restore": owned,
		"POST /upload": {signIn, 415, 415, 415}, "OPTIONS /files/": all, "POST /files/": {signIn, wrong, wrong, wrong},
		"HEAD /files/:id": owned, "PATCH /files/:id": {signIn, wrong, none, none}, "DELETE /files/:id": {signIn, 204, none, none},
		"PUT /files/:id/tail": {signIn, 409, none, none}, // the upload has no record
		// it was not refused
		"GET /waiting-uploads": users, "GET /waiting-uploads/:id": {signIn, ok, none, ok}, "GET /waiting-uploads/:id/file": {signIn, ok, none, denied},
		"POST /waiting-uploads/:id/retry": {signIn, 202, none, 202}, "DELETE /waiting-uploads/:id": {signIn, ok, none, ok},
		"GET /formats": all, "POST /convert": {signIn, ok, none, none}, "POST /convert/plan": {signIn, ok, none, none},
		"POST /convert/preview": {signIn, ok, none, none}, "POST /convert/estimate": {signIn, ok, none, none},
		"POST /convert/outcomes": {signIn, ok, none, none}, "POST /check": {signIn, ok, none, none}, "POST /check/inputs": users,
		"POST /convert/check": users, "POST /convert/inputs": users, "POST /temp-files": users, "GET /temp-files": users,
		"GET /convert/inputs/:id": owned,
		"GET /temp-files/:id":     owned, "DELETE /temp-files/:id": owned, "POST /temp-files/:id/url": owned, "POST /temp-files/:id/keep": owned,
		"GET /batches": users, "DELETE /batches/:id": owned, "GET /batches/:id/archive": owned, "POST /batches/:id/url": owned,
		"GET /jobs": all, "GET /jobs/:id": owned, "DELETE /jobs/:id": owned, "PATCH /jobs/:id": owned,
		"POST /jobs/:id/retry": {signIn, conflict, none, none}, "GET /jobs/:id/log": {signIn, ok, none, ok},
		"GET /jobs/:id/comparison": {signIn, ok, none, none},
		"GET /queue/stats":         users, "GET /workers/stats": all, "GET /workers/history": all, "GET /cluster/raft": all,
		"GET /cluster/work": {signIn, denied, denied, ok}, "GET /cluster/lost": {signIn, denied, denied, ok},
		"POST /share/:ref": owned, "GET /shares": users, "POST /shares": {signIn, ok, wrong, wrong},
		"PATCH /shares/:id": owned, "DELETE /shares/:id": owned, "GET /s/:token": all,
		"GET /w/:token": all, "GET /w/:token/media/:ref": all, "GET /w/:token/media/:ref/poster": all, "GET /w/:token/media/:ref/thumbs.vtt": all,
		"GET /w/:token/media/:ref/thumbs/:n": all, "GET /w/:token/media/:ref/waveform.json": all, "GET /w/:token/media/:ref/hls/*part": all, "GET /oembed": all,
		"GET /w/:token/player": all, "GET /w/:token/archive": all, "GET /w/:token/feed": all, "GET /w/:token/episodes/:name": all,
		"GET /w/:token/covers/:name": all, "POST /w/:token/password": all, "POST /w/:token/files": {none, none, none, none}, // the link is no inbox
		"PATCH /nodes/:id": {signIn, denied, denied, ok},
		"GET /events":      {signIn, ok, ok, ok}, "GET /nodes": users, "POST /nodes/:id/drain": {signIn, denied, denied, ok},
		"GET /nodes/:id/cards":     {signIn, denied, denied, ok},
		"DELETE /nodes/:id/drain":  {signIn, denied, denied, ok},
		"POST /cluster/join-codes": {signIn, denied, denied, ok}, "GET /cluster/join-codes": {signIn, denied, denied, ok},
		"DELETE /cluster/join-codes/:id": {signIn, denied, denied, none},
		"POST /cluster/shrink":           {signIn, denied, denied, ok},
		"DELETE /nodes/:id":              {signIn, denied, denied, ok}, "GET /cluster/secret": {signIn, denied, denied, ok},
		"POST /cluster/secret/rotate": {signIn, denied, denied, ok},
		"GET /sources":                {signIn, denied, denied, ok}, "GET /sources/:id/uncopied": {signIn, denied, denied, ok},
		"POST /sources": {signIn, denied, denied, ok}, "PATCH /sources/:id": {signIn, denied, denied, ok},
		"DELETE /sources/:id": {signIn, denied, denied, ok},
		"GET /presets":        users, "POST /presets": users, "DELETE /presets/:name": owned, "GET /rules": users,
		"POST /rules": users, "POST /rule-previews": users,
		"GET /rules/:id": owned, "PATCH /rules/:id": owned, "DELETE /rules/:id": owned, "POST /rules/:id/retry": owned,
		"GET /space": users, "POST /space/:id/undo": owned, "GET /space/:id/comparison": owned,
		"GET /webhooks": users, "POST /webhooks": users,
		"DELETE /webhooks/:id": owned, "POST /webhooks/:id/test": owned, "GET /webhooks/:id/deliveries": owned,
		"POST /webhooks/:id/deliveries/:n/repeat": owned,
		"GET /zones": users, "GET /pins": users, "POST /pins": {signIn, ok, none, none}, "DELETE /pins/:id": {signIn, ok, none, ok},
		"GET /settings": users, "PATCH /settings": {signIn, denied, denied, ok},
		"GET /health": all, "GET /ready": all, "GET /version": all, "GET /metrics": all, "GET /sd": all,
		"GET /debug/pprof/*profile": {signIn, denied, denied, ok}, "GET /openapi.json": all,
		"GET /recipients": users, "GET /directories": {signIn, denied, denied, ok}, "GET /cluster/backup/status": {signIn, denied, denied, ok},
		"GET /cluster/backup": {signIn, denied, denied, 404}, // the rig makes none
	}
	// What eve may do beside what any other user may: look, and make a list of it.
	opened := map[string]int{}
	for _, name := range []string{
		"GET /media/:ref", "GET /media/:ref/info", "GET /media/:ref/words", "GET /media/:ref/description",
		"GET /media/:ref/versions", "GET /media/:ref/playback", "GET /media/:ref/copies", "POST /media/:ref/url",
		"GET /media/:ref/poster", "GET /media/:ref/thumbs.vtt", "GET /media/:ref/thumbs/:n",
		"GET /media/:ref/waveform.json",
		"GET /media/:ref/hls/*part", "GET /media/:ref/segments", "PUT /media/:ref/position", "PUT /media/:ref/taste",
		"POST /media/:ref/plays", "PUT /albums/:id/taste", "PUT /artists/:id/taste", "PUT /series/:id/taste", "GET /archive",
		"POST /archive", "GET /playlists/:id", "GET /playlists/:id/m3u", "POST /playlists",
	} {
		opened[name] = ok
	}
	// What vic and kid may not do, with their own things neither.
	refused := map[string]int{}
	for _, name := range []string{"PATCH /media", "PATCH /media/:ref", "DELETE /media/:ref", "POST /media/:ref/grants",
		"POST /albums/:id/grants", "POST /playlists/:id/grants", "POST /grants", "DELETE /grants/:id",
		"POST /folders/*path", "PATCH /folders/*path", "DELETE /folders/*path", "DELETE /trash", "DELETE /trash/:id", "POST /trash/:id/restore",
		"PUT /media/:ref/match", "PATCH /series/:id", "POST /pins", "DELETE /pins/:id", "POST /waiting-uploads/:id/retry",
		"POST /upload", "OPTIONS /files/", "POST /files/", "PATCH /files/:id", "DELETE /files/:id", "PUT /files/:id/tail", "POST /convert",
		"PATCH /jobs/:id", "DELETE /jobs/:id", "POST /jobs/:id/retry",
		"PUT /dav/*path", "DELETE /dav/*path", "MKCOL /dav/*path", "COPY /dav/*path", "MOVE /dav/*path",
		"PROPPATCH /dav/*path", "LOCK /dav/*path", "UNLOCK /dav/*path",
		"PUT /library", "POST /library", "DELETE /library", "PUT /library/*path", "POST /library/*path",
		"DELETE /library/*path", "PUT /s3/*path", "POST /s3/*path", "DELETE /s3/*path",
		"POST /presets", "DELETE /presets/:name", "POST /rules", "POST /rule-previews", "PATCH /rules/:id", "DELETE /rules/:id", "POST /rules/:id/retry",
		"POST /space/:id/undo",
		"POST /webhooks", "DELETE /webhooks/:id", "POST /webhooks/:id/test", "POST /webhooks/:id/deliveries/:n/repeat",
		"POST /convert/preview", "POST /convert/estimate", "POST /check", "POST /check/inputs",
		"POST /convert/check", "POST /convert/plan", "POST /convert/outcomes", "POST /convert/inputs", "POST /temp-files", "DELETE /temp-files/:id",
		"POST /temp-files/:id/keep", "DELETE /batches/:id",
		"POST /share/:ref", "POST /shares", "PATCH /shares/:id", "DELETE /shares/:id"} {
		refused[name] = denied
	}
	for _, rt := range routes(t) {
		name := rt.Method + " " + rt.Path
		if rt.Right == auth.Unset {
			t.Errorf("%s names no right", name)
		}
		if rt.Scope == 0 {
			t.Errorf("%s names no scope of the tokens that open it", name)
		}
		expected, there := want[name]
		if isOff(rt) {
			expected, there = row{none, none, none, none}, true
		}
		if !there {
			t.Errorf("%s has no row in this test", name)
			continue
		}
		delete(want, name)
		for i, status := range []int{expected.anon, expected.owner, expected.other, expected.admin, cmp.Or(opened[name], expected.other),
			cmp.Or(refused[name], opened[name], expected.other), cmp.Or(refused[name], expected.other)} {
			as := []string{"", "ana", "bob", "root", "eve", "vic", "kid"}[i]
			t.Run(name+" as "+as, func(t *testing.T) {
				r := apitest.New(t)
				r.Token("root")
				r.Token("bob")
				q := aRequest(r, rt)
				q.As = as
				if as == "eve" {
					r.Upgrade()
					r.Token("eve")
					r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "ana", Body: api.Opening{User: "eve"}}).Want(200)
				}
				if role := map[string]string{"vic": "viewer", "kid": "child"}[as]; role != "" {
					r.MakeHousehold("ana")
					r.SetRole(as, role)
				}
				if rt.Path == dav.Prefix+"/*path" && rt.Method != "OPTIONS" {
					q = withoutApp(q)
					q.As = ""
					if as != "" {
						q.Header = append(q.Header, r.AppKey(as, true)...)
					}
				}
				if as != "" {
					q = signedFor(r, rt, q)
				}
				if rt.Path == "/events" && status == 200 {
					q.Header = append(q.Header, "Last-Event-ID", "not a number") // a stream would not end
					status = 400
				}
				r.Do(q).Want(status)
				if as == "eve" && opened[name] != 0 {
					r.RemoveGrants("ana")
					r.Clock.Advance(time.Second)
					r.Do(q).Want(expected.other)
				}
			})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(want)) {
		t.Errorf("%s is no route any more", name)
	}
}

// protocols are the first words of the addresses by which files leave the mesh, or come in. The other addresses are about
// accounts, jobs and nodes. TestRightsOnEveryWayToASong has rows for each protocol.
var allProtocols = map[string]string{
	"media": "API", "archive": "API", "folders": "API", "albums": "API", "check": "API", "convert": "API", "share": "API", "search": "API",
	"rest": "apps", "dav": "WebDAV", "s3": "S3", "library": "S3", "s": "links", "w": "links",
	"oembed": "links",
	"upload": "uploads", "files": "uploads", "temp-files": "temporary files",
	"": "", "auth": "", "users": "", "audit": "", "invitations": "", "usage": "", "artists": "", "genres": "", "home": "", "sections": "",
	"series": "", "preferences": "", "presets": "", "rules": "", "rule-previews": "", "webhooks": "", "playlists": "",
	"grants": "", "trash": "", "formats": "", "jobs": "", "batches": "", "queue": "", "workers": "", "shares": "",
	"events": "", "nodes": "", "cluster": "", "sources": "", "zones": "", "pins": "", "waiting-uploads": "", "settings": "",
	"health": "", "ready": "", "version": "", "metrics": "", "sd": "", "debug": "", "openapi.json": "",
	"recipients": "", "directories": "", "space": "",
}

// TestRightsOnEveryWayToASong asks for a song of ana's by each protocol, as everybody to whom some of her library is open, and as
// others. What nobody may change is still there afterwards.
func TestRightsOnEveryWayToASong(t *testing.T) {
	suite.Slow(t)
	r := apitest.New(t)
	r.Upgrade()
	add := func(path, album string) string {
		id := r.PutAt("ana", path, "sound of "+path).ID
		r.Do(apitest.Request{
			Method: "PATCH", Path: "/media/" + id, As: "ana",
			Body: api.MediaChange{Tags: map[string]*string{"album": &album, "artist": new("Sea")}},
		}).Want(200)
		r.AddPreviews(id)
		return id
	}
	song, secret := add("Sea/1.mp3", "Waves"), add("Sea/2.mp3", "Secret")
	album := apitest.Read[api.Media](r.Do(apitest.Request{Method: "GET", Path: "/media/" + song + "/info", As: "ana"}).Want(200)).AlbumID
	list := apitest.Read[api.Playlist](r.Do(apitest.Request{
		Method: "POST", Path: "/playlists", As: "ana", Body: api.NewPlaylist{Name: "Mix", Media: []string{song}},
	}).Want(200)).ID
	people := strings.Fields("ana eve song album list kid viewer bob root locked deleted")
	for _, who := range people {
		r.Token(who)
	}
	r.SetRole("kid", "child")
	r.SetRole("viewer", "viewer")
	for to, path := range map[string]string{
		"eve": "/grants", "song": "/media/" + song + "/grants", "album": "/albums/" + album + "/grants",
		"list": "/playlists/" + list + "/grants", "kid": "/albums/" + album + "/grants",
		"viewer": "/media/" + song + "/grants",
	} {
		apitest.Step("POST", path, "ana", api.Opening{User: to})(r)
	}
	apps, keys := map[string]api.App{"": {}}, map[string][]string{}
	for _, who := range people {
		apps[who], keys[who] = r.S3App(who, true), r.AppKey(who, true)
	}
	apitest.PatchUser("locked", map[string]any{"locked": true})(r)
	apitest.Step("DELETE", "/users/deleted", "root", nil)(r)

	viaAPI := func(method, path string, body any) func(who, id string) bool {
		return func(who, id string) bool {
			return r.Do(apitest.Request{Method: method, Path: strings.ReplaceAll(path, "ID", id), As: who, Body: body}).Status < 300
		}
	}
	rest := func(call string) func(who, id string) bool {
		return func(who, id string) bool {
			q := url.Values{"u": {who}, "p": {apps[who].Password}, "id": {id}, "size": {"320"}, "f": {"json"}}
			r.Clock.Advance(time.Millisecond) // links that apps make at the same time are one
			got := r.Do(apitest.Request{Method: "GET", Path: "/rest/" + call + "?" + q.Encode()})
			// Which is in the place of a cover.
			return got.Status < 300 && !strings.Contains(string(got.Body), `"failed"`) && got.Header.Get("Content-Type") != "image/png"
		}
	}
	name := map[string]string{song: "1.mp3", secret: "2.mp3"}
	dav := func(method string, header ...string) func(who, id string) bool {
		body := map[string]string{
			"PUT": "other sound", "LOCK": `<lockinfo xmlns="DAV:"><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>`,
		}[method]
		return func(who, id string) bool {
			for _, at := range []string{"@ana/Sea/", "@ana/"} { // things that are open alone are at the top
				if who == "ana" {
					at = "Sea/"
				}
				if r.DAV(keys[who], method, at+name[id], body, header...).Status < 300 {
					return true
				}
			}
			return false
		}
	}
	s3 := func(prefix string) func(who, id string) bool {
		return func(who, id string) bool {
			return r.Do(r.SignedS3(apps[who], apitest.Request{Method: "GET", Path: prefix + "/Sea/" + name[id]})).Status < 300
		}
	}
	shared := map[string]string{}
	for _, id := range []string{song, secret} {
		_, shared[id] = r.AddShare("ana", api.NewShare{Media: []string{id}})
	}
	link := func(path string) func(who, id string) bool {
		return func(who, id string) bool {
			return r.Do(apitest.Request{Method: "GET", Path: strings.NewReplacer("TOKEN", shared[id], "ID", id).Replace(path), As: who}).Status < 300
		}
	}
	other := func(path, who string) bool { // not with link, since the random token may contain "ID"
		return r.Do(apitest.Request{Method: "GET", Path: "/w/" + shared[song] + path, As: who}).Status < 300
	}
	// change is for requests that would spoil the song. The owner sends them for a spare one, to show that they work.
	change := func(do func(who, id string) bool) func(who, id string) bool {
		return func(who, id string) bool {
			if who != "ana" {
				return do(who, id)
			}
			file := fmt.Sprint(len(name)+1, ".mp3")
			spare := r.PutAt("ana", "Sea/"+file, "sound of "+file).ID
			name[spare] = file
			return do(who, spare)
		}
	}
	// tempFile also shows that a request works, with a temporary file of the owner.
	tempFile := func(method, path string) func(who, id string) bool {
		ask := viaAPI(method, path, nil)
		if !ask("ana", addTempFile(r, "spare.wav").ID) {
			t.Errorf("%s %s for a temporary file: got a refusal, want a success", method, path)
		}
		return ask
	}
	const open, whole, own = "ana eve song album list kid viewer", "ana eve", "ana"
	everybody := strings.Join(people, " ") + " nobody"
	seen := map[string]bool{"": true}
	for _, row := range []struct {
		protocol, what string
		ask            func(who, id string) bool
		song, secret   string // who gets in
	}{
		{"API", "bytes", viaAPI("GET", "/media/ID", nil), open, whole},
		{"API", "details", viaAPI("GET", "/media/ID/info", nil), open, whole},
		{"API", "cover", viaAPI("GET", "/media/ID/poster", nil), open, whole},
		{"API", "waveform", viaAPI("GET", "/media/ID/waveform.json", nil), open, whole},
		{"API", "stream", viaAPI("GET", "/media/ID/hls/"+endpoint.MasterPart, nil), open, whole},
		{"API", "signed address", viaAPI("POST", "/media/ID/url", nil), open, whole},
		{"API", "search", func(who, id string) bool {
			return strings.Contains(string(r.Do(apitest.Request{Method: "GET", Path: "/search?q=sea", As: who}).Body), `"id":"`+id+`"`)
		}, open, whole},
		{"API", "zip", viaAPI("GET", "/archive?media=ID", nil), open, whole},
		{"API", "folder as zip", viaAPI("GET", "/archive?folder=Sea&owner=ana", nil), whole, whole},
		{"API", "edit", viaAPI("PATCH", "/media/ID", api.MediaChange{Tags: map[string]*string{"genre": new("Salt")}}), own, own},
		{"API", "open to others", viaAPI("POST", "/media/ID/grants", api.Opening{User: "eve"}), own, own},
		{"API", "convert", func(who, id string) bool {
			return viaAPI("POST", "/convert", api.ConvertRequest{InputFile: id, OutputFormat: "mp3"})(who, id)
		}, "ana eve song album list", whole}, // into their own library
		{"API", "check", func(who, id string) bool {
			return viaAPI("POST", "/check", api.CheckRequest{InputFile: id})(who, id)
		}, "ana eve song album list", whole},
		{"API", "link", viaAPI("POST", "/share/ID", nil), own, own},
		{"apps", "details", rest("getSong"), open, whole},
		{"apps", "bytes", rest("stream"), open, whole},
		{"apps", "download", rest("download"), open, whole},
		{"apps", "cover", rest("getCoverArt"), open, whole},
		{"apps", "link", rest("createShare"), own, own},
		{"WebDAV", "bytes", dav("GET"), open, whole},
		{"WebDAV", "properties", dav("PROPFIND", "Depth", "0"), open, whole},
		{"S3", "bytes", s3(s3api.Prefix), own, own},
		{"S3", "bytes of the whole library", s3("/" + s3api.LibraryBucket), own, own},
		{"links", "page", link("/w/TOKEN"), everybody, everybody},
		{"links", "bytes", link("/w/TOKEN/media/ID"), everybody, everybody},
		{"links", "file", link("/s/TOKEN"), everybody, everybody},
		{"podcasts", "feed", link("/w/TOKEN/feed"), everybody, everybody},
		{"podcasts", "episode", link("/w/TOKEN/episodes/ID.mp3"), everybody, everybody},
		{"links", "another file", func(who, id string) bool { return other("/media/"+id, who) }, everybody, ""},
		{"podcasts", "another episode", func(who, id string) bool { return other("/episodes/"+id+".mp3", who) }, everybody, ""},
		{"WebDAV", "overwrite", change(dav("PUT")), own, own},
		{"WebDAV", "lock", change(dav("LOCK")), own, own},
		{"S3", "delete", change(func(who, id string) bool { // which says yes to a key that is not there
			r.S3(apps[who], "DELETE", "/Sea/"+name[id], "")
			return !viaAPI("GET", "/media/ID", nil)("ana", id)
		}), own, own},
		{"temporary files", "bytes", tempFile("GET", "/temp-files/ID"), "", ""},
		{"temporary files", "signed address", tempFile("POST", "/temp-files/ID/url"), "", ""},
		{"temporary files", "keep", tempFile("POST", "/temp-files/ID/keep"), "", ""},
		{"temporary files", "delete", tempFile("DELETE", "/temp-files/ID"), "", ""},
		{"uploads", "what ana sends", viaAPI("HEAD", "/files/ID", nil), "", ""},
		{"WebDAV", "delete", change(dav("DELETE")), own, own},
		{"WebDAV", "move", change(dav("MOVE", "Destination", "/dav/mine.mp3")), own, own},
		{"API", "delete", change(viaAPI("DELETE", "/media/ID", nil)), own, own},
		{"API", "bytes afterwards", viaAPI("GET", "/media/ID", nil), open, whole},
	} {
		seen[row.protocol] = true
		for id, want := range map[string]string{song: row.song, secret: row.secret} {
			for _, who := range strings.Fields(everybody) {
				as := strings.TrimPrefix(who, "nobody")
				if got := row.ask(as, id); got != slices.Contains(strings.Fields(want), who) {
					t.Errorf("%s, %s of %s: %s gets it: %v", row.protocol, row.what, name[id], who, got)
				}
			}
		}
	}
	for _, rt := range routes(t) {
		first, _, _ := strings.Cut(strings.TrimPrefix(rt.Path, "/"), "/")
		if protocol, known := allProtocols[first]; (!known || !seen[protocol]) && !isOff(rt) {
			t.Errorf("%s: add the protocol of /%s to this test", rt.Path, first)
		}
	}
}
