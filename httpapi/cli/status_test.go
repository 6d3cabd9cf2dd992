package cli

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// statusShows waits until the output of malla status has all texts.
func (s *shell) statusShows(texts ...string) string {
	s.t.Helper()
	return s.commandShows("status", texts...)
}

// commandShows waits until the output of a command has all texts, with one space between words, and returns it.
func (s *shell) commandShows(command string, texts ...string) (shown string) {
	s.t.Helper()
	nodetest.Eventually(s.t, "malla "+command, func() error {
		out, said, code := s.run("", command)
		shown = strings.Join(strings.Fields(out), " ")
		for _, text := range texts {
			if code != 0 || !strings.Contains(shown, text) {
				return fmt.Errorf("got exit code %d and\n%s%s\nwant %q", code, out, said, text)
			}
		}
		return nil
	})
	return shown
}

func TestStatusSaysWhatKeepsTheFormatLevel(t *testing.T) {
	for want, format := range map[string]api.FormatLevel{
		"11":                                  {Level: 11, Newest: 11, Held: true},
		"10; held back from 11 until you run": {Level: 10, Newest: 11, Held: true},
		"10; rises to 11 once all nodes":      {Level: 10, Newest: 11},
	} {
		if got := levelText(format); !strings.HasPrefix(got, want) {
			t.Errorf("%+v: got %q, want %q", format, got, want)
		}
	}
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
		s.statusShows(mesh.Node(0).URL(), "3 of 3 can convert", "led by node1", fmt.Sprint("Format level ", state.Level))
		s.commandShows("nodes", "LOG LAG node1 leader", "- the mesh was created")

		mesh.Node(0).Kill()
		s.statusShows("2 of 3 can convert", "some files are unavailable")
		s.commandShows("nodes", "no more heartbeats from node1")

		mesh.Node(1).Kill()
		s.statusShows("only 1 of 3 voting nodes is online, so the mesh is read-only, and this node stops playing files in")
		nodetest.Eventually(t, "the last node is cut off", func() error {
			if _, _, code := s.run("", "ls"); code != exit.Unavailable {
				return fmt.Errorf("malla ls exits with %d", code)
			}
			return nil
		})
		lastNodeExplains(t, s, mesh.Node(2))

		address := strings.TrimPrefix(mesh.Node(2).URL(), "http://")
		mesh.Node(2).Kill()
		mesh.Node(2).Change(func(cfg *node.Config) { cfg.HTTP = address })
		mesh.Node(2).RestartOffline()
		lastNodeExplains(t, s, mesh.Node(2))
	})
}

// lastNodeExplains checks what the commands say on a node that refuses to read.
func lastNodeExplains(t *testing.T, s *shell, last *nodetest.Node) {
	t.Helper()
	shown := s.statusShows(last.URL(), "node3, version", "node3 does not list or play files", "nothing can be saved: start node1, node2 again",
		"no leader", "ana (cannot be checked now)")
	if strings.Contains(shown, "read-only") || strings.Contains(shown, "another node") {
		t.Errorf("malla status says: %s", shown)
	}
	s.commandShows("nodes", "ADDRESS LOG LAG node1 voter dead - - -", "node3 voter alive "+last.URL(), "only 1 of 3", "no more heartbeats from node1")
	if _, _, code := s.run("", "ls"); code != exit.Unavailable {
		t.Errorf("malla ls exits with %d, want %d", code, exit.Unavailable)
	}
}
