package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// tapes returns a local folder with three recordings and a text.
func tapes(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "Tapes")
	for i, name := range []string{"2.wav", "10.wav", "Monday/talk.wav"} {
		lays(t, filepath.Join(dir, name), tone(1, float64(200+100*i)))
	}
	lays(t, filepath.Join(dir, "Notes/notes.txt"), []byte("notes"))
	return dir
}

func TestFoldersAndPathsAsArguments(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		s := signUpAt(t, nodetest.New(t, 1, withoutSlots).Node(0).URL())
		s.ok("put", tapes(t))
		names := regexp.MustCompile(`\w+\.wav`)
		for i, row := range []struct{ ref, want string }{
			{"Tapes/", "2.wav 10.wav talk.wav"}, {"Tapes", "2.wav 10.wav talk.wav"}, {"./Tapes/Monday", "talk.wav"}, {"Tapes/Monday/talk.wav", "talk.wav"},
		} {
			for _, command := range []string{"play --json", "convert -f mp3", fmt.Sprint("playlist add list", i)} {
				out, said, code := s.run("", append(strings.Fields(command), row.ref)...)
				if got := strings.Join(names.FindAllString(out+said, -1), " "); code != 0 || got != row.want {
					t.Errorf("%s %s: %d, %q, %q; want %s", command, row.ref, code, out, said, row.want)
				}
			}
			for _, command := range []string{"share --page", "links add"} {
				page, err := browse(t, s.ok(append(strings.Fields(command), row.ref)...))
				if err != nil || !strings.Contains(string(page), "talk") || strings.Contains(string(page), "10.wav") != strings.Contains(row.want, "10.wav") {
					t.Errorf("%s %s: %s, %v", command, row.ref, page, err)
				}
			}
		}
		s.fails(exit.NotFound, "no folder", "convert", "Typo/", "mp3")
		s.fails(exit.NotFound, "no audio or video", "play", "Tapes/Notes/")
		s.fails(ExitUsage, "whole library", "share", "/")
		s.fails(ExitUsage, "whole library", "links", "add", "./")
		s.fails(ExitUsage, "one file", "convert", "Tapes/", "mp3", "--name", "x")
		for name, why := range map[string]string{"x.flac": "the format is mp3", "a/b": "without folders", " ": "file name", "a\tb": "control"} {
			s.fails(exit.Failed, why, "convert", "2.wav", "mp3", "--name", name)
		}
	})
}

func TestFoldersWithACueSheetMeanItsTracks(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		s, dir := signUpAt(t, nodetest.New(t, 1).Node(0).URL()), filepath.Join(t.TempDir(), "Live")
		lays(t, filepath.Join(dir, "live.wav"), tone(8, 440))
		lays(t, filepath.Join(dir, "live.cue"), []byte("FILE live.wav WAVE\nTRACK 01 AUDIO\nINDEX 01 00:00:00\nTRACK 02 AUDIO\nINDEX 01 00:04:00\n"))
		s.ok("put", dir)
		nodetest.Eventually(t, "the folder plays two tracks", func() error {
			if out := s.ok("play", "--print", "Live/"); strings.Count(out, "#EXTINF:4,") != 2 || strings.Count(out, "#EXTINF") != 2 {
				return fmt.Errorf("got %q", out)
			}
			return nil
		})
	})
}

func TestConvertNamesItsResult(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		s := signUpAt(t, nodetest.New(t, 1).Node(0).URL())
		s.ok("put", tapes(t))
		for _, row := range [][3]string{{"2.wav", "Vol. 1", "Vol. 1.mp3"}, {"2.wav", "reused.MP3", "reused.MP3"}, {"10.wav", "Vol. 1.mp3", "Vol. 1 (2).mp3"}} {
			if out := s.ok("convert", row[0], "mp3", "--name", row[1], "--wait"); out != row[2]+"\n" {
				t.Errorf("%q: got %q", row, out)
			}
		}
		result := s.ok("convert", "Tapes/Monday/", "flac", "--wait")
		s.ok("mv", strings.TrimSpace(result), "Tapes/Monday/")
		if again := s.ok("convert", "Tapes/Monday/", "flac", "--wait"); again != result {
			t.Errorf("a folder with its own results: got %q, want %q", again, result)
		}
		// This comes last, because its result lands in that folder at some time.
		if _, said, _ := s.run("", "convert", "talk.wav", "mp3", "--name", "Vol. 1"); !strings.Contains(said, "Vol. 1 (3).mp3") {
			t.Errorf("without --wait: %q, want \"Vol. 1 (3).mp3\" in it", said)
		}
	})
}

