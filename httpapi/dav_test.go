package httpapi

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/base64"
	"html"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// appKey is the header that lets a program in, with an app of the user's that may change files
// or only read.
func (r *rig) appKey(user string, files bool) []string {
	r.t.Helper()
	r.upgraded()
	name := "reader"
	if files {
		name = "writer " + rand.Text()
	}
	made := read[api.App](r.do(req{method: "POST", path: "/auth/apps", as: user, body: api.NewApp{Name: name, Files: files}}).want(200))
	return []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":"+made.Password))}
}

// TestLitmus runs the whole test suite of neon for servers, where this machine has it.
func TestLitmus(t *testing.T) {
	program, err := exec.LookPath("litmus")
	if err != nil {
		t.Skip("there is no litmus here")
	}
	r := newRig(t)
	r.upgraded()
	made := read[api.App](r.do(req{method: "POST", path: "/auth/apps", as: "ana", body: api.NewApp{Name: "litmus", Files: true}}).want(200))
	cmd := exec.CommandContext(t.Context(), program, "-k", r.url+"/dav/", "ana", made.Password)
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

// dav asks as a program does.
func (r *rig) dav(key []string, method, path, body string, header ...string) *reply {
	r.t.Helper()
	return r.do(req{method: method, path: "/dav/" + path, body: body, header: append(header, key...)})
}

func TestProgramsWriteAnyFile(t *testing.T) {
	r := newRig(t)
	key := r.appKey("ana", true)
	r.dav(key, "MKCOL", "Music", "").want(201)
	r.dav(key, "PUT", "Music/one.mp3", "").want(201) // as a Mac begins
	if list := r.dav(key, "PROPFIND", "Music", "", "Depth", "1").want(207); !strings.Contains(string(list.body), "<D:getcontentlength>0<") {
		t.Errorf("an empty file is not listed: %s", list.body)
	}
	filled := r.dav(key, "PUT", "Music/one.mp3", "sound", "X-OC-Mtime", "1700000000").want(204)
	if m := read[api.Media](r.do(req{method: "GET", path: "/media/one.mp3/info", as: "ana"}).want(200)); m.Kind != "audio" {
		t.Errorf("the song is %+v", m)
	}
	got := r.dav(key, "GET", "Music/one.mp3", "", "Range", "bytes=1-3").want(206)
	if string(got.body) != "oun" || got.header.Get("ETag") != filled.header.Get("ETag") || got.header.Get("Last-Modified") != "Tue, 14 Nov 2023 22:13:20 GMT" {
		t.Errorf("it reads %q with %v", got.body, got.header)
	}
	r.dav(key, "PUT", "Music/list.txt", "text one").want(201)
	r.dav(key, "PUT", "Music/fake.mp3", "text two").want(201)
	r.dav(key, "PUT", "Music/new.part", "sound of a film").want(201)
	r.dav(key, "MOVE", "Music/new.part", "", "Destination", "https://elsewhere/dav/Music/new.mp3").want(201)
	r.do(req{method: "GET", path: "/media/new.mp3/info", as: "ana"}).want(200)
	r.dav(key, "GET", "Music/new.part", "").want(404)
	if all := read[api.FolderList](r.do(req{method: "GET", path: "/folders/Music", as: "ana"}).want(200)); len(all.Items) != 2 || len(all.Files) != 2 {
		t.Errorf("the folder has %+v", all)
	}

	// What is replaced or deleted can be had back.
	r.dav(key, "PUT", "Music/list.txt", "text three").want(204)
	r.dav(key, "DELETE", "Music", "").want(204)
	if trash := read[api.TrashList](r.do(req{method: "GET", path: "/trash", as: "ana"}).want(200)); trash.Total != 5 {
		t.Errorf("the trash has %+v", trash)
	}
}

// A name may have marks that mean something in addresses. Each way to the library must keep it whole:
// else a program writes over another file.
func TestNamesMayHaveMarksOfAddresses(t *testing.T) {
	r, app := sdkRig(t)
	key, client := r.appKey("ana", true), sdk(r.url, app, http.DefaultClient)
	names := []string{"Track #1.txt", "Track #2.txt", "What? Now.txt", "What? Then.txt", "100% Hits.txt", "a%20b.txt", "a b.txt", "a+b;c=d&e.txt", "plain.txt"}
	r.dav(key, "MKCOL", "In", "").want(201)
	r.dav(key, "MKCOL", "C", "").want(201)
	r.dav(key, "MKCOL", "C%23", "").want(201)
	for _, name := range names {
		r.dav(key, "PUT", "In/"+url.PathEscape(name), "text of "+name).want(201)
	}
	for _, name := range names {
		at := url.PathEscape(name)
		r.dav(key, "MOVE", "In/"+at, "", "Destination", r.url+"/dav/C%23/"+at, "If", "</dav/In/"+at+"> (Not <DAV:no-lock>)").want(201)
		r.dav(key, "COPY", "C%23/"+at, "", "Destination", "/dav/C/"+at).want(201)
		if _, err := client.CopyObject(t.Context(), &s3.CopyObjectInput{Bucket: aws.String("C"), Key: aws.String("copy of " + name), CopySource: aws.String("C%23/" + at)}); err != nil {
			t.Errorf("copy %s by S3: %v", name, err)
		}
		for _, path := range []string{name, "copy of " + name} {
			got, err := client.GetObject(t.Context(), &s3.GetObjectInput{Bucket: aws.String("C"), Key: &path})
			if err != nil {
				t.Errorf("%s by S3: %v", path, err)
				continue
			}
			if text, err := io.ReadAll(got.Body); err != nil || string(text) != "text of "+name {
				t.Errorf("%s by S3 reads %q, %v", path, text, err)
			}
		}
	}
	list := string(r.dav(key, "PROPFIND", "C%23", "", "Depth", "1").want(207).body)
	for _, name := range names {
		_, entry, _ := strings.Cut(list, "<D:displayname>"+html.EscapeString(name)+"<")
		before := strings.TrimSuffix(list, entry)
		href, _, _ := strings.Cut(before[strings.LastIndex(before, "<D:href>")+len("<D:href>"):], "<")
		if got := r.do(req{method: "GET", path: html.UnescapeString(href), header: key}); entry == "" || string(got.body) != "text of "+name {
			t.Errorf("%s is listed at %s, which reads %q", name, href, got.body)
		}
	}
	ana := &api.Client{Base: r.url, Token: r.token("ana")}
	if all, err := ana.Folder(t.Context(), "C#"); err != nil || len(all.Files) != len(names) {
		t.Errorf("the client finds %+v, %v", all, err)
	}
	r.dav(key, "DELETE", "C%23", "").want(204)
	if all, err := ana.Folder(t.Context(), "C"); err != nil || len(all.Files) != 2*len(names) {
		t.Errorf("beside a folder that was deleted lies %+v, %v", all, err)
	}
}

// Another program writes a file after this one has looked, and before it changes something.
func TestWebDAVKeepsConcurrentWrites(t *testing.T) {
	var meanwhile func()
	r := newRig(t, func(cfg *Config) {
		arrive := cfg.Arrive
		cfg.Arrive = func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
			if write := meanwhile; write != nil {
				meanwhile = nil
				write()
			}
			return arrive(ctx, one)
		}
	})
	key := r.appKey("ana", true)
	has := func(path, want string) {
		t.Helper()
		if got := r.dav(key, "GET", path, "").want(200); string(got.body) != want {
			t.Errorf("%s has %q, want %q", path, got.body, want)
		}
	}
	const lock = `<D:lockinfo xmlns:D="DAV:"><D:lockscope><D:exclusive/></D:lockscope><D:locktype><D:write/></D:locktype></D:lockinfo>`
	r.dav(key, "MKCOL", "Notes", "").want(201)
	meanwhile = func() {
		r.do(req{method: "POST", path: "/files/", as: "ana", body: "written meanwhile", header: []string{
			"Tus-Resumable", "1.0.0", "Upload-Length", "17", "Content-Type", api.OffsetType, "Upload-Metadata", "beside dHJ1ZQ==,filename bmV3LnR4dA==,relativePath Tm90ZXMvbmV3LnR4dA==",
		}}).want(201)
	}
	r.dav(key, "LOCK", "Notes/new.txt", lock).want(200)
	has("Notes/new.txt", "written meanwhile")

	r.dav(key, "PUT", "film.part", "sound of a film").want(201)
	meanwhile = func() { r.dav(key, "PUT", "film.part", "the next film").want(204) }
	r.dav(key, "MOVE", "film.part", "", "Destination", "/dav/film.mp3").want(201)
	has("film.part", "the next film")
	has("film.mp3", "sound of a film")
}

