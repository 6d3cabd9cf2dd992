package dav

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/library"
)

// A mesh is an agreed state that two nodes have.
type mesh struct {
	*state.State
	t     *testing.T
	index uint64
	now   time.Time
}

// meshAt is one of that level, with the users ana and bob.
func meshAt(t *testing.T, level int) *mesh {
	m := &mesh{State: state.New(), t: t, now: time.Unix(1_800_000_000, 0)}
	for _, cmd := range []state.Command{
		state.AddUser{ID: "ana", Name: "ana", Password: "a hash"}, state.AddUser{ID: "bob", Name: "bob", Password: "a hash"},
		state.RegisterNode{ID: "one", Name: "one", Level: level}, state.RaiseLevel{To: level},
	} {
		if _, err := m.Propose(cmd); err != nil {
			t.Fatal(err)
		}
	}
	return m
}

func (m *mesh) Propose(cmd state.Command) (state.Result, error) {
	entry, err := state.Encode("", cmd)
	if err != nil {
		m.t.Fatal(err)
	}
	m.index++
	return m.Apply(m.index, entry)
}

func (m *mesh) ProposeAll([]state.Command) []error { return nil }
func (m *mesh) Renew() error                       { return nil }
func (m *mesh) Now() time.Time                     { return m.now }

// node returns how a user's requests reach a node, which knows of no other one.
func (m *mesh) node(name string) func(user state.UserID, tokens ...string) *Call {
	locks := &Locks{Keys: func() [][]byte { return [][]byte{[]byte("the mesh's key")} }, Self: func() string { return name }, Now: m.Now}
	return func(user state.UserID, tokens ...string) *Call {
		return &Call{User: library.User{ID: user, Visit: m}, Locks: locks, Elsewhere: func(string) {}, tokens: tokens}
	}
}

// locked makes a lock for a minute.
func (c *Call) locked(path string, deep, shared bool) (string, error) {
	x, err := c.createLock(state.FileLock{Path: path, Deep: deep, Shared: shared, Lasts: time.Minute})
	if err != nil {
		return "", err
	}
	return x.Token, nil
}

func TestLocks(t *testing.T) {
	for _, level := range []int{state.ArrivalLevel - 1, state.ArrivalLevel} {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) {
			m := meshAt(t, level)
			one, two := m.node("one"), m.node("two")
			folder, err := one("ana").locked("A", true, false)
			if err != nil {
				t.Fatal(err)
			}
			for _, path := range []string{"A", "A/b", ""} {
				if _, err := one("ana").locked(path, true, true); !errors.Is(err, errLocked) {
					t.Errorf("%q can be locked: %v, want %v", path, err, errLocked)
				}
			}
			if _, err := one("ana").locked("AB", true, false); err != nil {
				t.Errorf("a folder whose name begins so: %v", err)
			}
			if err := one("ana").checkLocks("A/b", false); !errors.Is(err, errLocked) {
				t.Errorf("without the token: %v, want %v", err, errLocked)
			}
			if err := one("ana", folder).checkLocks("A/b", false); err != nil {
				t.Errorf("with the token: %v", err)
			}
			if err := one("bob").checkLocks("A/b", false); err != nil {
				t.Errorf("in another library: %v", err)
			}

			if !two("ana").tokenCovers("A/b", folder) || two("bob").tokenCovers("A/b", folder) || two("ana").tokenCovers("A/b", strings.Replace(folder, ":", ":0", 1)) || two("ana").tokenCovers("A", "DAV:no-lock") {
				t.Error("another node believes others than this token of its user")
			}
			again := two("ana")
			again.path = "A"
			if _, err := again.refreshLock(folder, time.Minute); err != nil {
				t.Errorf("renew it at another node: %v", err)
			}
			if err := two("ana").checkLocks("A", false); !errors.Is(err, errLocked) {
				t.Errorf("that holds it now: %v, want %v", err, errLocked)
			}
			if err := two("ana").release(folder); err != nil {
				t.Errorf("it is not given back: %v", err)
			}
			if two("ana").tokenCovers("A", folder) {
				t.Error("it opens after it was given back")
			}
			if err := two("ana").release(folder); err == nil {
				t.Error("it is given back twice")
			}
			m.now = m.now.Add(time.Hour)
			if err := one("ana").checkLocks("A", true); err != nil {
				t.Errorf("after its time: %v", err)
			}
		})
	}
}

// A lock stands at each node, whatever becomes of the one that made it.
func TestLockIsKnownToAllNodes(t *testing.T) {
	m := meshAt(t, state.ArrivalLevel)
	one, two := m.node("one"), m.node("two")
	token, err := one("ana").locked("a", false, false)
	if err != nil {
		t.Fatal(err)
	}
	if err := two("ana").checkLocks("a", false); !errors.Is(err, errLocked) {
		t.Errorf("another node changes it: %v, want %v", err, errLocked)
	}
	if _, err := two("ana").locked("a", false, false); !errors.Is(err, errLocked) {
		t.Errorf("another node locks it: %v, want %v", err, errLocked)
	}
	if err := two("ana").release(token); err != nil {
		t.Fatal(err)
	}
	if err := one("ana").checkLocks("a", false); err != nil {
		t.Errorf("after another node has given it back: %v", err)
	}

	// What only one node has need not be in the log of all.
	before := m.index
	if _, err := one("ana").locked("._a", false, false); err != nil || m.index != before {
		t.Errorf("%v, and the mesh agrees on %d locks of what is not kept", err, m.index-before)
	}
}

// A program that was given a token before the mesh was upgraded goes on with its file.
func TestLocksOutliveAnUpgrade(t *testing.T) {
	m := meshAt(t, state.ArrivalLevel-1)
	one, two := m.node("one"), m.node("two")
	token, err := one("ana").locked("a", false, false)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := m.Propose(state.RegisterNode{ID: "one", Name: "one", Level: state.Level}); err != nil {
		t.Fatal(err)
	}
	if _, err := m.Propose(state.RaiseLevel{To: state.Level}); err != nil {
		t.Fatal(err)
	}
	again := two("ana")
	again.path = "a"
	if _, err := again.refreshLock(token, time.Minute); err != nil {
		t.Fatal(err)
	}
	if err := m.node("three")("ana").checkLocks("a", false); !errors.Is(err, errLocked) {
		t.Errorf("a third node changes it: %v, want %v", err, errLocked)
	}
	if err := one("ana").release(token); err != nil {
		t.Fatal(err)
	}
	for name, node := range map[string]*Call{"one": one("ana"), "two": two("ana")} {
		if err := node.checkLocks("a", false); err != nil {
			t.Errorf("at node %s after it was given back: %v", name, err)
		}
	}
}

func TestSharedLocks(t *testing.T) {
	one := meshAt(t, state.ArrivalLevel).node("one")
	first, err := one("ana").locked("a", false, true)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := one("ana").locked("a", false, true); err != nil {
		t.Fatal(err)
	}
	if err := one("ana", first).checkLocks("a", false); err != nil {
		t.Errorf("one of two tokens: %v", err)
	}
	if err := one("ana").checkLocks("", true); !errors.Is(err, errLocked) {
		t.Errorf("the folder above: %v, want %v", err, errLocked)
	}
	gone := one("ana")
	gone.path = "a"
	if gone.dropLocks(); len(gone.locks()) != 0 {
		t.Error("what is gone is locked")
	}
}
