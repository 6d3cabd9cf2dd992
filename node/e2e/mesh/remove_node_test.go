package mesh_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"malla/cluster"
	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// TestNodesGoForGood: one that runs is emptied first, one that is dead waits
// until what it kept is copied, and the files are all there in the end.
func TestNodesGoForGood(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 4, func(_ int, cfg *node.Config) {
			cfg.Copies = 2
			cfg.Timing.RepairWait, cfg.Timing.RepairEvery, cfg.Timing.CollectAfter = 3*time.Second, 200*time.Millisecond, time.Millisecond
		})
		admin := m.Node(0).Admin()
		songs := map[string][]byte{}
		for i := range 4 {
			name := fmt.Sprintf("song%d.mp3", i)
			songs[name] = append(e2e.Generated(t, "song.mp3"), make([]byte, i)...)
			e2e.Upload(t, admin, name, songs[name])
		}
		running, dead := m.Node(2).Name(), m.Node(3).Name()
		e2e.WantProblem(t, "a user forgets a node", m.Node(0).User("ana").ForgetNode(t.Context(), dead, httpapi.Forced), http.StatusForbidden, "administrator")
		e2e.WantProblem(t, "a node that runs", admin.ForgetNode(t.Context(), running, httpapi.Safely), http.StatusConflict, "empty it first")
		m.Node(3).Kill()
		nodetest.Eventually(t, "the node is dead", func() error {
			for _, s := range m.Node(0).Nodes() {
				if s.Name == dead && s.State != string(cluster.Dead) {
					return fmt.Errorf("it is %s", s.State)
				}
			}
			return nil
		})
		e2e.WantProblem(t, "right after its death", admin.ForgetNode(t.Context(), dead, httpapi.Safely), http.StatusConflict, "not yet copied")
		nodetest.Eventually(t, "it can be forgotten", func() error {
			return admin.ForgetNode(t.Context(), dead, httpapi.Safely)
		})
		if err := m.Node(2).Leave(t.Context()); err != nil {
			t.Fatalf("leave: %v", err)
		}
		m.Node(2).Stop()
		nodes, strength, err := admin.Mesh(t.Context())
		if err != nil || len(nodes) != 2 || strength.Nodes != 2 || !strings.Contains(strength.Text, "third node") {
			t.Errorf("the mesh is %+v, %+v: %v, want length 2 and Nodes 2 and \"third node\" in Text", nodes, strength, err)
		}
		for name, want := range songs {
			if err := e2e.Download(admin, name, want); err != nil {
				t.Error(err)
			}
		}
		var refusal *httpapi.Problem
		if err := admin.ForgetNode(t.Context(), dead, httpapi.Safely); !errors.As(err, &refusal) || refusal.Status != http.StatusNotFound {
			t.Errorf("forgotten twice: %v", err)
		}
	})
}

// weighed has the first node agree by itself, with so much of a disk beside the
// others, which may die.
func weighed(first uint64, copies int) func(int, *node.Config) {
	return func(i int, cfg *node.Config) {
		cfg.Voters, cfg.Copies, cfg.Capacity = 1, copies, 1<<30
		cfg.Timing.RepairWait, cfg.Timing.RepairEvery = 4*time.Second, 200*time.Millisecond
		if i == 0 {
			cfg.Capacity = first
		}
	}
}

// TestRemoveDoesNotCountCopiesOnAnAbsentNode: the only copy of a file is on the dead
// node, and the one that should take it over is away for a moment.
func TestRemoveDoesNotCountCopiesOnAnAbsentNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1, weighed(1, 1)) // keeps nothing
		admin := m.Node(0).Admin()
		dead, away := m.Add(weighed(1, 1)), m.Add(weighed(1, 1))
		for i := 0; len(e2e.Stored(t, dead)) == 0; i++ {
			e2e.Upload(t, admin, fmt.Sprintf("song%d.mp3", i), append(e2e.Generated(t, "song.mp3"), make([]byte, i)...))
		}
		for _, file := range e2e.Stored(t, m.Node(0)) { // it keeps what it received for a while
			if err := os.Remove(file); err != nil {
				t.Fatal(err)
			}
		}
		deadName, awayName := dead.Name(), away.Name()
		forget := func() error { return admin.ForgetNode(t.Context(), deadName, httpapi.Safely) }
		dead.Kill()
		nodetest.Eventually(t, "only the node that takes its files over lacks them", func() error {
			if err := forget(); err == nil || !strings.Contains(err.Error(), "not yet copied to "+awayName+",") {
				return fmt.Errorf("the answer is %v", err)
			}
			return nil
		})
		away.Kill()
		e2e.WaitDead(t, m.Node(0), awayName)
		e2e.WantProblem(t, "while that one is away", forget(), http.StatusConflict, awayName+" is offline")
		if err := admin.ForgetNode(t.Context(), deadName, httpapi.Forced); err != nil {
			t.Errorf("by force: %v", err)
		}
	})
}

// TestRemoveNodeWhileAnotherNeverReturns: of two dead nodes each may go first, once
// the others have what both kept.
func TestRemoveNodeWhileAnotherNeverReturns(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1, weighed(1<<60, 2)) // has a copy of everything
		admin := m.Node(0).Admin()
		others := []*nodetest.Node{m.Add(weighed(1<<60, 2)), m.Add(weighed(1<<60, 2))}
		e2e.Upload(t, admin, "song.mp3", e2e.Generated(t, "song.mp3"))
		var dead []string
		for _, nd := range others {
			dead = append(dead, nd.Name())
			nd.Kill()
		}
		e2e.WaitDead(t, m.Node(0), dead...)
		e2e.WantProblem(t, "right after their deaths", admin.ForgetNode(t.Context(), dead[0], httpapi.Safely), http.StatusConflict, dead[1]+" is offline")
		for _, name := range dead {
			nodetest.Eventually(t, name+" can be forgotten", func() error { return admin.ForgetNode(t.Context(), name, httpapi.Safely) })
		}
	})
}
