package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func TestRefsInEveryCommand(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		s, dir := signUpAt(t, nodetest.New(t, 1).Node(0).URL()), t.TempDir()
		prints := func(want string, args ...string) {
			t.Helper()
			if got := s.ok(args...); !strings.Contains(got, want) {
				t.Errorf("malla %q: got %.200q, want %.200q", args, got, want)
			}
		}
		private, public := tone(0.1, 220), tone(0.2, 440)
		lays(t, filepath.Join(dir, "Private", "01.wav"), private)
		lays(t, filepath.Join(dir, "Public", "01.wav"), public)
		lays(t, filepath.Join(dir, "Public", "Private", "notes.txt"), []byte("notes"))
		s.ok("put", filepath.Join(dir, "Private"))
		prints("Public/01.wav\nPublic/Private/notes.txt\n", "put", filepath.Join(dir, "Public"))
		prints("as Private/01.wav\n", "put", filepath.Join(dir, "Private"))
		s.fails(ExitUsage, "ambiguous", "put", "--replace", nodetest.File(t, "01.wav", tone(0.1, 330)))
		prints("Public/Private/notes.txt\n", "ls", "-1", "Public/Private/notes.txt")
		s.ok("get", "--force", "--dir", dir, "Public/01.wav", "Private/01.wav", "Public/Private/notes.txt")
		for name, want := range map[string][]byte{"01.wav": public, "01 (2).wav": private, "notes.txt": []byte("notes")} {
			if got, err := os.ReadFile(filepath.Join(dir, name)); !bytes.Equal(got, want) {
				t.Errorf("%s: got %d bytes, %v; want %d", name, len(got), err, len(want))
			}
		}
		prints("Public/Private/\nPublic/01.wav\n", "ls", "-1", "Public/")
		prints("Public/01.wav\nPrivate/01.wav\n", "ls", "-1")
		prints("Private/01.wav\n", "ls", "-1", "01.wav")
		prints("Public/01.wav\n", "ls", "-1", "Public/01.wav")
		for _, command := range []string{"share %s", "links add %s", "convert %s mp3", "get %s -o -", "play --print %s", "playlist add Mix %s", "mv %s Other/",
			"rm --yes %s"} {
			s.fails(ExitUsage, "Private/01.wav\nmalla:   Public/01.wav", strings.Fields(fmt.Sprintf(command, "01.wav"))...)
			s.fails(exit.NotFound, "no file", strings.Fields(fmt.Sprintf(command, "/01.wav"))...)
		}
		for _, command := range []string{"share", "play --print"} {
			link := s.ok(append(strings.Fields(command), "Public/01.wav")...)
			if got, err := browse(t, link); err != nil || !bytes.Equal(got, public) {
				t.Errorf("%s: got %d bytes, %v; want %d", command, len(got), err, len(public))
			}
		}
		prints("01 (2).wav", "links", "add", "--json", "Public/01.wav")
		prints("notes", "get", "-o", "-", "Public/Private/notes.txt")
		prints("Public/01.wav", "playlist", "add", "Mix", "Public/01.wav")
		prints("Private/01.wav", "playlist", "add", "Mix", "Private/01.wav")
		prints("01 (2)_converted.flac", "convert", "--wait", "Public/01.wav", "flac")
		prints("Public/01.wav", "jobs")

		s.ok("mv", "Public/01.wav", "/")
		prints("\n/01.wav\n", "ls", "-1", "/")
		prints(string(public), "get", "-o", "-", "/01.wav")
		s.fails(ExitUsage, "ambiguous", "rm", "--yes", "/01.wav", "01.wav")
		prints("deleted Private/01.wav", "rm", "--yes", "Private/01.wav")
		prints("Private/01.wav", "trash")
		s.fails(ExitUsage, "Private/01.wav", "trash", "rm", "--yes", "01.wav")
		s.ok("trash", "restore", "/01.wav")
		prints(string(public), "get", "-o", "-", "01.wav")
	})
}

// An older node ignores ?ref=, and knows no paths in routes.
func TestRefsOnAnOlderNode(t *testing.T) {
	items := []api.Media{itemAt("PRIVATE", "01.wav", "Private/01.wav"), itemAt("PUBLIC", "01 (2).wav", "Public/01.wav")}
	var lists atomic.Int32
	mux := http.NewServeMux()
	mux.HandleFunc("GET /media", func(w http.ResponseWriter, r *http.Request) {
		lists.Add(1)
		page, _ := strconv.Atoi(r.FormValue("cursor"))
		json.NewEncoder(w).Encode(api.MediaList{Items: items[page : page+1], Next: []string{"1", ""}[page]})
	})
	mux.HandleFunc("POST /share/PUBLIC", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") })
	server := httptest.NewServer(mux)
	defer server.Close()
	s := loggedIn(t, server.URL)
	s.ok("share", "Public/01.wav")
	lists.Store(0)
	s.fails(ExitUsage, "Public/01.wav", strings.Fields("links add "+strings.Repeat(strings.Repeat("x", 200)+" ", 100)+"01.wav")...)
	if n := lists.Load(); n > 3 {
		t.Errorf("got %d requests, want the library only once", n)
	}
}

func itemAt(id, name, path string) api.Media {
	return api.Media{ID: id, Name: name, Personal: api.Personal{Path: path}}
}