func TestProgramsDoNotLoseChanges(t *testing.T) {
	r := newRig(t)
	key := r.appKey("ana", true)
	first := r.dav(key, "PUT", "a.txt", "text one", "If-None-Match", "*").want(201).header.Get("ETag")
	r.dav(key, "PUT", "a.txt", "text two", "If-None-Match", "*").want(412)
	r.dav(key, "PUT", "a.txt", "text two", "If-Match", first).want(204)
	r.dav(key, "PUT", "a.txt", "text three", "If-Match", first).want(412)
	r.dav(key, "DELETE", "a.txt", "", "If-Match", first).want(412)
	r.dav(key, "GET", "a.txt", "", "If-None-Match", r.dav(key, "HEAD", "a.txt", "").want(200).header.Get("ETag")).want(304)
	r.dav(key, "PUT", "a.txt/b.txt", "text").want(409)
	r.dav(key, "PUT", "none/b.txt", "text").want(409)
	r.dav(key, "MKCOL", "a.txt", "").want(405)
	r.dav(key, "MKCOL", "dir", "").want(201)
	r.dav(key, "PUT", "dir", "text").want(405)
	r.dav(key, "PUT", "b.txt", "text", "Content-Range", "bytes 0-3/9").want(501)
	r.dav(key, "COPY", "a.txt", "", "Destination", "/dav/b.txt").want(201)
	r.dav(key, "MOVE", "a.txt", "", "Destination", "/dav/b.txt", "Overwrite", "F").want(412)
	r.dav(key, "MOVE", "a.txt", "", "Destination", "/dav/b.txt").want(204)
	r.dav(key, "MOVE", "b.txt", "", "Destination", "/elsewhere/b.txt").want(502)
	r.dav(key, "MOVE", "b.txt", "").want(400)
	r.dav(key, "MOVE", "dir", "", "Destination", "/dav/dir/in").want(403)
	r.dav(key, "MKCOL", "dir/in", "").want(201)
	r.dav(key, "COPY", "dir/in", "", "Destination", "/dav/dir").want(403)
	r.dav(key, "PUT", "dir/../../x", "text").want(400)

	// Half a file is none.
	conn := r.send(req{method: "PUT", path: "/dav/half.txt", header: key}, "Transfer-Encoding: chunked")
	conn.Write([]byte("5\r\ntext \r\n"))
	if err := conn.(*net.TCPConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	if res, err := http.ReadResponse(bufio.NewReader(conn), nil); err != nil || res.StatusCode != 400 {
		t.Errorf("half a file is answered with %+v, %v", res, err)
	}
	r.dav(key, "GET", "half.txt", "").want(404)
}

func TestWebDAVTrashesAnOverwrittenFolder(t *testing.T) {
	for _, method := range []string{"COPY", "MOVE"} {
		r := newRig(t)
		key := r.appKey("ana", true)
		for _, folder := range []string{"old", "new"} {
			r.dav(key, "MKCOL", folder, "").want(201)
			r.dav(key, "PUT", folder+"/"+folder+".txt", "text in "+folder).want(201)
		}
		r.dav(key, method, "new", "", "Destination", "/dav/old").want(204)
		r.dav(key, "GET", "old/old.txt", "").want(404)
		if trash := r.do(req{method: "GET", path: "/trash", as: "ana"}).want(200).body; !strings.Contains(string(trash), `"old.txt"`) {
			t.Errorf("%s: got the trash %s, want old.txt in it", method, trash)
		}
	}
}

func TestWebDAVDropsSystemFiles(t *testing.T) {
	r := newRig(t)
	key := r.appKey("ana", true)
	r.dav(key, "GET", "._song.mp3", "").want(404)
	for _, name := range []string{"._song.mp3", ".DS_Store", "thumbs.db"} {
		r.dav(key, "PUT", name, "junk").want(201)
		if got := r.dav(key, "GET", name, "").want(200); string(got.body) != "junk" {
			t.Errorf("%s reads %q", name, got.body)
		}
	}
	if all := read[api.FolderList](r.do(req{method: "GET", path: "/folders/", as: "ana"}).want(200)); len(all.Files)+len(all.Items) != 0 {
		t.Errorf("the library has %+v", all)
	}
	r.dav(key, "DELETE", "._song.mp3", "").want(204)
	r.dav(key, "PROPFIND", "._song.mp3", "", "Depth", "0").want(404)
	r.clock.pass(time.Hour)
	r.dav(key, "GET", ".DS_Store", "").want(404)
	r.dav(key, "PROPFIND", ".metadata_never_index", "", "Depth", "0").want(207)
}

func TestWebDAVWriteAccess(t *testing.T) {
	r := newRig(t)
	writer, reader := r.appKey("ana", true), r.appKey("ana", false)
	r.dav(writer, "PUT", "a.txt", "text").want(201)
	r.dav(reader, "GET", "a.txt", "").want(200)
	r.dav(reader, "PUT", "b.txt", "text").want(403)
	r.dav(reader, "DELETE", "a.txt", "").want(403)
	r.dav([]string{"Authorization", "Bearer " + r.token("ana")}, "GET", "a.txt", "").want(401)
	if asked := r.dav(nil, "PROPFIND", "", "").want(401); !strings.HasPrefix(asked.header.Get("WWW-Authenticate"), "Basic ") {
		t.Errorf("nobody is asked for a password: %v", asked.header)
	}
	own := []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte("ana:"+password))}
	r.dav(own, "GET", "a.txt", "").want(401)

	// What others opened is there, to read.
	bob := r.appKey("bob", true)
	r.dav(bob, "GET", "@ana/a.txt", "").want(404)
	r.do(req{method: "POST", path: "/grants", as: "ana", body: api.Opening{User: "bob"}}).want(200)
	if top := string(r.dav(bob, "PROPFIND", "", "", "Depth", "1").want(207).body); !strings.Contains(top, "/dav/@ana/<") {
		t.Errorf("the top has %s", top)
	}
	r.dav(bob, "GET", "@ana/a.txt", "").want(200)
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
		r.dav(bob, method, "@ana/a.txt", body, "Destination", "/dav/mine.txt").want(403)
	}
	r.dav(bob, "COPY", "@ana/a.txt", "", "Destination", "/dav/mine.txt").want(201)
	r.dav(bob, "GET", "mine.txt", "").want(200)

	r.do(req{method: "DELETE", path: "/auth/tokens/reader", as: "ana"}).want(200)
	r.dav(reader, "GET", "a.txt", "").want(401)
}

