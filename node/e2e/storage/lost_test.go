package storage_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// TestLostFilesAreNamedAndComeBack: the bytes of a song are gone from all disks.
func TestLostFilesAreNamedAndComeBack(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, func(_ int, cfg *node.Config) { cfg.Copies = 2 })
		ana := m.Node(0).User("ana")
		put := func(name string, number int) httpapi.Media {
			t.Helper()
			song := e2e.SongNumber(number)
			up, err := ana.Upload(t.Context(), name, bytes.NewReader(song), int64(len(song)), nil)
			if err != nil {
				t.Fatal(err)
			}
			return up.Item
		}
		lost, kept := put("lost.wav", 1), put("kept.wav", 2)
		lose := func() { // until it worked: a node may heal itself from one that comes later
			for i := range m.Len() {
				for _, store := range []string{"blobs", "cache"} {
					file := filepath.Join(m.Node(i).Data(), store, "chunks", lost.SHA256[:2], lost.SHA256[2:])
					if err := os.Remove(file); err != nil && !errors.Is(err, os.ErrNotExist) {
						t.Fatal(err)
					}
				}
			}
		}
		admin := m.Node(0).Admin()
		lostNames := func() (names []string) {
			t.Helper()
			all, err := admin.Lost(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			for _, f := range all.Files {
				names = append(names, f.Name)
			}
			return names
		}
		nodetest.Eventually(t, "the song is marked as lost, and nothing is left to copy", func() error {
			lose()
			stats, err := ana.WorkerStats(t.Context())
			if err != nil {
				return err
			}
			copying := slices.ContainsFunc(stats.Findings, func(f httpapi.Finding) bool { return f.Kind == httpapi.FoundCopies })
			if names := lostNames(); !slices.Equal(names, []string{lost.Name}) || copying {
				return fmt.Errorf("lost are %v, findings %v", names, stats.Findings)
			}
			return nil
		})

		put("the original.wav", 1)
		if names := lostNames(); len(names) > 0 {
			t.Errorf("the original came, and %v are lost, want none", names)
		}
		for _, item := range []httpapi.Media{lost, kept} {
			body, err := e2e.As(ana, m.Node(1)).Open(t.Context(), item.ID, 0)
			if err != nil {
				t.Fatal(err)
			}
			if data, err := io.ReadAll(body.Body); err != nil || int64(len(data)) != item.Size {
				t.Errorf("%s reads %d bytes, %v, want length %v", item.Name, len(data), err, item.Size)
			}
			body.Body.Close()
		}
	})
}

// TestLossWaitsForANodeThatMayReturn: a mesh is recovered of one node. Another one has the only
// copy of a song and comes back later, and a third does not come back.
func TestLossWaitsForANodeThatMayReturn(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, func(_ int, cfg *node.Config) { cfg.Timing.RepairEvery = 100 * time.Millisecond })
		first, returns, gone := m.Node(0), m.Node(1), m.Node(2)
		admin, name := first.Admin(), gone.Name()
		only := map[*nodetest.Node]string{returns: "here.wav", gone: "gone.wav"} // node -> the song that only it will have
		place := func(nd *nodetest.Node, number int) string {
			sum := fmt.Sprintf("%x", sha256.Sum256(e2e.SongNumber(number)))
			return filepath.Join(nd.Data(), "blobs", "chunks", sum[:2], sum[2:])
		}
		e2e.Upload(t, admin, only[returns], e2e.SongNumber(1))
		e2e.Upload(t, admin, only[gone], e2e.SongNumber(2))
		nodetest.Eventually(t, "all nodes have both songs", func() error {
			for i := range m.Len() {
				for number := range 2 {
					if _, err := os.Stat(place(m.Node(i), number+1)); err != nil {
						return err
					}
				}
			}
			return nil
		})
		for _, nd := range []*nodetest.Node{gone, returns, first} {
			nd.Stop()
		}
		if err := errors.Join(
			os.Remove(place(first, 1)), os.Remove(place(gone, 1)), os.Remove(place(first, 2)), os.Remove(place(returns, 2)),
			os.RemoveAll(filepath.Join(first.Data(), "cache")), os.RemoveAll(filepath.Join(returns.Data(), "cache")),
		); err != nil {
			t.Fatal(err)
		}
		if _, err := (node.Recover{Data: first.Data()}).Run(); err != nil {
			t.Fatal(err)
		}
		first.Change(func(cfg *node.Config) { cfg.Join = nil })
		first.Restart()
		admin = e2e.As(admin, first)
		lost := func() (names []string) {
			t.Helper()
			all, err := admin.Lost(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			for _, f := range all.Files {
				names = append(names, f.Name)
			}
			return names
		}
		looks := func(what string) { // for what no node has
			t.Helper()
			before := len(first.Logged("could not create a missing copy"))
			nodetest.Eventually(t, what, func() error {
				if names := lost(); len(names) > 0 {
					t.Fatalf("%s, %v are lost, want none", what, names)
				}
				if now := len(first.Logged("could not create a missing copy")); now < before+5 {
					return fmt.Errorf("the first node looked %d times for a song", now-before)
				}
				return nil
			})
		}
		looks("before the others are back")
		returns.Change(func(cfg *node.Config) { cfg.Join, cfg.Rejoin = []string{first.GossipAddr()}, true })
		returns.Restart()
		nodetest.Eventually(t, "a song is back", func() error { return e2e.Download(admin, only[returns], e2e.SongNumber(1)) })
		looks("before the last one is back")
		e2e.WantProblem(t, "forget a node that may have a song", admin.ForgetNode(t.Context(), name, httpapi.Safely), http.StatusConflict, name)
		if err := admin.ForgetNode(t.Context(), name, httpapi.Forced); err != nil {
			t.Fatal(err)
		}
		nodetest.Eventually(t, "what only that node had is lost", func() error {
			if names := lost(); !slices.Equal(names, []string{only[gone]}) {
				return fmt.Errorf("lost are %v", names)
			}
			return nil
		})
	})
}
