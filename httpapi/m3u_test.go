package httpapi

import (
	"archive/zip"
	"bytes"
	"reflect"
	"strings"
	"testing"

	"malla/httpapi/api"
)

func TestPlaylistImportAndExport(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	for name, tags := range map[string]map[string]string{"one.mp3": nil, "two.flac": nil, "x.mp3": {"title": "Three", "artist": "Ana"}} {
		r.song("ana", name, tags)
	}
	add := func(file string) req {
		return req{method: "POST", path: "/playlists?name=mine", as: "ana", header: []string{"Content-Type", "audio/x-mpegurl"}, body: []byte(file)}
	}
	made := read[api.Playlist](r.do(add("http://host/a/one.mp3?x=1\nD:\\two.mp3\n#EXTINF:3,ana - three\n3.mp3\nfour.mp3\none.mp3")).want(200))
	var names []string
	for _, e := range made.Entries {
		names = append(names, e.Item.Name)
	}
	if want := []string{"one.mp3", "two.flac", "x.mp3", "one.mp3"}; made.Name != "mine" || !reflect.DeepEqual(names, want) || !reflect.DeepEqual(made.Missing, []string{"four.mp3"}) {
		t.Errorf("%s has %q, and lacks %q", made.Name, names, made.Missing)
	}
	file := string(r.do(req{method: "GET", path: "/playlists/" + made.ID + "/m3u", as: "ana"}).want(200).body)
	if want := "#EXTM3U\n#PLAYLIST:mine\n#EXTINF:3,one\n./one.mp3\n#EXTINF:3,two\n./two.flac\n#EXTINF:3,Ana - Three\n./x.mp3\n#EXTINF:3,one\n./one.mp3\n"; file != want {
		t.Errorf("the file is %q", file)
	}
	r.do(add("four.mp3")).want(404)

	hers, his := r.song("ana", "#1 Song.mp3", nil), r.song("bob", "#1 song.mp3", nil)
	r.do(req{method: "POST", path: "/grants", as: "bob", body: api.Opening{User: "ana"}}).want(200)
	both := read[api.Playlist](r.do(req{method: "POST", path: "/playlists", as: "ana", body: api.NewPlaylist{Name: "both", Media: []string{hers, his, hers}}}).want(200))
	file = string(r.do(req{method: "GET", path: "/playlists/" + both.ID + "/m3u", as: "ana"}).want(200).body)
	var in []string
	for line := range strings.Lines(file) {
		if line[0] != '#' {
			in = append(in, strings.TrimPrefix(strings.TrimSpace(line), "./"))
		}
	}
	body := r.do(req{method: "GET", path: "/archive?playlist=" + both.ID, as: "ana"}).want(200).body
	packed, err := zip.NewReader(bytes.NewReader(body), int64(len(body)))
	if err != nil || len(packed.File) != 2 || !reflect.DeepEqual(in, []string{packed.File[0].Name, packed.File[1].Name, packed.File[0].Name}) {
		t.Errorf("the playlist names %q, and the archive has %+v, %v", in, packed, err)
	}
	r.do(add("#EXTM3U")).want(400)

	winamp := req{method: "POST", path: "/playlists", as: "ana", header: []string{"Content-Type", "audio/x-scpls"}, body: []byte("[playlist]\nFile1=D:\\two.mp3\nTitle2=Ana - Three\n")}
	if made := read[api.Playlist](r.do(winamp).want(200)); len(made.Entries) != 2 || made.Entries[1].Item.Name != "x.mp3" {
		t.Errorf("a playlist of Winamp has %+v", made.Entries)
	}
}
