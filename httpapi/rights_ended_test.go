package httpapi

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/httpapi/transfer"
)

// TestRightsLeaveNothingWhenTheyEnd asks of every way in which somebody gets a right what is left of
// it a second after that has ended: nothing. Each row is tried without its end, too, so
// that none is refused for another reason. What each user may do is in TestRights.
func TestRightsLeaveNothingWhenTheyEnd(t *testing.T) {
	var (
		locked  = func(who string) func(*rig) { return patched(who, map[string]any{"locked": true}) }
		demoted = func(who string) func(*rig) { return patched(who, map[string]any{"role": "user"}) }
		deleted = func(who string) func(*rig) { return asked("DELETE", "/users/"+who, "root", nil) }
		signOut = asked("DELETE", "/auth/sessions/current", "ana", nil)
		logout  = asked("POST", "/auth/logout", "ana", nil)
		changed = asked("PUT", "/auth/password", "ana", api.NewPassword{Password: password, New: "another horse"})
		closed  = func(r *rig) { r.closeGrants("ana") }
	)
	for _, row := range []struct {
		right string
		given func(*rig) req // what it lets somebody do
		ends  map[string]func(*rig)
		left  int // the status that is left
	}{
		{"a session", getting("/media", "ana"), ends{"signed out": signOut, "signed out everywhere": logout, "locked": locked("ana"), "deleted": deleted("ana")}, 401},
		{"a pass", func(r *rig) req {
			r.tokens["pass"] = read[api.Token](r.do(req{method: "POST", path: "/auth/pass", as: "ana"}).want(200)).AccessToken
			return req{method: "GET", path: "/media", as: "pass"}
		}, ends{"signed out": signOut, "locked": locked("ana"), "another password": changed}, 401},
		{"an administrator's session", getting("/users", "boss"), ends{"demoted": demoted("boss"), "locked": locked("boss")}, 401},
		{"a token", func(r *rig) req {
			r.script("ana", api.NewScriptToken{Name: "cron", Scopes: []string{"read"}, Days: 1})
			return req{method: "GET", path: "/media", as: "cron"}
		}, ends{"removed": asked("DELETE", "/auth/tokens/cron", "ana", nil), "locked": locked("ana"), "another password": changed, "over": func(r *rig) { r.clock.pass(25 * time.Hour) }}, 401},

		{"an invitation", func(r *rig) req {
			made := read[api.Invitation](r.do(req{method: "POST", path: "/invitations", as: "boss", body: api.NewInvitation{Role: "admin"}}).want(200))
			return req{method: "POST", path: "/auth/signup", body: api.Newcomer{Username: "carol", Password: password, Invitation: behindHash(made.URL, "invite")}}
		}, ends{"maker locked": locked("boss"), "maker demoted": demoted("boss"), "maker deleted": deleted("boss")}, 404},
		{"a link for another password", func(r *rig) req {
			made := read[api.Link](r.do(req{method: "POST", path: "/users/root/reset", as: "boss"}).want(200))
			return req{method: "POST", path: "/auth/reset", body: api.ResetPassword{Token: behindHash(made.URL, "reset"), Password: "a stranger's horse"}}
		}, ends{"maker locked": locked("boss"), "maker demoted": demoted("boss"), "maker deleted": deleted("boss"),
			"its user has another password": asked("PUT", "/auth/password", "root", api.NewPassword{Password: password, New: "another horse"})}, 404},

		{"a signed address", func(r *rig) req { return r.signed("ana") }, ends{"signed out": signOut, "signed out everywhere": logout, "locked": locked("ana"), "item deleted": asked("DELETE", "/media/song.mp3", "ana", nil)}, 403},
		{"a signed address of a token", func(r *rig) req {
			r.script("ana", api.NewScriptToken{Name: "tv", Scopes: []string{"read"}, Days: 1})
			return r.signed("tv")
		}, ends{"token removed": asked("DELETE", "/auth/tokens/tv", "ana", nil), "another password": changed, "locked": locked("ana")}, 403},
		{"a stream by a signed address", func(r *rig) req {
			q := r.signed("ana")
			q.path = strings.Replace(q.path, "?", "/hls/"+masterPart+"?", 1)
			return q
		}, ends{"signed out": signOut}, 403},
		{"the next clip of a film on a television", func(r *rig) req {
			q := r.signed("ana")
			q.path = strings.Replace(q.path, "?", "/hls/v720/1.m4s?", 1)
			return q
		}, ends{"signed out": signOut, "signed out everywhere": logout, "locked": locked("ana"), "another password": changed, "item deleted": asked("DELETE", "/media/song.mp3", "ana", nil)}, 403},

		{"what is open to others", func(r *rig) req { return req{method: "GET", path: "/media/" + r.opened("eve"), as: "eve"} }, ends{"closed": closed, "owner deleted": deleted("ana")}, 404},
		{"the library of the house", func(r *rig) req { return req{method: "GET", path: "/media/" + r.ofHouse(), as: "eve"} }, ends{"closed": patched("ana", map[string]any{"house": false}), "owner deleted": deleted("ana"),
			"eve is a child now": func(r *rig) { r.only("eve", "child") }}, 404},
		{"a signed address to what is the house's", func(r *rig) req { r.ofHouse(); return r.signed("eve") }, ends{"closed": patched("ana", map[string]any{"house": false}), "eve is a child now": patched("eve", map[string]any{"role": "child"})}, 403},
		{"a signed address to what is open", func(r *rig) req { r.opened("eve"); return r.signed("eve") }, ends{"closed": closed, "owner deleted": deleted("ana")}, 403},
		{"a conversion of what is open, tried again", func(r *rig) req {
			job := r.converting("eve", r.opened("eve"))
			r.do(req{method: "DELETE", path: "/jobs/" + job, as: "eve"}).want(200)
			return req{method: "POST", path: "/jobs/" + job + "/retry", as: "eve"}
		}, ends{"closed": closed, "owner deleted": deleted("ana"), "item deleted": asked("DELETE", "/media/song.mp3", "ana", nil)}, 409},
		{"a conversion of what is open, that runs", func(r *rig) req {
			job := r.converting("eve", r.opened("eve"))
			r.assign(job)
			return req{method: "FINISH", path: job, as: "eve"}
		}, ends{"closed": closed, "owner deleted": deleted("ana"), "item deleted": asked("DELETE", "/media/song.mp3", "ana", nil)}, 404},
		{"a conversion that runs", func(r *rig) req {
			job := r.queue("ana", "song.mp3")
			r.assign(job)
			return req{method: "FINISH", path: job, as: "ana"}
		}, ends{"locked": func(r *rig) { locked("ana")(r); patched("ana", map[string]any{"locked": false})(r); r.again("ana") }}, 404},

		{"a public link", func(r *rig) req { return req{method: "GET", path: r.linked(api.NewShare{Media: []string{"song.mp3"}})} },
			ends{"ended": func(r *rig) { r.unlink() }, "owner locked": locked("ana"), "owner deleted": deleted("ana"), "item deleted": asked("DELETE", "/media/song.mp3", "ana", nil)}, 404},
		{"an inbox", func(r *rig) req {
			return req{method: "POST", path: r.linked(api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(1000))}}) + "/files?name=new.mp3", body: "sound"}
		}, ends{"ended": func(r *rig) { r.unlink() }, "owner locked": locked("ana")}, 404},
		{"the mark of a visitor who knew the password", func(r *rig) req {
			path := r.linked(api.NewShare{Media: []string{"song.mp3"}, ShareTerms: api.ShareTerms{Password: new("open sesame")}})
			set := r.do(req{method: "POST", path: path + "/password", body: api.ShownPassword{Password: "open sesame"}}).want(200).header.Get("Set-Cookie")
			mark, _, _ := strings.Cut(set, ";")
			return req{method: "GET", path: path, header: []string{"Cookie", mark}}
		}, ends{"another password": func(r *rig) {
			r.do(req{method: "PATCH", path: "/shares/" + r.shared(), as: "ana", body: api.ShareTerms{Password: new("close sesame")}}).want(200)
		}}, 401},
	} {
		row.ends["nothing"] = func(*rig) {}
		for how, end := range row.ends {
			t.Run(row.right+": "+how, func(t *testing.T) {
				t.Parallel()
				r := newRig(t)
				r.upgraded()
				r.put("ana", "song.mp3", "sound")
				r.boss()
				r.token("eve")
				what := row.given(r)
				end(r)
				r.clock.pass(time.Second)
				got := r.finishOr(what)
				if how == "nothing" && got.status >= 400 || how != "nothing" && got.status != row.left {
					t.Errorf("%d is left: %s", got.status, got.body)
				}
			})
		}
	}
}

