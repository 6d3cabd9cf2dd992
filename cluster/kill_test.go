package cluster

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"malla/cluster/transport"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/suite"
)

// TestKilledNodeReachesTheSameState kills two of three nodes in turn with SIGKILL, at random
// moments: every second time while entries are applied, else while a snapshot is written. The
// third one is never killed. In the end the states of all are the same, byte for byte, as they
// were at every index at which more than one of them looked.
func TestKilledNodeReachesTheSameState(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	o := newOverlay(t)
	o.change("state/spill.go", `var blockSize = .*`, "var blockSize = 2 << 10") // so that few finished jobs leave memory, too
	program := buildMember(t, "today", o.flags()...)
	const meshes = 10 // and not more kills in one: a state that grows is written less often
	for n := range meshes {
		t.Run(fmt.Sprint("mesh ", n), func(t *testing.T) { killInTurn(t, program, suite.Rand(t), 8) })
	}
}

func killInTurn(t *testing.T, program string, r *rand.Rand, kills int) {
	secret := transport.Generate()
	var mesh []*process
	for i := range 3 {
		p := newProcess(t, fmt.Sprint("n", i), secret.Text())
		if i > 0 {
			p.join = mesh[0].do("status").Gossip
		}
		p.start(program)
		p.ready()
		mesh = append(mesh, p)
	}
	survivor, victims := mesh[0], mesh[1:]
	survivor.join = victims[0].do("status").Gossip
	survivor.stop() // so that another one leads, until that is killed
	survivor.start(program)
	survivor.ready()
	if s := survivor.do("user worker"); s.Error != "" {
		t.Fatalf("got %q, want none", s.Error)
	}

	var working sync.WaitGroup
	var index atomic.Uint64 // of the survivor's state
	var refused atomic.Int64
	ended := make(chan struct{})
	end := sync.OnceFunc(func() { close(ended); working.Wait() })
	defer end()
	working.Go(func() {
		for n := 0; ; n++ {
			select {
			case <-ended:
				return
			default:
			}
			s := survivor.do(fmt.Sprint("work ", n, " ", n))
			if s.Error != "" { // the mesh was without a leader for long
				refused.Add(1)
			}
			index.Store(s.Index)
		}
	})

	began, cut := time.Now(), 0
	for n := range kills {
		p := victims[r.IntN(len(victims))]
		if n%2 == 0 {
			until := index.Load() + uint64(r.IntN(60))
			poll.Until(t, "the mesh goes on", func() error {
				if at := index.Load(); at < until {
					return fmt.Errorf("it is at %d, not at %d", at, until)
				}
				return nil
			})
		} else {
			p.writesSnapshot()
		}
		if p.kill(); len(p.unfinished()) > 0 {
			cut++
		}
		p.start(program)
		p.ready()
	}
	took := time.Since(began)
	// These members keep one entry behind a snapshot. One that was killed before it could confirm
	// entries may then need the leader's next snapshot (raft #205, #697), so the work goes on.
	beyond := index.Load() + 10
	for _, p := range victims {
		poll.Until(t, p.name+" follows again", func() error {
			if at := p.do("status").Index; at < beyond {
				return fmt.Errorf("it is at %d, not at %d", at, beyond)
			}
			return nil
		})
	}
	end()
	same(t, mesh)
	t.Logf("%d kills in %.1f s, which cut %d snapshots off; the state is at %d, and %d orders were refused", kills, took.Seconds(), cut, index.Load(), refused.Load())
	if cut == 0 {
		t.Error("no kill came while a snapshot was written")
	}
}

// unfinished are the snapshots that it is writing, or was when it was killed.
func (p *process) unfinished() []string {
	all, err := filepath.Glob(filepath.Join(p.dir, "cluster", "raft", "snapshots", "*.tmp"))
	if err != nil {
		p.t.Fatal(err)
	}
	return all
}

// writesSnapshot returns as soon as it does: that takes some milliseconds.
func (p *process) writesSnapshot() {
	p.t.Helper()
	timeout, tick := time.After(time.Minute), time.NewTicker(100*time.Microsecond)
	defer tick.Stop()
	for len(p.unfinished()) == 0 {
		select {
		case <-tick.C:
		case <-timeout:
			p.t.Fatalf("%s writes no snapshot", p.name)
		}
	}
}
