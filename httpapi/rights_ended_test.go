package httpapi_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/endpoint"
	"malla/httpapi/transfer"
	"malla/node/nodetest/suite"
)

// TestRightsLeaveNothingWhenTheyEnd asks of every way in which somebody gets a right what is left of
// it a second after that has ended: nothing. Each row is tried without its end, too, so
// that none is refused for another reason. What each user may do is in TestRights.
func TestRightsLeaveNothingWhenTheyEnd(t *testing.T) {
	suite.Slow(t)
	var (
		locked  = func(who string) func(*apitest.Rig) { return apitest.PatchUser(who, map[string]any{"locked": true}) }
		demoted = func(who string) func(*apitest.Rig) { return apitest.PatchUser(who, map[string]any{"role": "user"}) }
		deleted = func(who string) func(*apitest.Rig) { return apitest.Step("DELETE", "/users/"+who, "root", nil) }
		signOut = apitest.Step("DELETE", "/auth/sessions/current", "ana", nil)
		logout  = apitest.Step("POST", "/auth/logout", "ana", nil)
		changed = apitest.Step("PUT", "/auth/password", "ana", api.NewPassword{Password: apitest.Password, New: "another horse"})
		closed  = func(r *apitest.Rig) { r.RemoveGrants("ana") }
	)
	for _, row := range []struct {
		right string
		given func(*apitest.Rig) apitest.Request // what it lets somebody do
		ends  map[string]func(*apitest.Rig)
		left  int // the status that is left
	}{
		{"a session", getting("/media", "ana"), ends{
			"signed out": signOut, "signed out everywhere": logout, "locked": locked("ana"), "deleted": deleted("ana"),
		}, 401},
		{"a pass", func(r *apitest.Rig) apitest.Request {
			r.Tokens["pass"] = apitest.Read[api.Token](r.Do(apitest.Request{Method: "POST", Path: "/auth/pass", As: "ana"}).Want(200)).AccessToken
			return apitest.Request{Method: "GET", Path: "/media", As: "pass"}
		}, ends{"signed out": signOut, "locked": locked("ana"), "another password": changed}, 401},
		{"an administrator's session", getting("/users", "boss"), ends{"demoted": demoted("boss"), "locked": locked("boss")}, 401},
		{"a token", func(r *apitest.Rig) apitest.Request {
			r.AddScriptToken("ana", api.NewScriptToken{Name: "cron", Scopes: []string{"read"}, Days: 1})
			return apitest.Request{Method: "GET", Path: "/media", As: "cron"}
		}, ends{
			"removed": apitest.Step("DELETE", "/auth/tokens/cron", "ana", nil), "locked": locked("ana"),
			"another password": changed, "over": func(r *apitest.Rig) { r.Clock.Advance(25 * time.Hour) },
		}, 401},

		{"an invitation", func(r *apitest.Rig) apitest.Request {
			made := apitest.Read[api.Invitation](r.Do(apitest.Request{
				Method: "POST", Path: "/invitations", As: "boss", Body: api.NewInvitation{Role: "admin"},
			}).Want(200))
			return apitest.Request{
				Method: "POST", Path: "/auth/signup",
				Body: api.Newcomer{Username: "carol", Password: apitest.Password, Invitation: apitest.FragmentParam(made.URL, "invite")},
			}
		}, ends{"maker locked": locked("boss"), "maker demoted": demoted("boss"), "maker deleted": deleted("boss")}, 404},
		{"a link for another password", func(r *apitest.Rig) apitest.Request {
			made := apitest.Read[api.Link](r.Do(apitest.Request{Method: "POST", Path: "/users/root/reset", As: "boss"}).Want(200))
			return apitest.Request{
				Method: "POST", Path: "/auth/reset",
				Body: api.ResetPassword{Token: apitest.FragmentParam(made.URL, "reset"), Password: "a stranger's horse"},
			}
		}, ends{"maker locked": locked("boss"), "maker demoted": demoted("boss"), "maker deleted": deleted("boss"),
			"its user has another password": apitest.Step("PUT", "/auth/password", "root", api.NewPassword{Password: apitest.Password, New: "another horse"})},
			404},

		{"a signed address", func(r *apitest.Rig) apitest.Request { return signed(r, "ana") }, ends{
			"signed out": signOut, "signed out everywhere": logout, "locked": locked("ana"),
			"item deleted": apitest.Step("DELETE", "/media/song.mp3", "ana", nil),
		}, 403},
		{"a signed address of a token", func(r *apitest.Rig) apitest.Request {
			r.AddScriptToken("ana", api.NewScriptToken{Name: "tv", Scopes: []string{"read"}, Days: 1})
			return signed(r, "tv")
		}, ends{"token removed": apitest.Step("DELETE", "/auth/tokens/tv", "ana", nil), "another password": changed, "locked": locked("ana")}, 403},
		{"a stream by a signed address", func(r *apitest.Rig) apitest.Request {
			q := signed(r, "ana")
			q.Path = strings.Replace(q.Path, "?", "/hls/"+endpoint.MasterPart+"?", 1)
			return q
		}, ends{"signed out": signOut}, 403},
		{"the next clip of a film on a television", func(r *apitest.Rig) apitest.Request {
			q := signed(r, "ana")
			q.Path = strings.Replace(q.Path, "?", "/hls/v720/1.m4s?", 1)
			return q
		}, ends{
			"signed out": signOut, "signed out everywhere": logout, "locked": locked("ana"), "another password": changed,
			"item deleted": apitest.Step("DELETE", "/media/song.mp3", "ana", nil),
		}, 403},

		{"what is open to others", func(r *apitest.Rig) apitest.Request {
			return apitest.Request{Method: "GET", Path: "/media/" + r.GrantLibrary("eve"), As: "eve"}
		}, ends{"closed": closed, "owner deleted": deleted("ana")}, 404},
		{"the library of the house", func(r *apitest.Rig) apitest.Request {
			return apitest.Request{Method: "GET", Path: "/media/" + ofHouse(r), As: "eve"}
		}, ends{"closed": apitest.PatchUser("ana", map[string]any{"house": false}), "owner deleted": deleted("ana"),
			"eve is a child now": func(r *apitest.Rig) { r.SetRole("eve", "child") }}, 404},
		{"a signed address to what is the house's", func(r *apitest.Rig) apitest.Request { ofHouse(r); return signed(r, "eve") }, ends{
			"closed":             apitest.PatchUser("ana", map[string]any{"house": false}),
			"eve is a child now": apitest.PatchUser("eve", map[string]any{"role": "child"}),
		}, 403},
		{"a signed address to what is open", func(r *apitest.Rig) apitest.Request {
			r.GrantLibrary("eve")
			return signed(r, "eve")
		}, ends{"closed": closed, "owner deleted": deleted("ana")}, 403},
		{"a conversion of what is open, tried again", func(r *apitest.Rig) apitest.Request {
			job := converting(r, "eve", r.GrantLibrary("eve"))
			r.Do(apitest.Request{Method: "DELETE", Path: "/jobs/" + job, As: "eve"}).Want(200)
			return apitest.Request{Method: "POST", Path: "/jobs/" + job + "/retry", As: "eve"}
		}, ends{"closed": closed, "owner deleted": deleted("ana"), "item deleted": apitest.Step("DELETE", "/media/song.mp3", "ana", nil)}, 409},
		{"a conversion of what is open, that runs", func(r *apitest.Rig) apitest.Request {
			job := converting(r, "eve", r.GrantLibrary("eve"))
			r.Assign(job)
			return apitest.Request{Method: "FINISH", Path: job, As: "eve"}
		}, ends{"closed": closed, "owner deleted": deleted("ana"), "item deleted": apitest.Step("DELETE", "/media/song.mp3", "ana", nil)}, 404},
		{"a conversion that runs", func(r *apitest.Rig) apitest.Request {
			job := r.Queue("ana", "song.mp3")
			r.Assign(job)
			return apitest.Request{Method: "FINISH", Path: job, As: "ana"}
		}, ends{"locked": func(r *apitest.Rig) {
			locked("ana")(r)
			apitest.PatchUser("ana", map[string]any{"locked": false})(r)
			r.SignInAgain("ana")
		}}, 404},

		{"a public link", func(r *apitest.Rig) apitest.Request {
			return apitest.Request{Method: "GET", Path: r.LinkPage(api.NewShare{Media: []string{"song.mp3"}})}
		},
			ends{
				"ended": func(r *apitest.Rig) { unlink(r) }, "owner locked": locked("ana"), "owner deleted": deleted("ana"),
				"item deleted": apitest.Step("DELETE", "/media/song.mp3", "ana", nil),
			}, 404},
		{"an inbox", func(r *apitest.Rig) apitest.Request {
			return apitest.Request{
				Method: "POST",
				Path:   r.LinkPage(api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(1000))}}) + "/files?name=new.mp3",
				Body:   "sound",
			}
		}, ends{"ended": func(r *apitest.Rig) { unlink(r) }, "owner locked": locked("ana")}, 404},
		{"the mark of a visitor who knew the password", func(r *apitest.Rig) apitest.Request {
			path := r.LinkPage(api.NewShare{Media: []string{"song.mp3"}, ShareTerms: api.ShareTerms{Password: new("open sesame")}})
			set := r.Do(apitest.Request{
				Method: "POST", Path: path + "/password", Body: api.ShownPassword{Password: "open sesame"},
			}).Want(200).Header.Get("Set-Cookie")
			mark, _, _ := strings.Cut(set, ";")
			return apitest.Request{Method: "GET", Path: path, Header: []string{"Cookie", mark}}
		}, ends{"another password": func(r *apitest.Rig) {
			r.Do(apitest.Request{Method: "PATCH", Path: "/shares/" + shared(r), As: "ana", Body: api.ShareTerms{Password: new("close sesame")}}).Want(200)
		}}, 401},
	} {
		row.ends["nothing"] = func(*apitest.Rig) {}
		for how, end := range row.ends {
			t.Run(row.right+": "+how, func(t *testing.T) {
				t.Parallel()
				r := apitest.New(t)
				r.Upgrade()
				r.Put("ana", "song.mp3", "sound")
				boss(r)
				r.Token("eve")
				what := row.given(r)
				end(r)
				r.Clock.Advance(time.Second)
				got := finishOr(r, what)
				if how == "nothing" && got.Status >= 400 || how != "nothing" && got.Status != row.left {
					t.Errorf("%d is left: %s", got.Status, got.Body)
				}
			})
		}
	}
}