type ends = map[string]func(*rig)

// asked is a request that has to work.
func asked(method, path, as string, body any) func(*rig) {
	return func(r *rig) { r.t.Helper(); r.do(req{method: method, path: path, as: as, body: body}).want(200) }
}

func patched(who string, change map[string]any) func(*rig) {
	return asked("PATCH", "/users/"+who, "root", change)
}

func getting(path, as string) func(*rig) req {
	return func(r *rig) req { r.token(as); return req{method: "GET", path: path, as: as} }
}

// behindHash is what a link has behind its # under that name.
func behindHash(link, name string) string {
	_, text, _ := strings.Cut(link, "#")
	q, _ := url.ParseQuery(text)
	return q.Get(name)
}

// boss makes a second administrator.
func (r *rig) boss() {
	r.t.Helper()
	r.token("boss")
	patched("boss", map[string]any{"role": "admin"})(r)
	r.again("boss")
}

// again signs the user in anew.
func (r *rig) again(who string) {
	r.t.Helper()
	r.tokens[who] = read[api.Token](r.signIn(who, password).want(200)).AccessToken
}

// signed is a request by a signed address to ana's song.
func (r *rig) signed(as string) req {
	r.t.Helper()
	m, _ := r.log.View().MediaByName(r.user("ana").ID, "song.mp3")
	return req{method: "GET", path: read[api.SignedURL](r.do(req{method: "POST", path: "/media/" + string(m.ID) + "/url", as: as}).want(200)).URL}
}

