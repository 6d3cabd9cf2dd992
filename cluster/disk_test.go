package cluster

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// A faultyDisk stands between the guard and a node's log: writes wait while it
// stalls, and fail while it has a fault.
type faultyDisk struct {
	mu    sync.Mutex // guards the fields below
	free  chan struct{}
	fault error
	calls int
}

func (d *faultyDisk) stall() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.free = make(chan struct{})
}

func (d *faultyDisk) resume() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.free != nil {
		close(d.free)
		d.free = nil
	}
}

func (d *faultyDisk) fail(err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.fault = err
}

func (d *faultyDisk) write(do func() error) error {
	d.mu.Lock()
	d.calls++
	free, fault := d.free, d.fault
	d.mu.Unlock()
	if free != nil {
		<-free
	}
	if fault != nil {
		return fault
	}
	return do()
}

// onFaultyDisks gives each node that is started from now on such a disk.
func (m *mesh) onFaultyDisks() map[*node]*faultyDisk {
	disks := map[*node]*faultyDisk{}
	m.prepare = func(n *node) {
		disks[n] = &faultyDisk{}
		n.c.disk.Carry = disks[n].write
	}
	return disks
}

// TestDiskStallEndsLeadership: the mesh goes on under another leader while
// the old one's disk does not answer, and the old one follows when it does.
// That node is told of writes like any other later: it was not restarted.
func TestDiskStallEndsLeadership(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		m.timing.Disk = time.Hour // the disk comes back before it is given up
		disks := m.onFaultyDisks()
		nodes := m.up(3)
		old := m.leader(nodes...)
		others := except(nodes, old)
		disks[old].stall()
		stuck := make(chan error, 1)
		go func() { err := old.addUser("stuck"); stuck <- err }()
		began := time.Now()
		poll.Until(t, "the others have a leader that takes writes", func() error {
			err := others[0].addUser(fmt.Sprint("meanwhile-", time.Now().UnixNano()))
			return err
		})
		t.Logf("the next write succeeded %v after the disk of the leader stalled", time.Since(began).Round(time.Millisecond))
		if next := m.leader(others...); next == old {
			t.Error("the old leader leads on")
		}
		disks[old].resume()
		m.leader(nodes...)
		old.writes("after")
		<-stuck
		if err := old.c.Halted(); err != nil {
			t.Error("a stall is no reason to stop: ", err)
		}
	})
}

// TestWithoutSilenceAStalledLeaderLeadsOn shows what raft does by itself (raft
// issue #503).
func TestWithoutSilenceAStalledLeaderLeadsOn(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		m.timing.Disk, m.timing.Raft = time.Hour, 2*time.Second // a busy machine is not taken for silence
		disks := m.onFaultyDisks()
		faulty := m.prepare
		m.prepare = func(n *node) { faulty(n); n.c.raft.stalled = func() bool { return false } }
		nodes := m.up(3)
		old := m.leader(nodes...)
		others := except(nodes, old)
		disks[old].stall()
		defer disks[old].resume()
		go old.addUser("stuck")
		never(t, 6*time.Second, "another leader", func() bool {
			id, _ := others[0].c.Leader()
			return id != old.id()
		})
	})
}

// TestDiskFailureOfTheLogKeepsTheNodeServing: it stops agreeing, says so, keeps its state,
// and asks to be started again when its disk works. The mesh goes on.
func TestDiskFailureOfTheLogKeepsTheNodeServing(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		disks := m.onFaultyDisks()
		nodes := m.up(3)
		nodes[0].writes("before")
		m.agree(nodes...)
		sick := m.leader(nodes...)
		sick.mayExit()
		other := except(nodes, sick)[0]
		disks[sick].fail(syscall.EIO)
		poll.Until(t, "the mesh goes on", func() error {
			err := other.addUser(fmt.Sprint("during-", time.Now().UnixNano()))
			return err
		})
		poll.Until(t, "the others know", func() error {
			if p, _ := other.c.gossip.table.get(sick.id()); !p.load.LogHalted {
				return errors.New("they do not")
			}
			return nil
		})
		if err := sick.c.Halted(); err == nil || !strings.Contains(err.Error(), syscall.EIO.Error()) {
			t.Errorf("it says %v", err)
		}
		if err := sick.c.Ready(); err == nil {
			t.Error("it says that it is ready")
		}
		if !sick.has("before") {
			t.Error("it has lost its state")
		}
		if err := sick.addUser("there"); !errors.Is(err, state.ErrNoLeader) || mayHaveApplied(err) || !strings.Contains(err.Error(), "cannot write its log") {
			t.Errorf("it took a write, or says the wrong reason: %v", err)
		}
		if _, err := sick.c.ReadIndex(t.Context()); !errors.Is(err, state.ErrNoLeader) || !strings.Contains(err.Error(), "cannot write its log") {
			t.Errorf("a strong read: %v", err)
		}
		select {
		case err := <-sick.c.Fatal():
			if !errors.Is(err, ErrRestart) { // files can be written where the log is: only its own writes failed
				t.Errorf("it ends: %v, want %v", err, ErrRestart)
			}
		case <-time.After(time.Minute):
			t.Error("it does not notice that its disk works")
		}
		sick.stop()
		m.start(sick)
		m.agree(nodes...)
		m.settled(nodes...)
		sick.writes("after")
	})
}

// TestDiskFailureAtStartup: raft writes its term before anything else.
func TestDiskFailureAtStartup(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		n := m.up(1)[0]
		n.stop()
		m.prepare = func(n *node) { n.c.disk.Carry = func(func() error) error { return syscall.EIO } }
		if err := m.tryStart(n); !errors.Is(err, ErrRestart) {
			t.Errorf("the disk takes writes again, and the node says %v, want %v", err, ErrRestart)
		}
		m.prepare = nil
		m.start(n)
		n.writes("after")
	})
}