type ends = map[string]func(*apitest.Rig)

func getting(path, as string) func(*apitest.Rig) apitest.Request {
	return func(r *apitest.Rig) apitest.Request {
		r.Token(as)
		return apitest.Request{Method: "GET", Path: path, As: as}
	}
}

// boss makes a second administrator.
func boss(r *apitest.Rig) {
	r.T.Helper()
	r.Token("boss")
	apitest.PatchUser("boss", map[string]any{"role": "admin"})(r)
	r.SignInAgain("boss")
}

// signed is a request by a signed address to ana's song.
func signed(r *apitest.Rig, as string) apitest.Request {
	r.T.Helper()
	m, _ := r.Log.View().MediaByName(r.User("ana").ID, "song.mp3")
	return apitest.Request{
		Method: "GET",
		Path:   apitest.Read[api.SignedURL](r.Do(apitest.Request{Method: "POST", Path: "/media/" + string(m.ID) + "/url", As: as}).Want(200)).URL,
	}
}

// ofHouse makes ana's library that of the house, and returns the id of her song.
func ofHouse(r *apitest.Rig) string {
	r.T.Helper()
	r.MakeHousehold("ana")
	m, _ := r.Log.View().MediaByName(r.User("ana").ID, "song.mp3")
	return string(m.ID)
}

