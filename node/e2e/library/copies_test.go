package library_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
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

// Of the files of a folder there are as many copies on other nodes as somebody wants: with
// one they play when the node of the folder is gone.
func TestCopiesOfAFolderOfANode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, func(_ int, cfg *node.Config) { cfg.Timing.LookEvery = 300 * time.Millisecond })
		admin := m.Node(0).Admin()
		dir := filepath.Join(t.TempDir(), "nas")
		song := e2e.Sound(2)
		e2e.WriteOld(t, filepath.Join(dir, "a.wav"), song)
		sum := sha256.Sum256(song)
		copied := func(n int) {
			t.Helper()
			nodetest.Eventually(t, fmt.Sprintf("%d other nodes have a copy", n), func() error {
				if on := e2e.Storing(m, hex.EncodeToString(sum[:])); len(on) != n || slices.Contains(on, 2) {
					return fmt.Errorf("they are on %v", on)
				}
				return nil
			})
		}
		if _, err := admin.AddSource(t.Context(), httpapi.NewSource{Dir: dir, Node: m.Node(2).Name(), Copies: 4}); err == nil {
			t.Error("there are 4 copies on 3 nodes")
		}
		source, err := admin.AddSource(t.Context(), httpapi.NewSource{Dir: dir, Node: m.Node(2).Name(), Copies: 1})
		if err != nil {
			t.Fatal(err)
		}
		copied(1)
		if source, err = admin.ChangeSource(t.Context(), source.ID, httpapi.SourceChange{Copies: new(2)}); err != nil || source.Copies != 2 {
			t.Fatalf("%+v, %v, want Copies 2", source, err)
		}
		copied(2)
		m.Node(2).Kill()
		if got := e2e.Content(t, e2e.StrongAt(m.Node(1), admin), "a.wav"); !bytes.Equal(got, song) {
			t.Errorf("without its node it has %d bytes", len(got))
		}
	})
}

// A dead node is not forgotten while nobody else has the files of its folder.
func TestServedFolderNodeIsRemovedByForce(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, func(_ int, cfg *node.Config) { cfg.Timing.LookEvery = 300 * time.Millisecond })
		admin, name := m.Node(0).Admin(), m.Node(2).Name()
		dir := filepath.Join(t.TempDir(), "nas")
		e2e.WriteOld(t, filepath.Join(dir, "a.wav"), e2e.Sound(2))
		if _, err := admin.AddSource(t.Context(), httpapi.NewSource{Dir: dir, Node: name}); err != nil {
			t.Fatal(err)
		}
		nodetest.Eventually(t, "the song is in the library", func() error { _, err := admin.Info(t.Context(), "a.wav"); return err })
		m.Node(2).Kill()
		e2e.WaitDead(t, m.Node(0), name)
		e2e.WantProblem(t, "forget it", admin.ForgetNode(t.Context(), name, httpapi.Safely), http.StatusConflict, "does not answer")
		if err := admin.ForgetNode(t.Context(), name, httpapi.Forced); err != nil {
			t.Error(err)
		}
	})
}

// A folder that is read no more leaves its files in the library where there should be copies
// of them, also if there were none yet.
func TestServedFolderIsCopiedBeforeRemoval(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, func(_ int, cfg *node.Config) { cfg.Timing.LookEvery = 300 * time.Millisecond })
		admin := m.Node(0).Admin()
		dir := filepath.Join(t.TempDir(), "nas")
		song := e2e.Sound(2)
		e2e.WriteOld(t, filepath.Join(dir, "a.wav"), song)
		source, err := admin.AddSource(t.Context(), httpapi.NewSource{Dir: dir, Node: m.Node(2).Name(), Copies: 1})
		if err != nil {
			t.Fatal(err)
		}
		item := httpapi.Media{}
		nodetest.Eventually(t, "the song is in the library", func() (err error) { item, err = admin.Info(t.Context(), "a.wav"); return err })
		if err := admin.RemoveSource(t.Context(), source.ID); err != nil {
			t.Fatal(err)
		}
		nodetest.Eventually(t, "all nodes store it, as what is uploaded", func() error {
			if on := e2e.Storing(m, item.SHA256); len(on) != 3 {
				return fmt.Errorf("nodes %v do", on)
			}
			return nil
		})
		if got := e2e.Content(t, e2e.StrongAt(m.Node(1), admin), "a.wav"); !bytes.Equal(got, song) {
			t.Errorf("it has %d bytes", len(got))
		}
	})
}
