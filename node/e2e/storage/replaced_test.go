package storage_test

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"malla/cluster"
	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// TestDiskReplacement: the node is started again as before, with an empty data
// directory, and nobody does anything else.
func TestDiskReplacement(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, func(_ int, cfg *node.Config) {
			cfg.Copies = 2
			cfg.Timing.RepairEvery, cfg.Timing.VoteLost, cfg.Timing.LookEvery = 200*time.Millisecond, time.Second, 300*time.Millisecond
		})
		admin := m.Node(0).Admin()
		songs := map[string][]byte{}
		for i := range 3 {
			name := fmt.Sprintf("song%d.mp3", i)
			songs[name] = append(e2e.Generated(t, "song.mp3"), make([]byte, i)...)
			e2e.Upload(t, admin, name, songs[name])
		}
		broken, who, dir := m.Node(2), m.Node(0).Admin(), filepath.Join(t.TempDir(), "nas")
		e2e.WriteOld(t, filepath.Join(dir, "film.wav"), e2e.Sound(2))
		if _, err := who.AddSource(t.Context(), httpapi.NewSource{Dir: dir, Node: broken.Name()}); err != nil {
			t.Fatal(err)
		}
		var film httpapi.Media
		nodetest.Eventually(t, "the library has what is in the folder of the node", func() (err error) { film, err = who.Info(t.Context(), "film.wav"); return err })
		broken.Kill()
		if err := os.RemoveAll(broken.Data()); err != nil {
			t.Fatal(err)
		}
		broken.Restart()
		nodetest.Eventually(t, "the dead one is forgotten", func() error {
			var names []string
			for _, s := range m.Node(0).Nodes() {
				if s.State != string(cluster.Alive) || s.Role == string(cluster.Nonvoter) {
					return fmt.Errorf("%s is %s and %s", s.Name, s.State, s.Role)
				}
				names = append(names, s.Name)
			}
			if !slices.Equal(names, []string{"node1", "node2", "node3"}) {
				return fmt.Errorf("the nodes are %v", names)
			}
			return nil
		})
		nodetest.Eventually(t, "the node reads its folder again", func() error {
			content, err := who.Open(t.Context(), film.ID, 0)
			if err != nil {
				return err
			}
			defer content.Body.Close()
			data, err := io.ReadAll(content.Body)
			if err == nil && !bytes.Equal(data, e2e.Sound(2)) {
				err = fmt.Errorf("it has %d bytes", len(data))
			}
			return err
		})
		m.Node(1).Kill() // each file has two copies again, on whichever nodes
		for name, want := range songs {
			if err := e2e.Download(broken.User("root"), name, want); err != nil {
				t.Error(err)
			}
		}
	})
}
