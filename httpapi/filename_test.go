package httpapi

import (
	"archive/zip"
	"bytes"
	"mime"
	"net/url"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
)

// TestAllWaysOutHaveTheSameNames: what is downloaded, packed and listed.
func TestAllWaysOutHaveTheSameNames(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	id := r.song("ana", "fees\u202e3pm.exe", map[string]string{"title": "Fees\u202e!", "artist": "Ana"})
	const want = "fees3pm.exe.mp3"
	saved := r.do(req{method: "GET", path: "/media/" + id + "?download=1", as: "ana"}).want(200)
	if _, params, err := mime.ParseMediaType(saved.header.Get("Content-Disposition")); err != nil || params["filename"] != want {
		t.Errorf("it is saved as %q, %v", params["filename"], err)
	}
	body := r.do(req{method: "GET", path: "/archive?media=" + id, as: "ana"}).want(200).body
	if packed, err := zip.NewReader(bytes.NewReader(body), int64(len(body))); err != nil || packed.File[0].Name != want {
		t.Errorf("it is packed as %q, %v", packed.File[0].Name, err)
	}
	list := read[api.Playlist](r.do(req{method: "POST", path: "/playlists", as: "ana", body: api.NewPlaylist{Name: "a/b", Media: []string{id}}}).want(200))
	file := r.do(req{method: "GET", path: "/playlists/" + list.ID + "/m3u", as: "ana"}).want(200)
	if text := string(file.body); !strings.Contains(text, "\n./"+want+"\n") || !strings.Contains(text, "Ana - \u2068Fees\u202e!\u2069\n") {
		t.Errorf("it is listed in %q", text)
	}
	again := read[api.Playlist](r.do(req{method: "POST", path: "/playlists?name=again", as: "ana", header: []string{"Content-Type", "audio/x-mpegurl"}, body: file.body}).want(200))
	if len(again.Entries) != 1 || len(again.Missing) > 0 {
		t.Errorf("our own file does not find it: %+v", again)
	}
	if now := read[api.Media](r.do(req{method: "GET", path: "/media/" + id + "/info", as: "ana"}).want(200)); now.Name != "fees\u202e3pm.exe" {
		t.Errorf("its owner sees %q", now.Name)
	}
}

// TestArchiveNamesWorkOnEverySystem: Windows takes none of these names, and some of them are one there.
func TestArchiveNamesWorkOnEverySystem(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	const top = `AC:DC "Live" <3`
	for _, path := range []string{`What?.mp3`, `What*.mp3`, `aux.mp3`, `..\..\up/note.mp3`, `Disc. /1.mp3`, `Disc/1.mp3`, `Vol. 2/song.mp3`} {
		r.putAt("ana", top+"/"+path, "sound of "+path)
	}
	r.putAt("ana", top+"/con.txt", "words", "beside", "true")
	r.putAt("ana", top+"/.nomedia", "nothing", "beside", "true")
	body := r.do(req{method: "GET", path: "/archive?folder=" + url.QueryEscape(top), as: "ana"}).want(200).body
	packed, err := zip.NewReader(bytes.NewReader(body), int64(len(body)))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, f := range packed.File {
		name, in := strings.CutPrefix(f.Name, "AC_DC _Live_ _3/")
		if !in {
			t.Errorf("%q is in another folder", f.Name)
		}
		got = append(got, name)
	}
	slices.Sort(got)
	want := []string{".nomedia", ".._.._up/note.mp3", "Disc (2)/1.mp3", "Disc/1.mp3", "Vol. 2/song.mp3", "What_ (2).mp3", "What_.mp3", "_aux.mp3", "_con.txt"}
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}
