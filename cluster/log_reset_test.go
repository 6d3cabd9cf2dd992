package cluster

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/cluster/raftlog"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// rejoins has the node started with --rejoin, beside the changes it has.
func (n *node) rejoins() {
	with := n.change
	n.change = func(c *Config) { with(c); c.Rejoin = true }
}

// TestRejoinOfAllNodesAtOnce: no node has a leader that could give the others their log.
func TestRejoinOfAllNodesAtOnce(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		nodes[1].writes("ana")
		m.agree(nodes...)
		for _, n := range nodes {
			n.stop()
		}
		for i, n := range nodes {
			n.change = func(c *Config) { c.Join = []string{"127.0.0.1:1"} } // nobody is there
			if i > 0 {
				n.join(nodes[0])
			}
			n.rejoins()
			m.start(n)
		}
		for _, n := range nodes {
			poll.Until(t, n.name+" says that its log stays", func() error {
				if !n.logged("the log stays where it is") {
					return errors.New("it does not")
				}
				return nil
			})
		}
		for _, n := range nodes {
			if all := asides(t, n); len(all) > 0 {
				t.Errorf("%s put aside %v, want none", n.name, all)
			}
			n.stop()
		}
		for i, n := range nodes {
			n.change = func(*Config) {}
			if i > 0 {
				n.join(nodes[0])
			}
			m.start(n)
		}
		m.agree(nodes...)
		if !nodes[0].has("ana") {
			t.Error("what was agreed on is lost")
		}
	})
}

// TestLogResetTakesBackALog that was put aside, by a node that found nobody to get another one from.
func TestLogResetTakesBackALog(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		name  string
		aside func(dir string) error
	}{
		{"by this version", func(dir string) error {
			_, err := moveLogAside(dir)
			return err
		}},
		{"by the versions before", func(dir string) error {
			return os.Rename(filepath.Dir(raftlog.File(dir)), filepath.Join(dir, "raft.damaged-20260101-000000.000"))
		}},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			simnet.Run(t, func(t *testing.T) {
				m := newMesh(t)
				nodes := m.up(2)
				left := nodes[1]
				left.writes("ana")
				for _, n := range nodes {
					n.stop()
				}
				r := left.recovery()
				want, err := r.Inspect()
				if err != nil {
					t.Fatal(err)
				}
				if err := errors.Join(row.aside(r.Dir), writeJoinStatus(r.Dir, rejoining)); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Second) // logs that are put aside are named by the time
				left.change = func(*Config) {}
				m.start(left) // it waits in vain, and begins another log meanwhile
				left.stop()
				got, err := r.Inspect()
				if err != nil || got.Index != want.Index || got.Term != want.Term || got.Aside == "" {
					t.Fatalf("it has %+v, %v; before it had %+v", got, err, want)
				}
				if _, err := r.Recover(); err != nil {
					t.Fatal(err)
				}
				m.start(left)
				left.ready()
				if !left.has("ana") {
					t.Error("what was agreed on is lost")
				}
				left.writes("ben")
			})
		})
	}
}

// TestLogResetIgnoresAPartialLog, and one that cannot be read.
func TestLogResetIgnoresAPartialLog(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		n := m.up(1)[0]
		n.writes("ana")
		n.stop()
		r := n.recovery()
		if err := writeJoinStatus(r.Dir, rejoining); err != nil {
			t.Fatal(err)
		}
		if _, err := r.Recover(); err == nil || !strings.Contains(err.Error(), "its log is incomplete") {
			t.Errorf("of half a log: %v, want an error and \"its log is incomplete\" in it", err)
		}
		if _, err := moveLogAside(r.Dir); err != nil {
			t.Fatal(err)
		}
		if _, err := r.Recover(); err == nil || !strings.Contains(err.Error(), "its log is incomplete") {
			t.Errorf("of half a log that was put aside: %v, want an error and \"its log is incomplete\" in it", err)
		}
		if all := asides(t, n); len(all) != 1 {
			t.Errorf("got %v: got length %d, want 1", fmt.Errorf("put aside: %v", all), len(all))
		}
	})
}