func converting(r *apitest.Rig, as, item string) string {
	r.T.Helper()
	return apitest.Read[api.Converting](r.Do(apitest.Request{
		Method: "POST", Path: "/convert", As: as, Body: api.ConvertRequest{InputFile: item, OutputFormat: "mp3"},
	}).Want(200)).JobID
}

// finishOr does the request, or where that is to FINISH a job does that, and then asks
// for what it made.
func finishOr(r *apitest.Rig, q apitest.Request) *apitest.Reply {
	r.T.Helper()
	if q.Method != "FINISH" {
		return r.Do(q)
	}
	r.Log.Propose(r.T.Context(), state.FinishTask{
		Task: state.TaskID(q.Path + "-t"), Attempt: 1, Output: r.Disk.Content(r.T, "made"), Media: "made", At: r.Clock.Now(),
	})
	return r.Do(apitest.Request{Method: "GET", Path: "/media/made", As: q.As})
}

// shared is the id of ana's public link.
func shared(r *apitest.Rig) string {
	r.T.Helper()
	return apitest.Read[api.ShareList](r.Do(apitest.Request{Method: "GET", Path: "/shares", As: "ana"}).Want(200)).Shares[0].ID
}

func unlink(r *apitest.Rig) { apitest.Step("DELETE", "/shares/"+shared(r), "ana", nil)(r) }