func TestSingleItemsOfOthersLieInOneFolder(t *testing.T) {
	r := newRig(t)
	key := r.appKey("bob", false)
	r.put("ana", "song.mp3", "sound")
	r.put("ana", "other.mp3", "other sound")
	r.do(req{method: "POST", path: "/media/song.mp3/grants", as: "ana", body: api.Opening{User: "bob"}}).want(200)
	r.dav(key, "GET", "@ana/song.mp3", "").want(200)
	r.dav(key, "GET", "@ana/other.mp3", "").want(404)
	if page := string(r.dav(key, "GET", "@ana", "").want(200).body); !strings.Contains(page, `href="/dav/@ana/song.mp3"`) || strings.Contains(page, "other") {
		t.Errorf("the page is %s", page)
	}
}

func TestWindowsAsksAllFoldersAbove(t *testing.T) {
	r := newRig(t)
	for _, path := range []string{"/", "/dav/"} {
		if got := r.do(req{method: "OPTIONS", path: path}).want(200); got.header.Get("DAV") != "1, 2" || got.header.Get("MS-Author-Via") != "DAV" {
			t.Errorf("OPTIONS %s: %v", path, got.header)
		}
	}
	if top := r.do(req{method: "PROPFIND", path: "/", header: []string{"Depth", "1"}}).want(207); !strings.Contains(string(top.body), "<D:href>/dav/<") {
		t.Errorf("the top is %s", top.body)
	}
	key := r.appKey("ana", true)
	r.do(req{method: "PROPFIND", path: "/dav", header: append([]string{"Depth", "0"}, key...)}).want(207)
	r.dav(key, "PUT", "a.txt", "text").want(201)
	times := `<D:propertyupdate xmlns:D="DAV:" xmlns:Z="urn:schemas-microsoft-com:"><D:set><D:prop><Z:Win32LastModifiedTime>Tue, 14 Nov 2023 22:13:20 GMT</Z:Win32LastModifiedTime><Z:Win32FileAttributes>00000020</Z:Win32FileAttributes></D:prop></D:set></D:propertyupdate>`
	r.dav(key, "PROPPATCH", "a.txt", times).want(207)
	if got := r.dav(key, "HEAD", "a.txt", "").want(200); got.header.Get("Last-Modified") != "Tue, 14 Nov 2023 22:13:20 GMT" {
		t.Errorf("its time is %s", got.header.Get("Last-Modified"))
	}
	if quota := r.dav(key, "PROPFIND", "", `<propfind xmlns="DAV:"><prop><quota-used-bytes/><quota-available-bytes/></prop></propfind>`, "Depth", "0").want(207); !strings.Contains(string(quota.body), "<D:quota-used-bytes>4</D:quota-used-bytes>") {
		t.Errorf("the room is %s", quota.body)
	}
	if deep := r.dav(key, "PROPFIND", "", ""); deep.status != 403 || !strings.Contains(string(deep.body), "propfind-finite-depth") {
		t.Errorf("without a depth: %d %s", deep.status, deep.body)
	}
}

