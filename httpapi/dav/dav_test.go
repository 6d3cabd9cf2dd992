package dav_test

import (
	"bufio"
	"context"
	"encoding/base64"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/node/nodetest/suite"
)

// TestLitmus runs the whole test suite of neon for servers, where this machine has it.
func TestLitmus(t *testing.T) {
	program := suite.Tool(t, "litmus")
	r := apitest.New(t)
	r.Upgrade()
	made := apitest.Read[api.App](r.Do(apitest.Request{Method: "POST", Path: "/auth/apps", As: "ana", Body: api.NewApp{Name: "litmus", Files: true}}).Want(200))
	cmd := exec.CommandContext(t.Context(), program, "-k", r.URL+"/dav/", "ana", made.Password)
	cmd.Dir = t.TempDir() // it writes a log
	out, err := cmd.CombinedOutput()
	if err != nil || strings.Contains(string(out), "FAIL") {
		t.Errorf("%v\n%s", err, out)
	}
	for _, group := range []string{"basic", "copymove", "props", "locks", "http"} {
		if !regexp.MustCompile("summary for `" + group + "': of [1-9][0-9]* tests run: [0-9]+ passed, 0 failed").Match(out) {
			t.Errorf("the tests of %s did not all pass:\n%s", group, out)
		}
	}
	t.Log(string(out))
}

func TestProgramsWriteAnyFile(t *testing.T) {
	r := apitest.New(t)
	key := r.AppKey("ana", true)
	r.DAV(key, "MKCOL", "Music", "").Want(201)
	r.DAV(key, "PUT", "Music/one.mp3", "").Want(201) // as a Mac begins
	if list, want := r.DAV(key, "PROPFIND", "Music", "", "Depth", "1").Want(207), "<D:getcontentlength>0<"; !strings.Contains(string(list.Body), want) {
		t.Errorf("an empty file is not listed: %s, want %q in it", list.Body, want)
	}
	filled := r.DAV(key, "PUT", "Music/one.mp3", "sound", "X-OC-Mtime", "1700000000").Want(204)
	if m, want := apitest.Read[api.Media](r.Do(apitest.Request{Method: "GET", Path: "/media/one.mp3/info", As: "ana"}).Want(200)), "audio"; m.Kind != want {
		t.Errorf("the song is %+v, want Kind %q", m, want)
	}
	got := r.DAV(key, "GET", "Music/one.mp3", "", "Range", "bytes=1-3").Want(206)
	if string(got.Body) != "oun" || got.Header.Get("ETag") != filled.Header.Get("ETag") || got.Header.Get("Last-Modified") != "Tue, 14 Nov 2023 22:13:20 GMT" {
		t.Errorf("it reads %q with %v", got.Body, got.Header)
	}
	r.DAV(key, "PUT", "Music/list.txt", "text one").Want(201)
	r.DAV(key, "PUT", "Music/fake.mp3", "text two").Want(201)
	r.DAV(key, "PUT", "Music/new.part", "sound of a film").Want(201)
	r.DAV(key, "MOVE", "Music/new.part", "", "Destination", "https://elsewhere/dav/Music/new.mp3").Want(201)
	r.Do(apitest.Request{Method: "GET", Path: "/media/new.mp3/info", As: "ana"}).Want(200)
	r.DAV(key, "GET", "Music/new.part", "").Want(404)
	if all := apitest.Read[api.FolderList](r.Do(apitest.Request{Method: "GET", Path: "/folders/Music", As: "ana"}).Want(200)); len(all.Items) != 2 ||
		len(all.Files) != 2 {
		t.Errorf("the folder has %+v, want 2 Items and 2 Files", all)
	}

	// What is replaced or deleted can be had back.
	r.DAV(key, "PUT", "Music/list.txt", "text three").Want(204)
	r.DAV(key, "DELETE", "Music", "").Want(204)
	if trash := apitest.Read[api.TrashList](r.Do(apitest.Request{Method: "GET", Path: "/trash", As: "ana"}).Want(200)); trash.Total != 5 {
		t.Errorf("the trash has %+v, want Total 5", trash)
	}
}

