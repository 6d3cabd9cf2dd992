package mesh_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

func TestDrainEmptiesANode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, func(_ int, cfg *node.Config) { cfg.Copies, cfg.Timing.RepairEvery = 2, time.Second })
		admin := m.Node(0).Client()
		link, _ := m.Node(0).SetupURL()
		_, token, _ := strings.Cut(link, "#setup=")
		if _, err := admin.Setup(t.Context(), token, "root", "correct horse"); err != nil {
			t.Fatal(err)
		}
		songs := map[string][]byte{}
		for i := range 4 {
			name := fmt.Sprintf("song%d.mp3", i)
			songs[name] = append(e2e.Generated(t, "song.mp3"), make([]byte, i)...)
			e2e.Upload(t, admin, name, songs[name])
		}
		leaving := m.Node(2)
		nodetest.Eventually(t, "the node has chunks", func() error {
			if len(e2e.Stored(t, leaving)) == 0 {
				return fmt.Errorf("none yet")
			}
			return nil
		})
		e2e.WantProblem(t, "a user empties a node", m.Node(0).User("ana").DrainNode(t.Context(), leaving.Name()), http.StatusForbidden, "administrator")
		if err := admin.DrainNode(t.Context(), leaving.Name()); err != nil {
			t.Fatal(err)
		}
		e2e.WantProblem(t, "empty a second one", admin.DrainNode(t.Context(), m.Node(1).Name()), http.StatusConflict, "copies")
		leaving.Kill()
		leaving.Restart() // it goes on
		nodetest.Eventually(t, "it is empty", func() error {
			if s := e2e.StatusOf(m.Node(0), leaving); s.Draining != httpapi.IsEmpty {
				return fmt.Errorf("it is %+v, and has %d chunks", s, len(e2e.Stored(t, leaving)))
			}
			return nil
		})
		if left := e2e.Stored(t, leaving); len(left) > 0 {
			t.Errorf("it has %d chunks, want 0", len(left))
		}
		leaving.Kill()
		for name, want := range songs {
			if err := e2e.Download(admin, name, want); err != nil {
				t.Error(err)
			}
		}
	})
}