func TestConvertSplitsLongLists(t *testing.T) {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /convert", func(w http.ResponseWriter, r *http.Request) {
		var ask api.ConvertRequest
		if err := json.NewDecoder(r.Body).Decode(&ask); err != nil || len(ask.InputFiles) != api.MaxConversions {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		json.NewEncoder(w).Encode(api.Converting{OK: true, Jobs: slices.Repeat([]api.Queueing{{JobID: "J"}}, len(ask.InputFiles))})
	})
	server := httptest.NewServer(mux)
	defer server.Close()
	s := newShell(t)
	s.env.Token = "token"
	out, said, code := s.run("", slices.Concat([]string{"convert", "-s", server.URL}, slices.Repeat([]string{"a.wav"}, api.MaxConversions),
		[]string{"last.wav", "mp3"})...)
	if jobs := strings.Count(out, "J\n"); jobs != api.MaxConversions || code != exit.Unavailable || !strings.Contains(said, "last.wav") {
		t.Errorf("%d jobs, exit code %d, %q, want jobs %v and code %v and \"last.wav\" in said", jobs, code, said, api.MaxConversions, exit.Unavailable)
	}
}

func TestTokensRunTheCommandsOfTheirScope(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		server := nodetest.New(t, 1).Node(0).URL()
		s, scripts := signUpAt(t, server), map[string]*shell{}
		for _, scope := range []string{"read", "upload", "convert", "everything"} {
			scripts[scope] = s.withToken(scope)
		}
		dir, long := tapes(t), nodetest.File(t, "long.wav", tone(600, 440))
		scripts["upload"].ok("put", dir, long, "-s", server)
		s.ok("share", "/long.wav")
		if err := os.Chtimes(filepath.Join(dir, "2.wav"), time.Time{}, time.Now().Add(time.Hour)); err != nil {
			t.Fatal(err)
		}
		if out := scripts["upload"].ok("put", dir, long, "-s", server); strings.Count(out, "already in the library") != 5 {
			t.Errorf("the second put: %q", out)
		}
		const all = "read upload convert"
		for command, allowed := range map[string]string{
			"ls": all, "ls Tapes/": all, "status": all, "nodes": all, "usage": all, "lost": all, "waiting": "read upload", "jobs": "read convert",
			"convert Tapes/Monday/ mp3 --wait": "convert",
			"get 2.wav -o -":                   "read", "get Tapes/Notes/notes.txt -o -": "read", "get --all --force --dir DIR": "read",
			"play --print Tapes/": "read", "playlist": "read", "zones": "read",
			"share Tapes/": "", "playlist add Talks Tapes/": "",
		} {
			for scope, script := range scripts {
				want := exit.Denied
				if strings.Contains(allowed+" everything", scope) {
					want = exit.Done
				}
				if _, said, code := script.run("", strings.Fields(strings.Replace(command, "DIR", t.TempDir(), 1)+" -s "+server)...); code != want {
					t.Errorf("%s with the scope %s: exit code %d, want %d: %s", command, scope, code, want, said)
				}
			}
		}
	})
}

// The tags of an upload decide its folder, so a stranger can choose that.
func TestFoldersAreSharedWithoutTheUploadsOfGuests(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		s := signUpAt(t, nodetest.New(t, 1, withoutSlots).Node(0).URL())
		s.ok("put", tapes(t))
		song := mediatest.Read(t, ffmpegtest.Make(t, "song.mp3", "-f", "lavfi", "-i", "sine=d=1", "-metadata", "artist=Tapes", "-metadata", "album=Gifts"))
		inbox := strings.TrimSpace(s.ok("links", "add", "--inbox", "1MB"))
		if status, text := requestWith(t, "", "POST", inbox+"/files?name=planted.mp3", "audio/mpeg", string(song)); status != http.StatusOK {
			t.Fatalf("got %q: got %v, want %v", text, status, http.StatusOK)
		}
		nodetest.Eventually(t, "the upload is in the folder", func() error {
			if out := s.ok("play", "--json", "Tapes/"); !strings.Contains(out, "planted") {
				return fmt.Errorf("got %q", out)
			}
			return nil
		})
		s.run("", "playlist", "add", "Mix", "Tapes/")
		mix, err := browse(t, s.ok("links", "add", "--playlist", "Mix"))
		if err != nil || !bytes.Contains(mix, []byte("talk")) || bytes.Contains(mix, []byte("planted")) {
			t.Errorf("got %s, %v, want the playlist with the owner's files, but without the upload", mix, err)
		}
		for command, want := range map[string]bool{"share --page Tapes/": false, "links add Tapes": false, "links add Tapes Tapes/Gifts/planted.mp3": true} {
			link, said, _ := s.run("", strings.Fields(command)...)
			page, err := browse(t, link)
			if !bytes.Contains(page, []byte("talk")) {
				t.Errorf("%s: got %s, %v, want the owner's files", command, page, err)
			}
			if err != nil || bytes.Contains(page, []byte("planted")) != want || strings.Contains(said, "planted") == want {
				t.Errorf("%s: %v, %q; the link should have the upload: %t", command, err, said, want)
			}
		}
		s.fails(exit.NotFound, "nothing to share", "share", "Tapes/Gifts/")
	})
}
