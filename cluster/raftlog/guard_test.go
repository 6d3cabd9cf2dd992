package raftlog

import (
	"bytes"
	"os"
	"os/exec"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// today is the date outside of synctest's bubbles, whose clocks begin in 2000.
var today = time.Now()

// bubble is synctest.Test, from today on: raft's metrics are the whole process's, and
// spend minutes on the years since they were first counted.
func bubble(t *testing.T, f func(t *testing.T)) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(today)) // of the bubble's clock
		f(t)
	})
}

const never = 10 * 365 * 24 * time.Hour

// bareRaft starts raft as it is, which campaigns after patience.
func bareRaft(t *testing.T, id string, patience time.Duration, logs raft.LogStore, stable raft.StableStore, trans raft.Transport, servers ...raft.Server) *raft.Raft {
	t.Helper()
	conf := raft.DefaultConfig()
	conf.LocalID = raft.ServerID(id)
	conf.HeartbeatTimeout, conf.ElectionTimeout, conf.LeaderLeaseTimeout = patience, patience, min(patience, 200*time.Millisecond)
	conf.Logger = hclog.NewNullLogger()
	snaps := raft.NewInmemSnapshotStore()
	if err := raft.BootstrapCluster(conf, logs, stable, snaps, trans, raft.Configuration{Servers: servers}); err != nil {
		t.Fatal(err)
	}
	r, err := raft.NewRaft(conf, &raft.MockFSM{}, logs, stable, snaps, trans)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.Shutdown().Error(); err != nil {
			t.Error(err)
		}
	})
	return r
}

// A deadLog takes the configuration that a node begins with, and no entry of a
// leader.
type deadLog struct{ *raft.InmemStore }

func (l deadLog) StoreLogs(logs []*raft.Log) error {
	if logs[0].Type == raft.LogConfiguration {
		return l.InmemStore.StoreLogs(logs)
	}
	return syscall.EIO
}

// TestGuardElectsANodeThatCannotWriteOnce gives two nodes a minute in which only the one
// whose log takes nothing asks for votes. Raft steps down after each write that
// failed, and is elected again and again (raft issue #614).
func TestGuardElectsANodeThatCannotWriteOnce(t *testing.T) {
	elected := func(wrap func(raft.LogStore, *guard) raft.LogStore) (times int32) {
		bubble(t, func(t *testing.T) {
			_, near := raft.NewInmemTransport("a")
			_, far := raft.NewInmemTransport("b")
			near.Connect("b", far)
			both := []raft.Server{{ID: "a", Address: "a"}, {ID: "b", Address: "b"}}
			bareRaft(t, "b", never, raft.NewInmemStore(), raft.NewInmemStore(), far, both...)
			g := patient()
			logs := wrap(deadLog{raft.NewInmemStore()}, g)
			a := bareRaft(t, "a", 200*time.Millisecond, logs, raft.NewInmemStore(), near, both...)
			var leads atomic.Int32
			a.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
				if o.Data == raft.Leader {
					leads.Add(1)
				}
				return false
			}))
			end := time.After(time.Minute) // of the bubble's clock
			select {
			case <-g.Failed():
				a.Shutdown() // as its owner does
				<-end
			case <-end:
			}
			times = leads.Load()
		})
		return times
	}
	if n := elected(func(l raft.LogStore, _ *guard) raft.LogStore { return l }); n < 10 {
		t.Errorf("elected %d times in a minute: raft gives up by itself by now, and guard need not end it, want at least 10", n)
	}
	if n := elected(func(l raft.LogStore, g *guard) raft.LogStore { return guardedLog{l, g} }); n != 1 {
		t.Errorf("with a guard it was elected %d times, want 1", n)
	}
}

// A firstTerm is a store that keeps the term that a node begins with.
type firstTerm struct{ *raft.InmemStore }

func (s firstTerm) SetUint64(key []byte, n uint64) error {
	if string(key) == termKey && n > 1 {
		return syscall.EIO
	}
	return s.InmemStore.SetUint64(key, n)
}

// TestGuardWithATermThatCannotBeWritten: that ends the whole process as raft is, which is seen
// in another one, and only raft's main loop with a guard.
func TestGuardWithATermThatCannotBeWritten(t *testing.T) {
	const bare = "MALLA_TEST_BARE_TERM"
	campaign := func(wrap func(raft.StableStore, *guard) raft.StableStore) {
		bubble(t, func(t *testing.T) {
			g := patient()
			stable := wrap(firstTerm{raft.NewInmemStore()}, g)
			_, trans := raft.NewInmemTransport("a")
			a := bareRaft(t, "a", 200*time.Millisecond, raft.NewInmemStore(), stable, trans, raft.Server{ID: "a", Address: "a"})
			select {
			case <-g.Failed():
			case <-time.After(time.Minute): // of the bubble's clock
				t.Fatal("nobody was told that the term cannot be written")
			}
			if err := a.Shutdown().Error(); err != nil || a.State() == raft.Leader {
				t.Errorf("raft is a %v and ends with %v, want it to be no %v", a.State(), err, raft.Leader)
			}
		})
	}
	if os.Getenv(bare) != "" {
		campaign(func(s raft.StableStore, _ *guard) raft.StableStore { return s })
		return
	}
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), bare+"=1")
	if out, err := cmd.CombinedOutput(); err == nil || !bytes.Contains(out, []byte("panic: failed to save current term")) {
		t.Errorf("raft bears it by now, and guardedStable need not end its main loop: %v\n%s", err, out)
	}
	campaign(func(s raft.StableStore, g *guard) raft.StableStore { return guardedStable{s, g} })
}

// A node whose first write fails asks at once whether the disk works again.
func TestGuardIsIdleWhenWriteReturns(t *testing.T) {
	for range 50_000 {
		g := &guard{timeout: never, failed: make(chan struct{})}
		if err := g.write("write", func() error { return syscall.EIO }); err == nil || !g.idle() {
			t.Fatalf("got %v and a write in progress, want an error and none", err)
		}
	}
}
