package library_test

import (
	"archive/zip"
	"bytes"
	"reflect"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestPlaylistImportAndExport(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	for name, tags := range map[string]map[string]string{"one.mp3": nil, "two.flac": nil, "x.mp3": {"title": "Three", "artist": "Ana"}} {
		r.AddSong("ana", name, tags)
	}
	add := func(file string) apitest.Request {
		return apitest.Request{Method: "POST", Path: "/playlists?name=mine", As: "ana", Header: []string{"Content-Type", "audio/x-mpegurl"}, Body: []byte(file)}
	}
	made := apitest.Read[api.Playlist](r.Do(add("http://host/a/one.mp3?x=1\nD:\\two.mp3\n#EXTINF:3,ana - three\n3.mp3\nfour.mp3\none.mp3")).Want(200))
	var names []string
	for _, e := range made.Entries {
		names = append(names, e.Item.Name)
	}
	if want := []string{"one.mp3", "two.flac", "x.mp3", "one.mp3"}; made.Name != "mine" ||
		!reflect.DeepEqual(names, want) || !reflect.DeepEqual(made.Missing, []string{"four.mp3"}) {
		t.Errorf("%s has %q, and lacks %q", made.Name, names, made.Missing)
	}
	file := string(r.Do(apitest.Request{Method: "GET", Path: "/playlists/" + made.ID + "/m3u", As: "ana"}).Want(200).Body)
	if want := "#EXTM3U\n#PLAYLIST:mine\n#EXTINF:3,one\n./one.mp3\n#EXTINF:3,two\n./two.flac\n#EXTINF:3,Ana - Three\n./x.mp3\n#EXTINF:3,one\n./one.mp3\n"; file != want {
		t.Errorf("the file is %q, want %q", file, want)
	}
	r.Do(add("four.mp3")).Want(404)

	hers, his := r.AddSong("ana", "#1 Song.mp3", nil), r.AddSong("bob", "#1 song.mp3", nil)
	r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "bob", Body: api.Opening{User: "ana"}}).Want(200)
	both := apitest.Read[api.Playlist](r.Do(apitest.Request{
		Method: "POST", Path: "/playlists", As: "ana", Body: api.NewPlaylist{Name: "both", Media: []string{hers, his, hers}},
	}).Want(200))
	file = string(r.Do(apitest.Request{Method: "GET", Path: "/playlists/" + both.ID + "/m3u", As: "ana"}).Want(200).Body)
	var in []string
	for line := range strings.Lines(file) {
		if line[0] != '#' {
			in = append(in, strings.TrimPrefix(strings.TrimSpace(line), "./"))
		}
	}
	body := r.Do(apitest.Request{Method: "GET", Path: "/archive?playlist=" + both.ID, As: "ana"}).Want(200).Body
	packed, err := zip.NewReader(bytes.NewReader(body), int64(len(body)))
	if err != nil || len(packed.File) != 2 || !reflect.DeepEqual(in, []string{packed.File[0].Name, packed.File[1].Name, packed.File[0].Name}) {
		t.Errorf("the playlist names %q, and the archive has %+v, %v", in, packed, err)
	}
	r.Do(add("#EXTM3U")).Want(400)

	winamp := apitest.Request{
		Method: "POST", Path: "/playlists", As: "ana", Header: []string{"Content-Type", "audio/x-scpls"},
		Body: []byte("[playlist]\nFile1=D:\\two.mp3\nTitle2=Ana - Three\n"),
	}
	if made := apitest.Read[api.Playlist](r.Do(winamp).Want(200)); len(made.Entries) != 2 || made.Entries[1].Item.Name != "x.mp3" {
		t.Errorf("a playlist of Winamp has %+v", made.Entries)
	}
}