// TestRightsEndRunningUploads ends a session when all but the last bytes of a file
// have come.
func TestRightsEndRunningUploads(t *testing.T) {
	for how, end := range map[string]func(*apitest.Rig){
		"nothing": func(*apitest.Rig) {}, "signed out": apitest.Step("DELETE", "/auth/sessions/current", "ana", nil),
		"locked": apitest.PatchUser("ana", map[string]any{"locked": true}),
	} {
		for _, path := range []string{"/upload", "/files/"} {
			t.Run(path+" "+how, func(t *testing.T) {
				t.Parallel()
				r := apitest.New(t)
				r.Upgrade()
				r.Token("root")
				body, kind := apitest.Form(t, "song.mp3", "sound")
				method, header := "POST", []string{"Content-Type", kind}
				if path == "/files/" {
					path = r.Do(apitest.Request{
						Method: "POST", Path: path, As: "ana",
						Header: []string{"Tus-Resumable", "1.0.0", "Upload-Length", "5", "Upload-Metadata", "filename YS5tcDM="},
					}).Want(201).Header.Get("Location")
					method, body, header = "PATCH", []byte("sound"),
						[]string{"Content-Type", "application/offset+octet-stream", "Tus-Resumable", "1.0.0", "Upload-Offset", "0"}
				}
				ask, _ := http.NewRequestWithContext(t.Context(), method, r.URL+path,
					io.MultiReader(bytes.NewReader(body[:2]), &lazily{then: func() io.Reader { end(r); return bytes.NewReader(body[2:]) }}))
				ask.ContentLength = int64(len(body))
				for i := 0; i < len(header); i += 2 {
					ask.Header.Set(header[i], header[i+1])
				}
				ask.Header.Set("Authorization", "Bearer "+r.Token("ana"))
				res, err := http.DefaultClient.Do(ask)
				if err != nil {
					t.Fatal(err)
				}
				defer res.Body.Close()
				came := 0
				for range r.Log.View().MediaOf(r.User("ana").ID) {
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
	for how, end := range map[string]func(*apitest.Rig){
		"its token is removed": apitest.Step("DELETE", "/auth/tokens/runs", "root", nil),
		"its user is demoted": func(r *apitest.Rig) {
			boss(r)
			apitest.Step("PATCH", "/users/root", "boss", map[string]any{"role": "user"})(r)
		},
	} {
		for _, path := range []string{"/cluster/backup", "/events"} {
			t.Run(path+" when "+how, func(t *testing.T) {
				t.Parallel()
				r := apitest.New(t, func(c *httpapi.Config) {
					c.Timing.Recheck = time.Nanosecond
					c.Backup = func(ctx context.Context, w io.Writer, _ bool) error {
						for {
							if _, err := io.WriteString(w, strings.Repeat("saved", 1000)); err != nil {
								return err
							}
						}
					}
				})
				r.Upgrade()
				r.AddScriptToken("root", api.NewScriptToken{Name: "runs", Scopes: []string{"backup", "everything"}})
				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
				defer cancel()
				ask, _ := http.NewRequestWithContext(ctx, "GET", r.URL+path, nil)
				ask.Header.Set("Authorization", "Bearer "+r.Token("runs"))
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
	suite.Slow(t)
	var (
		signOut = apitest.Step("DELETE", "/auth/sessions/current", "ana", nil)
		closed  = func(r *apitest.Rig) { r.RemoveGrants("ana") }
		file    = func(as string) func(*apitest.Rig, string) apitest.Request {
			return func(_ *apitest.Rig, id string) apitest.Request {
				return apitest.Request{Method: "GET", Path: "/media/" + id, As: as}
			}
		}
	)
	for _, row := range []struct {
		what string
		ask  func(r *apitest.Rig, id string) apitest.Request
		ends ends
	}{
		{"a file", file("ana"), ends{"signed out": signOut, "locked": apitest.PatchUser("ana", map[string]any{"locked": true})}},
		{"what is open to others", file("eve"), ends{"closed": closed, "owner deleted": apitest.Step("DELETE", "/users/ana", "root", nil)}},
		{"a song for an app", func(r *apitest.Rig, id string) apitest.Request {
			return apitest.Request{Method: "GET", Path: "/rest/stream?id=" + id + "&" + r.AppPassword("eve").Encode()}
		}, ends{
			"closed": closed, "app removed": apitest.Step("DELETE", "/auth/tokens/app%20of%20eve", "eve", nil),
			"locked": apitest.PatchUser("eve", map[string]any{"locked": true}),
		}},
		{"a file by WebDAV", func(r *apitest.Rig, _ string) apitest.Request {
			return apitest.Request{Method: "GET", Path: "/dav/Songs/song.mp3", Header: r.AppKey("ana", false)}
		}, ends{"app removed": apitest.Step("DELETE", "/auth/tokens/reader", "ana", nil)}},
		{"a signed address", func(r *apitest.Rig, _ string) apitest.Request { return signed(r, "ana") }, ends{"signed out": signOut}},
		{"a public link", func(r *apitest.Rig, id string) apitest.Request {
			return apitest.Request{Method: "GET", Path: r.LinkPage(api.NewShare{Media: []string{id}}) + "/media/" + id}
		}, ends{"ended": func(r *apitest.Rig) { unlink(r) }}},
		{"several files", func(_ *apitest.Rig, id string) apitest.Request {
			return apitest.Request{Method: "GET", Path: "/archive?media=" + id, As: "eve"}
		},
			ends{"closed": closed, "signed out": apitest.Step("DELETE", "/auth/sessions/current", "eve", nil)}},
		{"the archive of a public link", func(r *apitest.Rig, id string) apitest.Request {
			return apitest.Request{Method: "GET", Path: r.LinkPage(api.NewShare{Media: []string{id}}) + "/archive"}
		}, ends{"ended": func(r *apitest.Rig) { unlink(r) }}},
		{"one of the files of a public link", func(r *apitest.Rig, id string) apitest.Request {
			return apitest.Request{Method: "GET", Path: r.LinkPage(api.NewShare{Media: []string{id, r.AddSong("ana", "other.mp3", nil)}}) + "/media/" + id}
		}, ends{"deleted": apitest.Step("DELETE", "/media/song.mp3", "ana", nil), "expired": func(r *apitest.Rig) { r.Clock.Advance(8 * 24 * time.Hour) }}},
	} {
		row.ends["nothing"] = func(*apitest.Rig) {}
		for how, end := range row.ends {
			t.Run(row.what+": "+how, func(t *testing.T) {
				t.Parallel()
				r := apitest.New(t)
				r.Upgrade()
				r.Token("root")
				item := r.PutAt("ana", "Songs/song.mp3", strings.Repeat("sound", transfer.FirstSpan/4))
				r.Token("eve")
				r.GrantLibrary("eve")
				if came := halfway(r, row.ask(r, item.ID), end); (came >= int(item.Size)) != (how == "nothing") {
					t.Errorf("%d of %d bytes came", came, item.Size)
				}
			})
		}
	}
}

// halfway returns how many bytes an answer has, whose reader does something when the first
// ones have come, and takes the others some time later.
func halfway(r *apitest.Rig, q apitest.Request, then func(*apitest.Rig)) int {
	r.T.Helper()
	begun, over := make(chan bool, 1), make(chan bool)
	go func() {
		defer close(over)
		if <-begun {
			then(r)
		}
	}()
	ask := httptest.NewRequest(q.Method, r.URL+q.Path, nil)
	for i := 0; i < len(q.Header); i += 2 {
		ask.Header.Set(q.Header[i], q.Header[i+1])
	}
	if q.As != "" {
		ask.Header.Set("Authorization", "Bearer "+r.Token(q.As))
	}
	got := httptest.NewRecorder()
	synctest.Test(r.T.(*testing.T), func(t *testing.T) {
		defer func() { _ = recover() }() // as a server does: the answer breaks off
		r.API.Handler().ServeHTTP(&lateReader{got, sync.OnceFunc(func() {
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
	r := apitest.New(t)
	r.Upgrade()
	link, _ := r.AddShare("root", api.NewShare{Media: []string{r.AddSong("root", "song.mp3", nil)}})
	r.AddScriptToken("root", api.NewScriptToken{Name: "cron", Scopes: []string{"read"}})
	grant := apitest.Read[api.Grant](r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "root", Body: api.Opening{User: r.User("ana").Name}}).Want(200))
	r.Log.SetLeader(false)
	for _, path := range []string{
		"/auth/tokens/cron", "/auth/sessions", "/auth/sessions/current", "/grants/" + grant.ID, "/shares/" + link.ID,
	} {
		r.Do(apitest.Request{Method: "DELETE", Path: path, As: "root"}).Want(503)
	}
	r.Do(apitest.Request{Method: "POST", Path: "/auth/logout", As: "root"}).Want(503)
	r.Do(apitest.Request{Method: "PUT", Path: "/auth/second-factor", As: "root", Body: api.NewSecondFactor{Password: apitest.Password}}).Want(503)
}

func TestRevokingAGrantKeepsTheOthers(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("bob")
	grants := map[string]string{}
	for _, name := range []string{"a.mp3", "b.mp3", "c.mp3"} {
		path := "/media/" + r.AddSong("ana", name, nil) + "/grants"
		grants[name] = apitest.Read[api.Grant](r.Do(apitest.Request{Method: "POST", Path: path, As: "ana", Body: api.Opening{User: "bob"}}).Want(200)).ID
	}
	apitest.Step("DELETE", "/grants/"+grants["b.mp3"], "ana", nil)(r)
	for name, status := range map[string]int{"a.mp3": 200, "b.mp3": 404, "c.mp3": 200} {
		r.Do(apitest.Request{Method: "GET", Path: "/media/ana-" + name, As: "bob"}).Want(status)
	}
}