// Another program writes a file after this one has looked, and before it changes something.
func TestWebDAVKeepsConcurrentWrites(t *testing.T) {
	var meanwhile func()
	r := apitest.New(t, func(cfg *httpapi.Config) {
		arrive := cfg.Arrive
		cfg.Arrive = func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
			if write := meanwhile; write != nil {
				meanwhile = nil
				write()
			}
			return arrive(ctx, one)
		}
	})
	key := r.AppKey("ana", true)
	has := func(path, want string) {
		t.Helper()
		if got := r.DAV(key, "GET", path, "").Want(200); string(got.Body) != want {
			t.Errorf("%s has %q, want %q", path, got.Body, want)
		}
	}
	const lock = `<D:lockinfo xmlns:D="DAV:"><D:lockscope><D:exclusive/></D:lockscope><D:locktype><D:write/></D:locktype></D:lockinfo>`
	r.DAV(key, "MKCOL", "Notes", "").Want(201)
	meanwhile = func() {
		r.Do(apitest.Request{Method: "POST", Path: "/files/", As: "ana", Body: "written meanwhile", Header: []string{
			"Tus-Resumable", "1.0.0", "Upload-Length", "17", "Content-Type", api.OffsetType, "Upload-Metadata",
			"beside dHJ1ZQ==,filename bmV3LnR4dA==,relativePath Tm90ZXMvbmV3LnR4dA==",
		}}).Want(201)
	}
	r.DAV(key, "LOCK", "Notes/new.txt", lock).Want(200)
	has("Notes/new.txt", "written meanwhile")

	r.DAV(key, "PUT", "film.part", "sound of a film").Want(201)
	meanwhile = func() { r.DAV(key, "PUT", "film.part", "the next film").Want(204) }
	r.DAV(key, "MOVE", "film.part", "", "Destination", "/dav/film.mp3").Want(201)
	has("film.part", "the next film")
	has("film.mp3", "sound of a film")
}