// opened opens ana's library to somebody, and returns the id of her song.
func (r *rig) opened(to string) string {
	r.t.Helper()
	asked("POST", "/grants", "ana", api.Opening{User: to})(r)
	m, _ := r.log.View().MediaByName(r.user("ana").ID, "song.mp3")
	return string(m.ID)
}

// ofHouse makes ana's library that of the house, and returns the id of her song.
func (r *rig) ofHouse() string {
	r.t.Helper()
	r.house("ana")
	m, _ := r.log.View().MediaByName(r.user("ana").ID, "song.mp3")
	return string(m.ID)
}

func (r *rig) closeGrants(owner string) {
	r.t.Helper()
	for _, g := range read[grantList](r.do(req{method: "GET", path: "/grants", as: owner}).want(200)).Grants {
		asked("DELETE", "/grants/"+g.ID, owner, nil)(r)
	}
}

func (r *rig) converting(as, item string) string {
	r.t.Helper()
	return read[api.Converting](r.do(req{method: "POST", path: "/convert", as: as, body: api.ConvertRequest{InputFile: item, OutputFormat: "mp3"}}).want(200)).JobID
}

// finishOr does the request, or where that is to FINISH a job does that, and then asks
// for what it made.
func (r *rig) finishOr(q req) *reply {
	r.t.Helper()
	if q.method != "FINISH" {
		return r.do(q)
	}
	r.log.Propose(r.t.Context(), state.FinishTask{Task: state.TaskID(q.path + "-t"), Attempt: 1, Output: r.disk.content(r.t, "made"), Media: "made", At: r.clock.Now()})
	return r.do(req{method: "GET", path: "/media/made", as: q.as})
}

// linked makes a public link of ana's, and returns the path of its page.
func (r *rig) linked(ask api.NewShare) string {
	r.t.Helper()
	page := read[api.Share](r.do(req{method: "POST", path: "/shares", as: "ana", body: ask}).want(200)).Page
	return page[strings.Index(page, endpoint.LinkPath):]
}

// shared is the id of ana's public link.
func (r *rig) shared() string {
	r.t.Helper()
	return read[api.ShareList](r.do(req{method: "GET", path: "/shares", as: "ana"}).want(200)).Shares[0].ID
}

func (r *rig) unlink() { asked("DELETE", "/shares/"+r.shared(), "ana", nil)(r) }

// TestRightsEndRunningUploads ends a session when all but the last bytes of a file
// have come.
func TestRightsEndRunningUploads(t *testing.T) {
	for how, end := range map[string]func(*rig){
		"nothing": func(*rig) {}, "signed out": asked("DELETE", "/auth/sessions/current", "ana", nil), "locked": patched("ana", map[string]any{"locked": true}),
	} {
		for _, path := range []string{"/upload", "/files/"} {
			t.Run(path+" "+how, func(t *testing.T) {
				t.Parallel()
				r := newRig(t)
				r.upgraded()
				r.token("root")
				body, kind := form(t, "song.mp3", "sound")
				method, header := "POST", []string{"Content-Type", kind}
				if path == "/files/" {
					path = r.do(req{method: "POST", path: path, as: "ana", header: []string{"Tus-Resumable", "1.0.0", "Upload-Length", "5", "Upload-Metadata", "filename YS5tcDM="}}).want(201).header.Get("Location")
					method, body, header = "PATCH", []byte("sound"), []string{"Content-Type", "application/offset+octet-stream", "Tus-Resumable", "1.0.0", "Upload-Offset", "0"}
				}
				ask, _ := http.NewRequestWithContext(t.Context(), method, r.url+path, io.MultiReader(bytes.NewReader(body[:2]), &lazily{then: func() io.Reader { end(r); return bytes.NewReader(body[2:]) }}))
				ask.ContentLength = int64(len(body))
				for i := 0; i < len(header); i += 2 {
					ask.Header.Set(header[i], header[i+1])
				}
				ask.Header.Set("Authorization", "Bearer "+r.token("ana"))
				res, err := http.DefaultClient.Do(ask)
				if err != nil {
					t.Fatal(err)
				}
				defer res.Body.Close()
				came := 0
				for range r.log.View().MediaOf(r.user("ana").ID) {
					came++
				}
				if how == "nothing" && came != 1 || how != "nothing" && (came > 0 || res.StatusCode != 401) {
					t.Errorf("%s, and %d files are there", res.Status, came)
				}
			})
		}
	}
}

