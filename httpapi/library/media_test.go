package library_test

import (
	"encoding/base64"
	"fmt"
	"mime"
	"net/url"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/node/library"
)

// Names may be any text: they are found again, and no header or path suffers.
func TestNames(t *testing.T) {
	r := apitest.New(t)
	for i, row := range []struct{ sent, kept string }{
		{"música ñandú 日本.mp3", ""}, {`say "hi".mp3`, ""}, {"50%.mp3", ""}, {"100%25.mp3", ""}, {"a+b c.mp3", ""}, {"a;b=c.mp3", ""}, {"-i.mp3", ""},
		{"concat:x.mp3", ""}, {"frame%03d.mp3", ""}, {"<img src=x onerror=alert(1)>.mp3", ""}, {"a#b?c.mp3", ""}, {"..", "-"}, {".", "-"}, {"...", ""},
		{"../../x.mp3", "x.mp3"}, {`C:\Users\ana\y.mp3`, "y.mp3"}, {`AC\DC.mp3`, ""}, {"/etc/passwd.mp3", "passwd.mp3"}, {" spaces .mp3 ", "spaces .mp3"},
		{"new\nline.mp3", "new line.mp3"}, {"tab\there.mp3", "tabhere.mp3"}, {"\u202Egnp.mp3", ""},
		{strings.Repeat("ñ", 300) + ".mp3", strings.Repeat("ñ", 125) + ".mp3"},
	} {
		t.Run(fmt.Sprintf("%.30q", row.sent), func(t *testing.T) {
			r.T = t
			body, kind := apitest.Form(t, row.sent, fmt.Sprint("sound ", i))
			p := r.Do(apitest.Request{Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", kind}, Body: body})
			if row.kept == "-" {
				p.Refused(400, "file")
				return
			}
			want := row.kept
			if want == "" {
				want = row.sent
			}
			got := apitest.Read[api.Uploaded](p.Want(200)).Name
			if got != want {
				t.Fatalf("kept as %q, want %q", got, want)
			}
			path := "/media/" + url.PathEscape(got)
			file := r.Do(apitest.Request{Method: "GET", Path: path, As: "ana"}).Want(200)
			_, params, err := mime.ParseMediaType(file.Header.Get("Content-Disposition"))
			if err != nil || params["filename"] != library.FileName(got, "audio/mpeg") || string(file.Body) != fmt.Sprint("sound ", i) {
				t.Errorf("%v: %q in %q", err, params["filename"], file.Header.Get("Content-Disposition"))
			}
			shared := apitest.Read[api.Shared](r.Do(apitest.Request{Method: "POST", Path: "/share/" + url.PathEscape(got), As: "ana"}).Want(200))
			r.Do(apitest.Request{Method: "GET", Path: shared.URL[strings.Index(shared.URL, "/s/"):]}).Want(200)
			r.Do(apitest.Request{Method: "DELETE", Path: path, As: "ana"}).Want(200)
		})
	}
}

func TestPathsLeadNowhere(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "song.mp3", "sound")
	r.Do(apitest.Request{Method: "GET", Path: "/media/song%2emp3", As: "ana"}).Want(200)
	for _, path := range []string{
		"/media/..%2f..%2fetc%2fpasswd", "/media/%2e%2e", "/media/%2e%2e%2f%2e%2e", "/media/%5c..%5cx", "/media/%00", "/media/%252e%252e", "/media//etc/passwd",
		"/s/..%2fx", "/jobs/..%2f..", "/files/..%2f..%2fx", "/shares/..", "//media/song.mp3", "/MEDIA", "/Media/song.mp3", "/media/song.mp3/",
	} {
		p := r.Do(apitest.Request{Method: "GET", Path: path, As: "ana"})
		if p.Status != 404 && p.Status != 301 && p.Status != 405 || p.Status == 301 && p.Header.Get("Location") != "/media/song.mp3" {
			t.Errorf("%s: %d %s", path, p.Status, p.Header.Get("Location"))
		}
	}
	if p, want := r.Do(apitest.Request{Method: "GET", Path: "/media/", As: "ana"}).Want(301), "/media"; p.Header.Get("Location") != want {
		t.Errorf("Location %q, want %q", p.Header.Get("Location"), want)
	}
}

func TestUploadingANameAgain(t *testing.T) {
	r := apitest.New(t)
	first := r.Put("ana", "song.mp3", "one")
	if again := r.Put("ana", "song.mp3", "one"); again.ID != first.ID {
		t.Error("the same bytes became another item")
	}
	if other, want := r.Put("ana", "song.mp3", "two"), "song (2).mp3"; other.Name != want {
		t.Errorf("other bytes became %q, want %q", other.Name, want)
	}
	body, kind := apitest.Form(t, "song.mp3", "three")
	replaced := apitest.Read[api.Uploaded](r.Do(apitest.Request{
		Method: "POST", Path: "/upload?replace=true", As: "ana", Header: []string{"Content-Type", kind}, Body: body,
	}).Want(200))
	if replaced.ID != first.ID || replaced.Name != "song.mp3" {
		t.Errorf("replaced %+v, want ID %q and Name \"song.mp3\"", replaced, first.ID)
	}
	if got, want := string(r.Do(apitest.Request{Method: "GET", Path: "/media/" + first.ID, As: "ana"}).Want(200).Body), "three"; got != want {
		t.Errorf("the item has %q, want %q", got, want)
	}
}

func TestLibraryInParts(t *testing.T) {
	r := apitest.New(t)
	for i, name := range []string{"b.mp3", "a.mp4", "c.mp3", "d.mp3", "e.mp4"} {
		r.Put("ana", name, strings.Repeat("x", 10-i))
		r.Clock.Advance(time.Second)
	}
	all := func(query string) string {
		var names []string
		cursor := ""
		for range 10 {
			list := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?limit=2" + query + "&cursor=" + cursor, As: "ana"}).Want(200))
			if len(list.Items) != len(list.Objects) || len(list.Items) > 2 {
				t.Errorf("a part of %d and %d", len(list.Items), len(list.Objects))
			}
			names = append(names, list.Objects...)
			if cursor = list.Next; cursor == "" {
				break
			}
		}
		return strings.ReplaceAll(strings.ReplaceAll(strings.Join(names, " "), ".mp3", ""), ".mp4", "")
	}
	for query, want := range map[string]string{
		"": "a b c d e", "&sort=name": "a b c d e", "&sort=-name": "e d c b a", "&sort=created": "b a c d e", "&sort=-created": "e d c a b",
		"&sort=size": "e d c a b", "&sort=-size": "b a c d e", "&sort=duration": "a b c d e", "&sort=-duration": "e d c b a",
		"&kind=audio": "b c d", "&kind=video": "a e", "&kind=none": "", "&q=MP4": "a e", "&q=a+mp4": "a", "&q=nothing": "",
	} {
		if got := all(query); got != want {
			t.Errorf("%s: %s, want %s", query, got, want)
		}
	}
	whole := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana"}).Want(200))
	if len(whole.Items) != 5 || whole.Next != "" || whole.Items[0].SHA256 == "" || whole.Items[0].Streams == nil || whole.Items[0].Tags == nil {
		t.Errorf("the whole: %+v, want 5 Items and Next empty and Items[0].SHA256 not empty", whole)
	}
	// An item that goes between two parts does not stop the next one.
	part := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?limit=2", As: "ana"}).Want(200))
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/" + part.Items[1].ID, As: "ana"}).Want(200)
	rest := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?limit=2&cursor=" + part.Next, As: "ana"}).Want(200))
	if len(rest.Objects) != 2 || rest.Objects[0] != "c.mp3" {
		t.Errorf("the rest is %v", rest.Objects)
	}
	for query, field := range map[string]string{
		"sort=xyz": "sort", "limit=x": "limit", "cursor=!": "cursor",
		"cursor=" + base64.RawURLEncoding.EncodeToString([]byte("[")): "cursor",
	} {
		r.Do(apitest.Request{Method: "GET", Path: "/media?" + query, As: "ana"}).Refused(400, field)
	}
}

// An accent may be a character of its own, as a Mac writes it, and a search asks
// for none.
func TestAccents(t *testing.T) {
	r := apitest.New(t)
	r.Log.Must(t, state.RegisterNode{ID: "n1", Name: "worker_a", Level: state.Level, At: r.Clock.Now()},
		state.RegisterNode{ID: "n2", Name: "worker_b", Level: state.Level, At: r.Clock.Now()}, state.RaiseLevel{To: state.Level})
	item := r.Put("ana", "U\u0301ltima Cancio\u0301n.mp3", "sound")
	if same := r.Put("ana", "\u00daltima Canci\u00f3n.mp3", "sound"); same.ID != item.ID || same.Name != item.Name {
		t.Errorf("spelled otherwise it is another item: %+v, want ID %q and Name %q", same, item.ID, item.Name)
	}
	path := "/media/" + url.PathEscape("\u00daltima Canci\u00f3n.mp3")
	if found := apitest.Read[api.Media](r.Do(apitest.Request{Method: "GET", Path: path + "/info", As: "ana"}).Want(200)); found.ID != item.ID {
		t.Errorf("%s is %+v, want ID %q", path, found, item.ID)
	}
	for query, want := range map[string]int{"ultima": 1, "cancion+ULTIMA": 1, "U%CC%81LTIMA": 1, "%C3%BAltima+canci%C3%B3n": 1, "ultimo": 0} {
		if list := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?q=" + query, As: "ana"}).Want(200)); len(list.Items) != want {
			t.Errorf("?q=%s finds %v", query, list.Objects)
		}
	}
}