func TestProgramsDoNotLoseChanges(t *testing.T) {
	r := apitest.New(t)
	key := r.AppKey("ana", true)
	first := r.DAV(key, "PUT", "a.txt", "text one", "If-None-Match", "*").Want(201).Header.Get("ETag")
	r.DAV(key, "PUT", "a.txt", "text two", "If-None-Match", "*").Want(412)
	r.DAV(key, "PUT", "a.txt", "text two", "If-Match", first).Want(204)
	r.DAV(key, "PUT", "a.txt", "text three", "If-Match", first).Want(412)
	r.DAV(key, "DELETE", "a.txt", "", "If-Match", first).Want(412)
	r.DAV(key, "GET", "a.txt", "", "If-None-Match", r.DAV(key, "HEAD", "a.txt", "").Want(200).Header.Get("ETag")).Want(304)
	r.DAV(key, "PUT", "a.txt/b.txt", "text").Want(409)
	r.DAV(key, "PUT", "none/b.txt", "text").Want(409)
	r.DAV(key, "MKCOL", "a.txt", "").Want(405)
	r.DAV(key, "MKCOL", "dir", "").Want(201)
	r.DAV(key, "PUT", "dir", "text").Want(405)
	r.DAV(key, "PUT", "b.txt", "text", "Content-Range", "bytes 0-3/9").Want(501)
	r.DAV(key, "COPY", "a.txt", "", "Destination", "/dav/b.txt").Want(201)
	r.DAV(key, "MOVE", "a.txt", "", "Destination", "/dav/b.txt", "Overwrite", "F").Want(412)
	r.DAV(key, "MOVE", "a.txt", "", "Destination", "/dav/b.txt").Want(204)
	r.DAV(key, "MOVE", "b.txt", "", "Destination", "/elsewhere/b.txt").Want(502)
	r.DAV(key, "MOVE", "b.txt", "").Want(400)
	r.DAV(key, "MOVE", "dir", "", "Destination", "/dav/dir/in").Want(403)
	r.DAV(key, "MKCOL", "dir/in", "").Want(201)
	r.DAV(key, "COPY", "dir/in", "", "Destination", "/dav/dir").Want(403)
	r.DAV(key, "PUT", "dir/../../x", "text").Want(400)

	// Half a file is none.
	conn := r.SendHeader(apitest.Request{Method: "PUT", Path: "/dav/half.txt", Header: key}, "Transfer-Encoding: chunked")
	conn.Write([]byte("5\r\ntext \r\n"))
	if err := conn.(*net.TCPConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	if res, err := http.ReadResponse(bufio.NewReader(conn), nil); err != nil || res.StatusCode != 400 {
		t.Errorf("half a file is answered with %+v, %v, want StatusCode 400", res, err)
	}
	r.DAV(key, "GET", "half.txt", "").Want(404)
}

func TestWebDAVTrashesAnOverwrittenFolder(t *testing.T) {
	for _, method := range []string{"COPY", "MOVE"} {
		r := apitest.New(t)
		key := r.AppKey("ana", true)
		for _, folder := range []string{"old", "new"} {
			r.DAV(key, "MKCOL", folder, "").Want(201)
			r.DAV(key, "PUT", folder+"/"+folder+".txt", "text in "+folder).Want(201)
		}
		r.DAV(key, method, "new", "", "Destination", "/dav/old").Want(204)
		r.DAV(key, "GET", "old/old.txt", "").Want(404)
		if trash := r.Do(apitest.Request{Method: "GET", Path: "/trash", As: "ana"}).Want(200).Body; !strings.Contains(string(trash), `"old.txt"`) {
			t.Errorf("%s: got the trash %s, want old.txt in it", method, trash)
		}
	}
}

func TestWebDAVDropsSystemFiles(t *testing.T) {
	r := apitest.New(t)
	key := r.AppKey("ana", true)
	r.DAV(key, "GET", "._song.mp3", "").Want(404)
	for _, name := range []string{"._song.mp3", ".DS_Store", "thumbs.db"} {
		r.DAV(key, "PUT", name, "junk").Want(201)
		if got, want := r.DAV(key, "GET", name, "").Want(200), "junk"; string(got.Body) != want {
			t.Errorf("%s reads %q, want %q", name, got.Body, want)
		}
	}
	if all := apitest.Read[api.FolderList](r.Do(apitest.Request{Method: "GET", Path: "/folders/", As: "ana"}).Want(200)); len(all.Files)+len(all.Items) != 0 {
		t.Errorf("the library has %+v: got length %d, want 0", all, len(all.Files)+len(all.Items))
	}
	r.DAV(key, "DELETE", "._song.mp3", "").Want(204)
	r.DAV(key, "PROPFIND", "._song.mp3", "", "Depth", "0").Want(404)
	r.Clock.Advance(time.Hour)
	r.DAV(key, "GET", ".DS_Store", "").Want(404)
	r.DAV(key, "PROPFIND", ".metadata_never_index", "", "Depth", "0").Want(207)
}

func TestWebDAVWriteAccess(t *testing.T) {
	r := apitest.New(t)
	writer, reader := r.AppKey("ana", true), r.AppKey("ana", false)
	r.DAV(writer, "PUT", "a.txt", "text").Want(201)
	r.DAV(reader, "GET", "a.txt", "").Want(200)
	r.DAV(reader, "PUT", "b.txt", "text").Want(403)
	r.DAV(reader, "DELETE", "a.txt", "").Want(403)
	r.DAV([]string{"Authorization", "Bearer " + r.Token("ana")}, "GET", "a.txt", "").Want(401)
	if asked := r.DAV(nil, "PROPFIND", "", "").Want(401); !strings.HasPrefix(asked.Header.Get("WWW-Authenticate"), "Basic ") {
		t.Errorf("nobody is asked for a password: %v", asked.Header)
	}
	own := []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte("ana:"+apitest.Password))}
	r.DAV(own, "GET", "a.txt", "").Want(401)

	// What others opened is there, to read.
	bob := r.AppKey("bob", true)
	r.DAV(bob, "GET", "@ana/a.txt", "").Want(404)
	r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "ana", Body: api.Opening{User: "bob"}}).Want(200)
	if top, want := string(r.DAV(bob, "PROPFIND", "", "", "Depth", "1").Want(207).Body), "/dav/@ana/<"; !strings.Contains(top, want) {
		t.Errorf("the top has %s, want %q in it", top, want)
	}
	r.DAV(bob, "GET", "@ana/a.txt", "").Want(200)
	for _, method := range []string{"PUT", "DELETE", "MKCOL", "MOVE", "PROPPATCH", "LOCK"} {
		body := "text"
		switch method {
		case "PROPPATCH":
			body = `<propertyupdate xmlns="DAV:"><set><prop><x xmlns="y">z</x></prop></set></propertyupdate>`
		case "LOCK":
			body = `<lockinfo xmlns="DAV:"><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>`
		case "MKCOL":
			body = ""
		}
		r.DAV(bob, method, "@ana/a.txt", body, "Destination", "/dav/mine.txt").Want(403)
	}
	r.DAV(bob, "COPY", "@ana/a.txt", "", "Destination", "/dav/mine.txt").Want(201)
	r.DAV(bob, "GET", "mine.txt", "").Want(200)

	r.Do(apitest.Request{Method: "DELETE", Path: "/auth/tokens/reader", As: "ana"}).Want(200)
	r.DAV(reader, "GET", "a.txt", "").Want(401)
}

func TestSingleItemsOfOthersLieInOneFolder(t *testing.T) {
	r := apitest.New(t)
	key := r.AppKey("bob", false)
	r.Put("ana", "song.mp3", "sound")
	r.Put("ana", "other.mp3", "other sound")
	r.Do(apitest.Request{Method: "POST", Path: "/media/song.mp3/grants", As: "ana", Body: api.Opening{User: "bob"}}).Want(200)
	r.DAV(key, "GET", "@ana/song.mp3", "").Want(200)
	r.DAV(key, "GET", "@ana/other.mp3", "").Want(404)
	if page := string(r.DAV(key, "GET", "@ana", "").Want(200).Body); !strings.Contains(page, `href="/dav/@ana/song.mp3"`) || strings.Contains(page, "other") {
		t.Errorf("the page is %s", page)
	}
}

