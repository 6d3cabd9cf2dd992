package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/sync"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// cutOffShell returns a mesh of two nodes without zones, of which the second is down, and a shell
// that is signed in at the first.
func cutOffShell(t *testing.T, settings map[string]any) (*nodetest.Mesh, *shell) {
	t.Helper()
	m := nodetest.New(t, 2)
	m.Node(0).Set(m.Node(0).Admin(), settings)
	s := adminAt(t, m.Node(0))
	m.WaitVotes()
	m.Node(1).Kill()
	nodetest.Eventually(t, "the majority is lost", func() error {
		if m.Node(0).Ready() == nil {
			return errors.New("the node is ready")
		}
		return nil
	})
	return m, s
}

func TestWaitingNeedsOfflineMode(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		_, s := cutOffShell(t, map[string]any{"offline": false})
		s.fails(exit.Unavailable, "setting offline", "put", nodetest.File(t, "take.wav", tone(1, 220)))
	})
}

func TestWaitingUploads(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m, s := cutOffShell(t, map[string]any{"offline": true})
		card, loose := filepath.Dir(nodetest.File(t, "take.wav", tone(1, 220))), nodetest.File(t, "loose.wav", tone(1, 330))
		put := func(wantCode int, args ...string) sync.Result {
			t.Helper()
			var results []sync.Result
			out, said, code := s.run("", append([]string{"put", "--json"}, args...)...)
			if err := json.Unmarshal([]byte(out), &results); err != nil || code != wantCode || results[0].Waiting != (code == exit.Waiting) {
				t.Fatalf("put %v: got code %d, want %d: %s%s", args, code, wantCode, out, said)
			}
			return results[0]
		}
		for _, args := range [][]string{{card, "--as", "One"}, {loose}} {
			if first, again := put(exit.Waiting, args...), put(exit.Waiting, args...); again.ID != first.ID || again.Skipped {
				t.Errorf("the second put gives %+v, want %+v", again, first)
			}
		}
		s.fails(exit.Waiting, "keep the originals", "put", card, "--as", "Two")
		s.fails(exit.Failed, "keep the originals", "put", loose, nodetest.File(t, "noise.wav", []byte("no sound")))
		var list []api.OfflineUpload
		if err := json.Unmarshal([]byte(s.ok("waiting", "--all", "--json")), &list); err != nil || len(list) != 3 {
			t.Fatalf("got %+v, %v, want three uploads", list, err)
		}
		prints := func(want string, args ...string) {
			t.Helper()
			nodetest.Eventually(t, want, func() error {
				if out, said, _ := s.run("", args...); !strings.Contains(out+said, want) {
					return errors.New(out + said)
				}
				return nil
			})
		}
		prints("3 uploads are waiting to sync", "status")

		dir := t.TempDir()
		s.ok("waiting", "get", "One/take.wav", "--dir", dir)
		if got, err := os.ReadFile(filepath.Join(dir, "take.wav")); err != nil || !bytes.Equal(got, tone(1, 220)) {
			t.Errorf("the download has %d bytes, %v", len(got), err)
		}
		s.fails(exit.Failed, "different content", "waiting", "get", "loose.wav", "--dir", filepath.Dir(nodetest.File(t, "loose.wav", tone(1, 440))))
		s.fails(ExitUsage, "2 waiting uploads match", "waiting", "discard", "--yes", "take.wav")
		s.fails(exit.NotFound, "no such waiting upload", "waiting", "retry", "other.wav")
		s.run("n\n", "waiting", "discard", "One/take.wav")
		s.ok("waiting", "discard", "--yes", "Two/take.wav")
		s.ok("waiting", "retry", list[0].ID)

		m.Node(1).Restart()
		prints("No waiting uploads", "waiting")
		if r := put(exit.Done, card, "--as", "One"); !r.Skipped {
			t.Errorf("a synced file was sent again: %+v, want Skipped true", r)
		}
		if r := put(exit.Done, card, "--as", "Two"); r.Skipped {
			t.Errorf("a discarded file was not sent again: %+v, want Skipped false", r)
		}
	})
}

func TestWaitingVersionsEndWithTheLastOne(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		f, card := newServed(t), filepath.Join(t.TempDir(), "Card")
		f.mesh.Node(0).Set(f.admin, map[string]any{"offline": true})
		write := func(reverted, edited string) {
			lays(t, filepath.Join(card, "reverted.txt"), []byte(reverted))
			lays(t, filepath.Join(card, "reverted.wav"), titled(tone(1, 440), reverted))
			lays(t, filepath.Join(card, "edited.txt"), []byte(edited))
		}
		write("first", "one")
		f.shell.ok("put", card)
		f.mesh.WaitVotes()
		f.mesh.Node(1).Kill()
		f.mesh.Node(2).Kill()
		write("second", "two")
		f.shell.fails(exit.Waiting, "3 files waiting", "put", card)
		write("first", "three")
		f.shell.fails(exit.Waiting, "3 files waiting", "put", card)
		f.mesh.Node(1).Restart()
		nodetest.Eventually(t, "nothing waits", func() error {
			if out, said, _ := f.shell.run("", "waiting"); !strings.Contains(said, "No waiting uploads") {
				return errors.New(out + said)
			}
			return nil
		})
		f.holds("Card/reverted.txt", []byte("first"))
		f.holds("Card/reverted.wav", titled(tone(1, 440), "first"))
		f.holds("Card/edited.txt", []byte("three"))
	})
}
