package cli

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// navidrome answers as that program does.
func navidrome(w http.ResponseWriter, r *http.Request) {
	if r.URL.Query().Get("u") != "alice" || len(r.URL.Query().Get("t")) != 32 {
		io.WriteString(w, `{"subsonic-response":{"status":"failed","error":{"code":40,"message":"Wrong username or password"}}}`)
		return
	}
	songs := `{"id":"1","path":"Niños/One/01 - a.wav","size":1,"title":"A","artist":"Niños","album":"One","track":1,"duration":1,"starred":"2020-01-02T03:04:05.678Z","userRating":4,"playCount":57,"played":"2024-05-06T07:08:09Z"},
		{"id":"2","path":"/music/b.wav","size":8044,"title":"B","duration":1,"starred":"","playCount":3},
		{"id":"3","path":"gone.mp3","title":"Gone","artist":"Nobody","playCount":9}, {"id":"4","path":"never.mp3","title":"Never played"}`
	answer, known := map[string]string{
		"ping":         `"type":"navidrome"`,
		"search3":      `"searchResult3":{"song":[` + songs + `]}`,
		"getStarred2":  `"starred2":{"artist":[{"name":"Nobody","starred":"2020-01-02T03:04:05Z"}]}`,
		"getBookmarks": `"bookmarks":{}`,
		"getPlaylists": `"playlists":{"playlist":[{"id":7,"name":"Road"}]}`,
		"getPlaylist":  `"playlist":{"id":7,"entry":[{"id":"2"},{"id":"3"},{"id":"1"}]}`,
	}[strings.TrimSuffix(strings.TrimPrefix(r.URL.Path, "/rest/"), ".view")]
	if !known {
		http.NotFound(w, r)
		return
	}
	io.WriteString(w, `{"subsonic-response":{"status":"ok","version":"1.16.1",`+answer+`}}`)
}

// TestComingFromAnotherProgram: what people did there is there, and a second time changes
// nothing.
func TestComingFromAnotherProgram(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		node := nodetest.New(t, 1).Node(0)
		other := simnet.NewServer(t, http.HandlerFunc(navidrome))
		t.Cleanup(other.Close)
		s := signUpAt(t, node.URL())
		s.ok("put", nodetest.File(t, "b.wav", tone(0.5, 220)))
		if _, said, code := s.run("wrong\n", "import", other.URL, "-u", "bob", "--password-stdin"); code == 0 ||
			!strings.Contains(said, "rejected this user name and password") {
			t.Errorf("with a wrong name: %d, %s", code, said)
		}
		none := simnet.NewServer(t, http.NotFoundHandler())
		t.Cleanup(none.Close)
		if _, said, code := s.run("secret\n", "import", none.URL+"/x", "-u", "alice", "--password-stdin"); code == 0 ||
			!strings.Contains(said, "no supported media server") {
			t.Errorf("from something else: %d, %s, want code other than 0 and \"no supported media server\" in said", code, said)
		}
		bring := func() (done importResult) {
			t.Helper()
			out, said, code := s.run("secret\n", "import", other.URL, "-u", "alice", "--password-stdin", "--json")
			if err := json.Unmarshal([]byte(out), &done); err != nil || code != 0 {
				t.Fatalf("import: %d, %s, %s, want code 0", code, out, said)
			}
			return done
		}
		nodetest.Eventually(t, "the mesh has agreed on its version", func() error {
			if _, said, code := s.run("", "playlist", "add", "Other", "b.wav"); code != 0 {
				return errors.New(said)
			}
			return nil
		})
		music := filepath.Join(t.TempDir(), "Music")
		if err := errors.Join(os.MkdirAll(filepath.Join(music, "Niños", "One"), 0o700),
			os.WriteFile(filepath.Join(music, "Niños", "One", "01 - a.wav"), tone(1, 440), 0o600)); err != nil {
			t.Fatal(err)
		}
		s.ok("put", "--yes", music)
		if done := bring(); done.Program != "navidrome" || done.Files != 4 || done.Changed != 2 || done.Playlists != 1 ||
			strings.Join(done.Missing, ", ") != "gone.mp3, Nobody" {
			t.Errorf("the first time: %+v", done)
		}
		if done := bring(); done.Changed != 0 || done.Playlists != 0 {
			t.Errorf("the second time: %+v, want Changed 0 and Playlists 0", done)
		}
		list := s.ok("ls", "--json")
		for _, fact := range []string{`"plays":57`, `"rating":80`, `"favourite_at":"2020-01-02T03:04:05`, `"played_at":"2024-05-06T07:08:09Z"`, `"plays":3`} {
			if !strings.Contains(list, fact) {
				t.Errorf("the library lacks %s: %s", fact, list)
			}
		}
		if road := s.ok("playlist", "show", "Road"); strings.Index(road, "b.wav") > strings.Index(road, "01 - a.wav") {
			t.Errorf("the playlist is\n%s", road)
		}

		// malla speaks the same to apps.
		var phone httpapi.App
		if err := json.Unmarshal([]byte(s.ok("apps", "add", "phone", "--json")), &phone); err != nil {
			t.Fatal(err)
		}
		out, said, code := s.run(phone.Password+"\n", "import", node.URL()+"/#/songs", "-u", "ana", "--password-stdin", "--json")
		var own importResult
		if err := json.Unmarshal([]byte(out), &own); err != nil || own.Program != "malla" || own.Files != 2 || own.Changed != 0 || own.Playlists != 0 ||
			len(own.Missing) > 0 {
			t.Errorf("from itself: %d, %+v, %s", code, own, said)
		}
		if list, want := s.ok("apps"), "phone"; !strings.Contains(list, want) {
			t.Errorf("the apps are %s, want %q in it", list, want)
		}
	})
}
