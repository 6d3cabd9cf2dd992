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
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func itemAt(id, name, path string) api.Media {
	return api.Media{ID: id, Name: name, Personal: api.Personal{Path: path}}
}

func TestRefsMeanOneFile(t *testing.T) {
	track := itemAt("TRACK", "02 Song.flac", "Album/image.flac")
	track.Within = &api.Within{ID: "IMAGE"}
	printed := map[string]api.Media{
		"only.wav":         itemAt("ONLYONE", "only.wav", "Music/only.wav"),
		"Private/01.wav":   itemAt("A", "01.wav", "Private/01.wav"),
		"/01.wav":          itemAt("B", "01 (2).wav", "01.wav"),
		"Copy/01 (2).wav":  itemAt("C", "01 (2) (2).wav", "Copy/01 (2).wav"),
		"Mac/e\u0301.wav":  itemAt("D", "e\u0301.wav", "Mac/e\u0301.wav"),
		"Linux/é.wav":      itemAt("E", "é (2).wav", "Linux/é.wav"),
		"/ONLYONE":         itemAt("F", "ONLYONE", "ONLYONE"),
		"/ONLYON":          itemAt("G", "ONLYON", "ONLYON"),
		"/-y.wav":          itemAt("H", "-y.wav", "-y.wav"),
		"a b.wav":          itemAt("I", "a b.wav", "a b.wav"),
		"NBSP":             itemAt("NBSP", "a\u00a0b.wav", "a\u00a0b.wav"),
		"unplaced.wav":     itemAt("J", "unplaced.wav", ""),
		"02 Song.flac":     track,
		"Other/image.flac": itemAt("K", "image.flac", "Other/image.flac"),
		"SHARED":           {ID: "SHARED", Name: "only.wav", Personal: api.Personal{Owner: "bob"}},
	}
	set := fileSet{}
	for _, m := range printed {
		set.addItems([]api.Media{m})
	}
	for want, m := range printed {
		got := set.ref(m.ID)
		if found := set.find(sanitize(got)); got != want || len(found) != 1 || found[0].id != m.ID {
			t.Errorf("%s: got %q, which means %v; want %q", m.ID, got, found, want)
		}
	}
	for ref, want := range map[string]int{"01.wav": 2, "01 (2).wav": 2, "é.wav": 2, "\xe9.wav": 2, "ONLYON": 2, "image.flac": 2, "ONLYONE": 1,
		"Album/image.flac": 1, "ONLY": 0, "/only.wav": 0, "": 0} {
		if found := set.find(ref); len(found) != want {
			t.Errorf("%q means %v, want %d files", ref, found, want)
		}
	}
}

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
			s.fails(exitNotFound, "no file", strings.Fields(fmt.Sprintf(command, "/01.wav"))...)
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
