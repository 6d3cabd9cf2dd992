package cli

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi"
)

func TestPlay(t *testing.T) {
	mux := http.NewServeMux()
	answer := func(pattern string, what any) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, _ *http.Request) { json.NewEncoder(w).Encode(what) })
	}
	film, song := httpapi.Media{ID: "F", Name: "a film.mkv", Duration: 61.4}, httpapi.Media{ID: "S", Name: "song.mp3", Duration: 3}
	answer("GET /media/{ref}/info", film)
	answer("POST /media/F/url", httpapi.SignedURL{URL: "/media/F?e=1&s=x"})
	answer("POST /media/S/url", httpapi.SignedURL{URL: "/media/S?e=2&s=y"})
	answer("GET /playlists", map[string]any{"playlists": []httpapi.Playlist{{ID: "P", Name: "Summer"}}})
	answer("GET /playlists/P", httpapi.Playlist{ID: "P", Name: "Summer", Entries: []httpapi.Entry{{Item: song}, {Item: film}}})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	s := loggedIn(t, server.URL)

	if out := s.ok("play", "a film.mkv", "--print"); out != server.URL+"/media/F?e=1&s=x\n" {
		t.Errorf("one file: %q", out)
	}
	if out := s.ok("play", "a film.mkv", "--print", "--stream"); out != server.URL+"/media/F/hls/master.m3u8?e=1&s=x\n" {
		t.Errorf("as a stream: %q", out)
	}
	list := "#EXTM3U\n#EXTINF:3,song.mp3\n" + server.URL + "/media/S?e=2&s=y\n#EXTINF:61,a film.mkv\n" + server.URL + "/media/F?e=1&s=x\n"
	if out := s.ok("play", "--playlist", "Summer", "-p"); out != list {
		t.Errorf("a playlist: %q, want %q", out, list)
	}
	player := filepath.Join(t.TempDir(), "player")
	if err := os.WriteFile(player, []byte("#!/bin/sh\necho plays \"$@\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	if out := s.ok("play", "a film.mkv", "--with", player); !strings.HasPrefix(out, "plays "+server.URL+"/media/F?") {
		t.Errorf("with a player: %q", out)
	}
}