// lazily is a reader that is made when it is read.
type lazily struct {
	then func() io.Reader
	src  io.Reader
}

func (l *lazily) Read(p []byte) (int, error) {
	if l.src == nil {
		l.src = l.then()
	}
	return l.src.Read(p)
}

// TestRightsEndRunningWork begins an answer that has no end of its own, and takes away
// by what it was asked for.
func TestRightsEndRunningWork(t *testing.T) {
	for how, end := range map[string]func(*rig){
		"its token is removed": asked("DELETE", "/auth/tokens/runs", "root", nil),
		"its user is demoted":  func(r *rig) { r.boss(); asked("PATCH", "/users/root", "boss", map[string]any{"role": "user"})(r) },
	} {
		for _, path := range []string{"/cluster/backup", "/events"} {
			t.Run(path+" when "+how, func(t *testing.T) {
				t.Parallel()
				r := newRig(t, func(c *Config) {
					c.Timing.Recheck = time.Nanosecond
					c.Backup = func(ctx context.Context, w io.Writer, _ bool) error {
						for {
							if _, err := io.WriteString(w, strings.Repeat("saved", 1000)); err != nil {
								return err
							}
						}
					}
				})
				r.upgraded()
				r.script("root", api.NewScriptToken{Name: "runs", Scopes: []string{"backup", "everything"}})
				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
				defer cancel()
				ask, _ := http.NewRequestWithContext(ctx, "GET", r.url+path, nil)
				ask.Header.Set("Authorization", "Bearer "+r.token("runs"))
				res, err := http.DefaultClient.Do(ask)
				if err != nil {
					t.Fatal(err)
				}
				defer res.Body.Close()
				if res.StatusCode != 200 {
					t.Fatal(fmt.Sprint("it does not begin: ", res.Status))
				}
				end(r)
				io.Copy(io.Discard, res.Body)
				if ctx.Err() != nil {
					t.Error("it goes on")
				}
			})
		}
	}
}

// TestRightsEndRunningDownloads ends a right when the first bytes of a file have come: the
// last ones must not.
func TestRightsEndRunningDownloads(t *testing.T) {
	var (
		signOut = asked("DELETE", "/auth/sessions/current", "ana", nil)
		closed  = func(r *rig) { r.closeGrants("ana") }
		file    = func(as string) func(*rig, string) req {
			return func(_ *rig, id string) req { return req{method: "GET", path: "/media/" + id, as: as} }
		}
	)
	for _, row := range []struct {
		what string
		ask  func(r *rig, id string) req
		ends ends
	}{
		{"a file", file("ana"), ends{"signed out": signOut, "locked": patched("ana", map[string]any{"locked": true})}},
		{"what is open to others", file("eve"), ends{"closed": closed, "owner deleted": asked("DELETE", "/users/ana", "root", nil)}},
		{"a song for an app", func(r *rig, id string) req {
			return req{method: "GET", path: "/rest/stream?id=" + id + "&" + r.appPassword("eve").Encode()}
		}, ends{"closed": closed, "app removed": asked("DELETE", "/auth/tokens/app%20of%20eve", "eve", nil), "locked": patched("eve", map[string]any{"locked": true})}},
		{"a file by WebDAV", func(r *rig, _ string) req {
			return req{method: "GET", path: "/dav/Songs/song.mp3", header: r.appKey("ana", false)}
		}, ends{"app removed": asked("DELETE", "/auth/tokens/reader", "ana", nil)}},
		{"a signed address", func(r *rig, _ string) req { return r.signed("ana") }, ends{"signed out": signOut}},
		{"a public link", func(r *rig, id string) req {
			return req{method: "GET", path: r.linked(api.NewShare{Media: []string{id}}) + "/media/" + id}
		}, ends{"ended": (*rig).unlink}},
		{"several files", func(_ *rig, id string) req { return req{method: "GET", path: "/archive?media=" + id, as: "eve"} },
			ends{"closed": closed, "signed out": asked("DELETE", "/auth/sessions/current", "eve", nil)}},
		{"the archive of a public link", func(r *rig, id string) req {
			return req{method: "GET", path: r.linked(api.NewShare{Media: []string{id}}) + "/archive"}
		}, ends{"ended": (*rig).unlink}},
		{"one of the files of a public link", func(r *rig, id string) req {
			return req{method: "GET", path: r.linked(api.NewShare{Media: []string{id, r.song("ana", "other.mp3", nil)}}) + "/media/" + id}
		}, ends{"deleted": asked("DELETE", "/media/song.mp3", "ana", nil), "expired": func(r *rig) { r.clock.pass(8 * 24 * time.Hour) }}},
	} {
		row.ends["nothing"] = func(*rig) {}
		for how, end := range row.ends {
			t.Run(row.what+": "+how, func(t *testing.T) {
				t.Parallel()
				r := newRig(t)
				r.upgraded()
				r.token("root")
				item := r.putAt("ana", "Songs/song.mp3", strings.Repeat("sound", transfer.FirstSpan/4))
				r.token("eve")
				r.opened("eve")
				if came := r.halfway(row.ask(r, item.ID), end); (came >= int(item.Size)) != (how == "nothing") {
					t.Errorf("%d of %d bytes came", came, item.Size)
				}
			})
		}
	}
}