// withoutApp is the request without the password of ana's app, where it has one.
func (q req) withoutApp() req {
	if i := slices.Index(q.header, "Authorization"); i >= 0 {
		q.header = slices.Delete(slices.Clone(q.header), i, i+2)
	}
	return q
}

// aDavRequest is a request of ana's app to a folder of hers.
func (r *rig) aDavRequest(rt route, q *req) bool {
	if !ofDav(rt) {
		return false
	}
	r.upgraded()
	r.token("ana")
	q.path = "/dav/Songs"
	if rt.path == "/" {
		q.path = "/"
	}
	if rt.path == "/" || rt.method == "OPTIONS" {
		return true
	}
	r.putAt("ana", "Songs/song.mp3", "sound for programs")
	q.header = []string{"Depth", "1", "Destination", "/dav/Others"}
	switch rt.method {
	case "PUT", "MKCOL":
		q.path += "/new"
	case "PROPPATCH":
		q.body = `<propertyupdate xmlns="DAV:"><set><prop><x xmlns="y">z</x></prop></set></propertyupdate>`
	case "LOCK", "UNLOCK":
		q.path += "/song.mp3"
		q.body = `<lockinfo xmlns="DAV:"><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>`
	}
	if rt.method == "UNLOCK" {
		locked := r.dav(r.appKey("ana", true), "LOCK", "Songs/song.mp3", q.body.(string)).want(200)
		q.body, q.header = nil, append(q.header, "Lock-Token", locked.header.Get("Lock-Token"))
	}
	q.header = append(q.header, r.appKey("ana", true)...)
	return true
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
			r := newRig(t, func(cfg *Config) {
				arrive := cfg.Arrive
				cfg.Arrive = func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
					if first.CompareAndSwap(false, true) {
						close(reached)
						<-release
					}
					return arrive(ctx, one)
				}
			})
			key := r.appKey("ana", true)
			server, done := make(chan context.Context, 1), make(chan struct{})
			slow := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
				defer close(done)
				server <- req.Context()
				r.api.Handler().ServeHTTP(w, req)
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
			r.dav(key, "PUT", "a.txt", "text of today").want(201)
			close(release)
			<-done
			if got := r.dav(key, "GET", "a.txt", "").want(200); string(got.body) != row.want {
				t.Errorf("the file is %q, want %q", got.body, row.want)
			}
		})
	}
}
