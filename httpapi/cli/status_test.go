package cli

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// statusShows waits until the output of malla status has all texts.
func (s *shell) statusShows(texts ...string) {
	s.t.Helper()
	nodetest.Eventually(s.t, "malla status", func() error {
		out, said, code := s.run("", "status")
		for _, text := range texts {
			if code != 0 || !strings.Contains(out, text) {
				return fmt.Errorf("got exit code %d and\n%s%s\nwant %q", code, out, said, text)
			}
		}
		return nil
	})
}

func TestStatusOfANodeWithoutFFmpeg(t *testing.T) {
	suite.Slow(t)
	simnet.Run(t, func(t *testing.T) {
		mesh := nodetest.New(t, 1, func(_ int, cfg *node.Config) {
			t.Setenv("PATH", t.TempDir())
			cfg.FFmpeg = nil
		})
		signUpAt(t, mesh.Node(0).URL()).statusShows("0 of 1 can convert", "Broken", "FFmpeg is missing on node1")
	})
}

func TestStatusWhileNodesDie(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		mesh := nodetest.New(t, 3)
		admin, s := mesh.Node(0).Admin(), signUpAt(t, mesh.Node(0).URL())
		mesh.Node(0).Set(admin, map[string]any{"cut_off": 10})
		if _, err := admin.AddSource(t.Context(), api.NewSource{Dir: filepath.Dir(nodetest.File(t, "song.wav", tone(1, 440))), Owner: "ana"}); err != nil {
			t.Fatal(err)
		}
		nodetest.Eventually(t, "the folder is scanned", func() error {
			if out := s.ok("ls"); !strings.Contains(out, "song.wav") {
				return fmt.Errorf("got %q", out)
			}
			return nil
		})
		s.statusShows(mesh.Node(0).URL(), "3 of 3 can convert")

		mesh.Node(0).Kill()
		s.statusShows("2 of 3 can convert", "some files are unavailable")

		mesh.Node(1).Kill()
		nodetest.Eventually(t, "the last node is cut off", func() error {
			if _, _, code := s.run("", "ls"); code != exit.Unavailable {
				return fmt.Errorf("malla ls exits with %d", code)
			}
			return nil
		})
		s.statusShows(mesh.Node(2).URL(), "node3, version", "read-only")
	})
}
