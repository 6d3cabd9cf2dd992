package cluster

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// renamed starts n with another name than it has in the test.
func (n *node) renamed(name string, seed *node) {
	n.join(seed)
	join := n.change
	n.change = func(c *Config) { join(c); c.Name = name }
}

// TestReplaceANodeWithANewDisk: it has the name of a dead one, and an empty
// data directory. When the old disk turns up again, and the new one is gone, the
// node of before is itself again.
func TestReplaceANodeWithANewDisk(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		leader, rest := m.split(nodes)
		old, other, id := rest[0], rest[1], rest[0].id()
		old.mayExit()
		fresh := m.add("fresh")
		fresh.mayExit()
		fresh.renamed(old.name, leader)
		m.start(fresh)
		fresh.refused("belongs to another node of this mesh, which runs at", "--name")
		fresh.stop()

		old.kill()
		m.start(fresh)
		m.agree(leader, other, fresh)
		poll.Until(t, "the new one has the vote of the dead one", func() error {
			roles := leader.c.raft.roles()
			if roles[fresh.id()] != Voter || roles[id] != Nonvoter {
				return fmt.Errorf("the roles are %v", roles)
			}
			return nil
		})
		rec, _ := leader.state.View().Node(id)
		if !Replaced(rec) || rec.DrainingAt.IsZero() || !strings.HasPrefix(rec.Name, old.name) {
			t.Errorf("the dead one is %+v", rec)
		}
		if rec, _ := leader.state.View().Node(fresh.id()); Replaced(rec) || rec.Name != old.name {
			t.Errorf("the new one is %+v", rec)
		}

		freshID := fresh.id()
		fresh.kill()
		before, began := leader.state.Index(), time.Now()
		m.start(old)
		poll.Until(t, "the old one is back", func() error {
			if written := leader.state.Index() - before; written > 10+2*uint64(time.Since(began)/leader.c.cfg.Timing.Join) {
				t.Fatalf("got %d log entries in %v while it waits for its name, want two for each Timing.Join", written, time.Since(began))
			}
			rec, _ := leader.state.View().Node(id)
			was, _ := leader.state.View().Node(freshID)
			if rec.Name != old.name || !rec.DrainingAt.IsZero() || !Replaced(was) {
				return fmt.Errorf("it is %+v, and the other one %+v", rec, was)
			}
			return nil
		})
		m.agree(nodes...)
		select {
		case err := <-old.c.Fatal():
			t.Error(err)
		default:
		}
	})
}

// TestReplaceIgnoresAnotherMachineWithTheSameName: two laptops are called alike, and one is
// off.
func TestReplaceIgnoresAnotherMachineWithTheSameName(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		leader, rest := m.split(m.up(3))
		off := rest[0]
		id := off.id()
		off.kill()
		second := m.add("second")
		second.mayExit()
		second.renamed(off.name, leader)
		named := second.change
		second.change = func(c *Config) { named(c); c.HostName = true }
		m.start(second)
		second.refused("taken from the host name", "--name")
		if rec, _ := leader.state.View().Node(id); rec.Name != off.name || !rec.DrainingAt.IsZero() {
			t.Errorf("the one that is off is %+v", rec)
		}
	})
}

func TestReplaceChoosesTheSuccessorOfADeadNode(t *testing.T) {
	t.Parallel()
	dead := state.Node{ID: "0123456789abcdef0123456789abcdef", Name: "ubuntu", Peer: "10.0.0.7:7947"}
	back := state.Node{ID: "fedcba9876543210fedcba9876543210", Name: "ubuntu.replaced-fedcba98"}
	applies := func(peer string, host bool) joinRequest {
		return joinRequest{state.RegisterNode{ID: back.ID, Name: "ubuntu", Peer: peer}, host, "/data"}
	}
	for what, row := range map[string]struct {
		by   joinRequest
		was  state.Node
		want bool
	}{
		"one that was given the name":                        {applies("10.0.0.8:7947", false), state.Node{}, true},
		"a machine that is called so":                        {applies("10.0.0.8:7947", true), state.Node{}, false},
		"the same machine, by its address":                   {applies("10.0.0.7:7947", true), state.Node{}, true},
		"another node of the same machine":                   {applies("10.0.0.7:7957", true), state.Node{}, false},
		"the one whose place the dead one took":              {applies("10.0.0.8:7947", true), back, true},
		"a member whose machine got the name":                {applies("10.0.0.8:7947", true), state.Node{ID: back.ID, Name: "debian"}, false},
		"one of before that had another name when it was on": {applies("10.0.0.8:7947", true), state.Node{ID: back.ID, Name: "debian.replaced-fedcba98"}, false},
	} {
		if got := row.by.mayReplace(dead, row.was); got != row.want {
			t.Errorf("%s: %v, want %v", what, got, row.want)
		}
	}
	for dir, want := range map[string]bool{"/data": true, "/other": false} {
		if dead.Dir = dir; applies(dead.Peer, true).mayReplace(dead, state.Node{}) != want {
			t.Errorf("at the address of a node in %s: want %v", dir, want)
		}
	}
}

// TestReplaceANodeWithALongName: names have 63 letters at most.
func TestReplaceANodeWithALongName(t *testing.T) {
	t.Parallel()
	n := state.Node{ID: "0123456789abcdef0123456789abcdef", Name: strings.Repeat("n", 63)}
	n.Name = replacedName(n)
	if err := state.CheckNodeName(n.Name); err != nil || !Replaced(n) {
		t.Errorf("%s: %v", n.Name, err)
	}
	if Replaced(state.Node{ID: n.ID, Name: "cellar"}) {
		t.Error("nobody took the place of cellar")
	}
}
