package playback_test

import (
	"archive/zip"
	"bytes"
	"mime"
	"net/url"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// TestFileNamesAreTheSameInAllProtocols: what is downloaded, packed and listed.
func TestFileNamesAreTheSameInAllProtocols(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	id := r.AddSong("ana", "fees\u202e3pm.exe", map[string]string{"title": "Fees\u202e!", "artist": "Ana"})
	const want = "fees3pm.exe.mp3"
	saved := r.Do(apitest.Request{Method: "GET", Path: "/media/" + id + "?download=1", As: "ana"}).Want(200)
	if _, params, err := mime.ParseMediaType(saved.Header.Get("Content-Disposition")); err != nil || params["filename"] != want {
		t.Errorf("it is saved as %q, %v, want params[\"filename\"] %q", params["filename"], err, want)
	}
	body := r.Do(apitest.Request{Method: "GET", Path: "/archive?media=" + id, As: "ana"}).Want(200).Body
	if packed, err := zip.NewReader(bytes.NewReader(body), int64(len(body))); err != nil || packed.File[0].Name != want {
		t.Errorf("it is packed as %q, %v, want packed.File[0].Name %q", packed.File[0].Name, err, want)
	}
	list := apitest.Read[api.Playlist](r.Do(apitest.Request{
		Method: "POST", Path: "/playlists", As: "ana", Body: api.NewPlaylist{Name: "a/b", Media: []string{id}},
	}).Want(200))
	file := r.Do(apitest.Request{Method: "GET", Path: "/playlists/" + list.ID + "/m3u", As: "ana"}).Want(200)
	if text := string(file.Body); !strings.Contains(text, "\n./"+want+"\n") || !strings.Contains(text, "Ana - \u2068Fees\u202e!\u2069\n") {
		t.Errorf("it is listed in %q", text)
	}
	again := apitest.Read[api.Playlist](r.Do(apitest.Request{
		Method: "POST", Path: "/playlists?name=again", As: "ana", Header: []string{"Content-Type", "audio/x-mpegurl"},
		Body: file.Body,
	}).Want(200))
	if len(again.Entries) != 1 || len(again.Missing) > 0 {
		t.Errorf("our own file does not find it: %+v, want 1 Entries and no Missing", again)
	}
	if now := apitest.Read[api.Media](r.Do(apitest.Request{Method: "GET", Path: "/media/" + id + "/info", As: "ana"}).
		Want(200)); now.Name != "fees\u202e3pm.exe" {
		t.Errorf("its owner sees %q, want \"fees\\u202e3pm.exe\"", now.Name)
	}
}

// TestArchiveNamesWorkOnEverySystem: Windows takes none of these names, and some of them are one there.
func TestArchiveNamesWorkOnEverySystem(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	const top = `AC:DC "Live" <3`
	for _, path := range []string{`What?.mp3`, `What*.mp3`, `aux.mp3`, `..\..\up/note.mp3`, `Disc. /1.mp3`, `Disc/1.mp3`, `Vol. 2/song.mp3`} {
		r.PutAt("ana", top+"/"+path, "sound of "+path)
	}
	r.PutAt("ana", top+"/con.txt", "words", "beside", "true")
	r.PutAt("ana", top+"/.nomedia", "nothing", "beside", "true")
	body := r.Do(apitest.Request{Method: "GET", Path: "/archive?folder=" + url.QueryEscape(top), As: "ana"}).Want(200).Body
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
