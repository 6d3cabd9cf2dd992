package cli

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestPutKnowsReplacedFilesAndVersions(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	s, folder := signUpAt(t, nodetest.New(t, 1).Node(0).URL()), filepath.Join(t.TempDir(), "Music")
	tone := exec.CommandContext(t.Context(), "ffmpeg", "-f", "lavfi", "-i", "sine=d=1", folder+"/a.wav")
	if err := errors.Join(os.Mkdir(folder, 0o700), tone.Run()); err != nil {
		t.Fatal(err)
	}
	s.ok("put", folder)
	s.ok("rules", "add", "music-archive", "--folder", "/", "--replace", "--yes")
	s.ok("rules", "add", "podcast", "--folder", "/")
	nodetest.Eventually(t, "the song is replaced and has a version", func() error {
		if out := s.ok("trash") + s.ok("rules"); !strings.Contains(out, "a.wav") || !strings.Contains(out, "1 versions") {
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
		if out := s.ok("put", folder, "--follow", "--yes"); !strings.Contains(out, step[1]) || strings.Contains(out, "trash") {
			t.Errorf("got %q, want %q", out, step[1])
		}
	}

	first, second, other := t.TempDir(), t.TempDir(), signUpAt(t, nodetest.New(t, 1).Node(0).URL())
	s.ok("get", "--all", "--dir", first)
	other.ok("put", "--as", "/", first)
	other.ok("get", "--all", "--dir", second)
	if got := readTakeout(filepath.Join(second, takeoutFile)).Originals; got["Versions/podcast/Music/a_podcast.mp3"] != "Music/b.flac" {
		t.Errorf("got the originals %v after an export and an import", got)
	}
}