func TestWindowsAsksAllFoldersAbove(t *testing.T) {
	r := apitest.New(t)
	for _, path := range []string{"/", "/dav/"} {
		if got := r.Do(apitest.Request{Method: "OPTIONS", Path: path}).Want(200); got.Header.Get("DAV") != "1, 2" || got.Header.Get("MS-Author-Via") != "DAV" {
			t.Errorf("OPTIONS %s: %v", path, got.Header)
		}
	}
	if top, want := r.Do(apitest.Request{Method: "PROPFIND", Path: "/", Header: []string{"Depth", "1"}}).
		Want(207), "<D:href>/dav/<"; !strings.Contains(string(top.Body), want) {
		t.Errorf("the top is %s, want %q in it", top.Body, want)
	}
	key := r.AppKey("ana", true)
	r.Do(apitest.Request{Method: "PROPFIND", Path: "/dav", Header: append([]string{"Depth", "0"}, key...)}).Want(207)
	r.DAV(key, "PUT", "a.txt", "text").Want(201)
	times := `<D:propertyupdate xmlns:D="DAV:" xmlns:Z="urn:schemas-microsoft-com:"><D:set><D:prop><Z:Win32LastModifiedTime>Tue, 14 Nov 2023 22:13:20 GMT</Z:Win32LastModifiedTime><Z:Win32FileAttributes>00000020</Z:Win32FileAttributes></D:prop></D:set></D:propertyupdate>`
	r.DAV(key, "PROPPATCH", "a.txt", times).Want(207)
	if got, want := r.DAV(key, "HEAD", "a.txt", "").Want(200), "Tue, 14 Nov 2023 22:13:20 GMT"; got.Header.Get("Last-Modified") != want {
		t.Errorf("its time is %s, want %q", got.Header.Get("Last-Modified"), want)
	}
	if quota := r.DAV(key, "PROPFIND", "", `<propfind xmlns="DAV:"><prop><quota-used-bytes/><quota-available-bytes/></prop></propfind>`, "Depth", "0").
		Want(207); !strings.Contains(string(quota.Body), "<D:quota-used-bytes>4</D:quota-used-bytes>") {
		t.Errorf("the room is %s", quota.Body)
	}
	if deep := r.DAV(key, "PROPFIND", "", ""); deep.Status != 403 || !strings.Contains(string(deep.Body), "propfind-finite-depth") {
		t.Errorf("without a depth: %d %s, want deep.Status 403 and \"propfind-finite-depth\" in deep.Body", deep.Status, deep.Body)
	}
}

// A program that hears nothing for long hangs up and writes the file again, and later a newer one.
// What comes of the first request then must not replace that.
func TestWebDAVDisconnectedClientReplacesNothingNewer(t *testing.T) {
	for _, row := range []struct {
		name   string
		hangUp bool
		want   string
	}{
		{"who hung up", true, "text of today"},
		{"who still waits writes last", false, "text that took long"},
	} {
		t.Run(row.name, func(t *testing.T) {
			var first atomic.Bool
			reached, release := make(chan struct{}), make(chan struct{})
			r := apitest.New(t, func(cfg *httpapi.Config) {
				arrive := cfg.Arrive
				cfg.Arrive = func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
					if first.CompareAndSwap(false, true) {
						close(reached)
						<-release
					}
					return arrive(ctx, one)
				}
			})
			key := r.AppKey("ana", true)
			server, done := make(chan context.Context, 1), make(chan struct{})
			slow := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
				defer close(done)
				server <- req.Context()
				r.API.Handler().ServeHTTP(w, req)
			}))
			defer slow.Close()
			ctx, hangUp := context.WithCancel(t.Context())
			defer hangUp()
			req, err := http.NewRequestWithContext(ctx, http.MethodPut, slow.URL+"/dav/a.txt", strings.NewReader("text that took long"))
			if err != nil {
				t.Fatal(err)
			}
			req.Header.Set(key[0], key[1])
			go func() {
				if res, err := http.DefaultClient.Do(req); err == nil {
					res.Body.Close()
				}
			}()
			<-reached
			if row.hangUp {
				hangUp()
				<-(<-server).Done()
			}
			r.DAV(key, "PUT", "a.txt", "text of today").Want(201)
			close(release)
			<-done
			if got := r.DAV(key, "GET", "a.txt", "").Want(200); string(got.Body) != row.want {
				t.Errorf("the file is %q, want %q", got.Body, row.want)
			}
		})
	}
}
