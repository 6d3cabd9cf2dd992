package cli

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi/cli/exit"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func TestKeepACopyInAZone(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 2, func(i int, cfg *node.Config) { cfg.Zone = []string{"home", "cabin"}[i] })
		m.Node(0).Set(m.Node(0).Admin(), map[string]any{"zone_wait": 3600, "offline": true})
		s := adminAt(t, m.Node(0))
		s.ok("put", "--as", "Songs", filepath.Dir(nodetest.File(t, "a.wav", tone(1, 440))))
		has := func(want string, args ...string) {
			t.Helper()
			if got := strings.Join(strings.Fields(s.ok(args...)), " "); !strings.Contains(got, want) {
				t.Errorf("%v prints %q, want %q", args, got, want)
			}
		}
		has("Songs folder home 1", "keep", "Songs")
		has("Songs folder cabin 1", "keep", "Songs/", "--zone", "cabin")
		has("home 1 of 1 here", "zones")
		has("all uploads, Songs", "zones")
		s.fails(ExitUsage, "name one folder", "keep", "Songs", "--album", "Blue")
		s.fails(exit.NotFound, "Films", "keep", "Films")
		s.fails(exit.NotFound, "album", "keep", "--album", "Blue")
		if _, said, code := s.run("", "keep", "Songs", "--zone", "attic"); code == 0 || !strings.Contains(said, "cabin") {
			t.Errorf("an unknown zone: %d, %q, want code other than 0 and \"cabin\" in said", code, said)
		}
		s.ok("keep", "--stop", "Songs")
		s.fails(exit.NotFound, "you keep no copy", "keep", "--stop", "Songs")
		has("Songs folder cabin 1", "keep")

		m.Node(1).Kill()
		nodetest.Eventually(t, "the cabin is offline", func() error {
			if _, said, _ := s.run("", "keep", "Films"); !strings.Contains(said, "this node is offline") {
				return errors.New(said)
			}
			return nil
		})
		has("cabin 0 of 1 offline since", "zones")
		s.fails(exit.Waiting, "waiting to sync", "put", nodetest.File(t, "b.wav", tone(1, 220)))
		s.fails(exit.Waiting, "waiting to sync", "put", "--as", "More", filepath.Dir(nodetest.File(t, "c.wav", tone(1, 330))))
		s.fails(exit.Waiting, "cannot confirm", "put", nodetest.File(t, "a.wav", tone(1, 440)))
		has("b.wav", "waiting")
		has("More/c.wav", "waiting")
	})
}