// halfway returns how many bytes an answer has, whose reader does something when the first
// ones have come, and takes the others some time later.
func (r *rig) halfway(q req, then func(*rig)) int {
	r.t.Helper()
	begun, over := make(chan bool, 1), make(chan bool)
	go func() {
		defer close(over)
		if <-begun {
			then(r)
		}
	}()
	ask := httptest.NewRequest(q.method, r.url+q.path, nil)
	for i := 0; i < len(q.header); i += 2 {
		ask.Header.Set(q.header[i], q.header[i+1])
	}
	if q.as != "" {
		ask.Header.Set("Authorization", "Bearer "+r.token(q.as))
	}
	got := httptest.NewRecorder()
	synctest.Test(r.t.(*testing.T), func(t *testing.T) {
		defer func() { _ = recover() }() // as a server does: the answer breaks off
		r.api.Handler().ServeHTTP(&lateReader{got, sync.OnceFunc(func() {
			begun <- true
			<-over
			time.Sleep(transfer.RecheckEvery + 1) // takes no time in a bubble
		})}, ask.WithContext(t.Context()))
	})
	close(begun)
	return got.Body.Len()
}

type lateReader struct {
	http.ResponseWriter
	waits func()
}

func (l *lateReader) Write(p []byte) (int, error) {
	l.waits()
	return l.ResponseWriter.Write(p)
}

func TestRevokingFailsWithoutALeader(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	link, _ := r.made("root", api.NewShare{Media: []string{r.song("root", "song.mp3", nil)}})
	r.script("root", api.NewScriptToken{Name: "cron", Scopes: []string{"read"}})
	grant := read[api.Grant](r.do(req{method: "POST", path: "/grants", as: "root", body: api.Opening{User: r.user("ana").Name}}).want(200))
	r.log.lead(false)
	for _, path := range []string{
		"/auth/tokens/cron", "/auth/sessions", "/auth/sessions/current", "/grants/" + grant.ID, "/shares/" + link.ID,
	} {
		r.do(req{method: "DELETE", path: path, as: "root"}).want(503)
	}
	r.do(req{method: "POST", path: "/auth/logout", as: "root"}).want(503)
	r.do(req{method: "PUT", path: "/auth/second-factor", as: "root", body: api.NewSecondFactor{Password: password}}).want(503)
}

func TestRevokingAGrantKeepsTheOthers(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.token("bob")
	grants := map[string]string{}
	for _, name := range []string{"a.mp3", "b.mp3", "c.mp3"} {
		path := "/media/" + r.song("ana", name, nil) + "/grants"
		grants[name] = read[api.Grant](r.do(req{method: "POST", path: path, as: "ana", body: api.Opening{User: "bob"}}).want(200)).ID
	}
	asked("DELETE", "/grants/"+grants["b.mp3"], "ana", nil)(r)
	for name, status := range map[string]int{"a.mp3": 200, "b.mp3": 404, "c.mp3": 200} {
		r.do(req{method: "GET", path: "/media/ana-" + name, as: "bob"}).want(status)
	}
}
