package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi/cli/local"
	"malla/node/e2e"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

// sine returns a WAV file of one second that is smaller as FLAC, so that a rule replaces it.
func sine(t *testing.T, hertz int) []byte {
	return mediatest.Read(t, ffmpegtest.Make(t, "sine.wav", "-f", "lavfi", "-i", fmt.Sprint("sine=d=1:f=", hertz)))
}

func TestPutKnowsReplacedFilesAndVersions(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		s, folder := signUpAt(t, nodetest.New(t, 1).Node(0).URL()), filepath.Join(t.TempDir(), "Music")
		lays(t, folder+"/a.wav", sine(t, 440))
		s.ok("put", folder)
		s.ok("rules", "add", "music-archive", "--folder", "/", "--replace", "--yes")
		s.ok("rules", "add", "podcast", "--folder", "/")
		nodetest.Eventually(t, "the song is replaced and has a version", func() error {
			if out := s.ok("trash") + s.ok("rules"); !strings.Contains(out, "a.wav") || !strings.Contains(out, "1 version,") {
				return fmt.Errorf("got %q", out)
			}
			return nil
		})
		from := "a.wav"
		for _, step := range [][2]string{{"a.wav", "replaced by a rule"}, {"b.wav", "has moved to Music/b.flac"}, {"b.wav", "replaced by a rule"}} {
			if err := os.Rename(filepath.Join(folder, from), filepath.Join(folder, step[0])); err != nil {
				t.Fatal(err)
			}
			from = step[0]
			if out := s.ok("put", folder, "--follow", "--yes", "--replace"); !strings.Contains(out, step[1]) || strings.Contains(out, "trash") {
				t.Errorf("got %q, want %q", out, step[1])
			}
		}
		if out := s.ok("put", folder, "--follow"); !strings.Contains(out, "replaced by a rule") {
			t.Errorf("got %q without --replace", out)
		}

		first, second, other := t.TempDir(), t.TempDir(), signUpAt(t, nodetest.New(t, 1).Node(0).URL())
		s.ok("get", "--all", "--dir", first)
		other.ok("put", "--as", "/", first)
		other.ok("get", "--all", "--dir", second)
		var takeout struct{ Originals map[string]string }
		if err := local.ReadJSON(filepath.Join(second, "malla.json"), &takeout); err != nil {
			t.Fatal(err)
		}
		if got := takeout.Originals; got["Versions/podcast/Music/a_podcast.mp3"] != "Music/b.flac" {
			t.Errorf("got the originals %v after an export and an import", got)
		}
	})
}

func TestPutTakesARuleAlongWithItsFolderOnly(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		s, top := signUpAt(t, nodetest.New(t, 1).Node(0).URL()), filepath.Join(t.TempDir(), "Music")
		add := func(name string, hertz int) { lays(t, filepath.Join(top, name), sine(t, hertz)) }
		move := func(from, to string) {
			if err := os.Rename(filepath.Join(top, from), filepath.Join(top, to)); err != nil {
				t.Fatal(err)
			}
		}
		add("Drafts/a.wav", 300)
		s.ok("put", top)
		s.ok("rules", "add", "music-archive", "--folder", "Music/Drafts", "--replace", "--yes")
		nodetest.Eventually(t, "the song is replaced", func() error {
			if out := s.ok("trash"); !strings.Contains(out, "a.wav") {
				return fmt.Errorf("got %q", out)
			}
			return nil
		})
		for _, step := range []struct {
			change     func()
			rule, song string
			paused     bool
		}{
			{func() { move("Drafts", "Demos") }, "Music/Demos", "Music/Demos", false},
			{func() { move("Demos", "Old"); add("Demos/a.wav", 400) }, "Music/Old", "Music/Old", false},
			{func() { add("Best/b.wav", 500); move("Old/a.wav", "Best/a.wav") }, "Music/Old", "Music/Best", false},
			{func() { move("Best", "Old/Trip") }, "Music/Old", "Music/Old/Trip", false},
			{func() { add("Masters/c.wav", 600); move("Old/Trip", "Masters/Trip") }, "Music/Old", "Music/Masters/Trip", false},
			{func() { move("Masters/Trip", "Old/Trip") }, "Music/Old", "Music/Old/Trip", false},
			{func() { move("Old", "t"); move("Masters", "Old"); move("t", "Masters") }, "Music/Old", "Music/Masters/Trip", true},
		} {
			step.change()
			out := s.ok("put", top, "--follow", "--json")
			if rules := s.ok("rules"); !strings.Contains(rules, step.rule) || !strings.Contains(out, step.song+"/a.flac") ||
				strings.Contains(rules, "paused") != step.paused {
				t.Errorf("got the rules %q after %s, want one for %s and the song in %s", rules, out, step.rule, step.song)
			}
		}
	})
}

func TestPutKeepsOtherFoldersFromARuleThatCannotFollow(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		s, top := signUpAt(t, nodetest.New(t, 1).Node(0).URL()), filepath.Join(t.TempDir(), "Music")
		e2e.WriteOld(t, top+"/Drafts/a.wav", testmedia.Noise(1, 4000))
		e2e.WriteOld(t, top+"/Masters/b.wav", testmedia.Noise(2, 4001))
		s.ok("put", top)
		s.ok("rules", "add", "music-archive", "--folder", "Music/Drafts", "--replace", "--yes")
		if err := errors.Join(os.RemoveAll(top+"/Drafts"), os.Rename(top+"/Masters", top+"/Drafts")); err != nil {
			t.Fatal(err)
		}
		e2e.WriteOld(t, top+"/Other/c.wav", testmedia.Noise(3, 4002))
		s.env.Token = strings.TrimSpace(s.ok("tokens", "add", "nightly", "--scope", "read,upload"))
		for range 2 {
			s.fails(1, "b.wav: a rule for the earlier folder", "put", top)
		}
		if s.env.Token = ""; !strings.Contains(s.ok("ls", "Music/Other/"), "c.wav") {
			t.Error("the other file was not uploaded")
		}
		if s.ok("put", top); !strings.Contains(s.ok("rules"), "paused") {
			t.Error("the rule is still active for another folder")
		}
	})
}

func TestPutPausesTheRuleOfAnEmptiedFolderOnlyIfItLosesItsName(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		s, top := signUpAt(t, nodetest.New(t, 1).Node(0).URL()), filepath.Join(t.TempDir(), "Music")
		for n, step := range []struct {
			from, to string
			paused   bool
		}{{"In", "In", false}, {"In", "New", false}, {"New", "Old", true}} {
			if n > 0 {
				if err := errors.Join(os.Remove(top+"/"+step.from+fmt.Sprint("/", n-1, ".wav")), os.Rename(top+"/"+step.from, top+"/"+step.to)); err != nil {
					t.Fatal(err)
				}
			}
			if n == 1 {
				s.ok("mv", "Music/In/", "Music/New")
			}
			e2e.WriteOld(t, top+fmt.Sprint("/", []string{"In", "New", "New"}[n], "/", n, ".wav"), testmedia.Noise(uint64(n), 4000+n))
			if s.ok("put", top); n == 0 {
				s.ok("rules", "add", "music-archive", "--folder", "Music/In", "--replace", "--yes")
			}
			if rules := s.ok("rules"); strings.Contains(rules, "paused") != step.paused {
				t.Errorf("after step %d: got %q", n, rules)
			}
		}
	})
}
