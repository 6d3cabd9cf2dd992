package cluster

import (
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"malla/cluster/state"
	"malla/node/nodetest/simnet"
)

func TestFSMStopsOnADamagedEntry(t *testing.T) {
	st := state.New()
	var reported error
	m := &fsm{state: st, committed: func(uint64, uint64) {}, configured: func() {}, fail: func(err error) { reported = err }}
	entry := func(name string) []byte {
		data, err := state.Encode("", user(name))
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	apply := func(index uint64, data []byte) applyResult {
		return m.Apply(&raft.Log{Index: index, Data: data}).(applyResult)
	}
	if got := apply(1, entry("ana")); got.err != nil || got.outcomes[0].Index != 1 {
		t.Fatalf("got %+v, want outcomes[0].Index 1", got)
	}
	if got := apply(2, entry("ana")); got.err != nil || !errors.Is(got.outcomes[0].Refusal, state.ErrConflict) || reported != nil {
		t.Fatalf("a refusal is nothing to stop at: %+v, %v", got, reported)
	}
	flipped := entry("ben")
	flipped[len(flipped)/2] ^= 1
	if got := apply(3, flipped); got.err == nil || !errors.Is(reported, state.ErrDamaged) {
		t.Fatalf("a flipped bit: %+v, %v, want err an error and %v", got, reported, state.ErrDamaged)
	}
	if got := apply(4, entry("cleo")); !errors.Is(got.err, errStopped) || st.Index() != 2 {
		t.Errorf("went on behind the damage: %+v at %d, want %v at 2", got, st.Index(), errStopped)
	}
	if _, err := m.Snapshot(); err == nil {
		t.Error("took a snapshot that lacks entries")
	}
}

func TestDamageIsReportedToTheOwner(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		n := m.up(1)[0]
		n.mayExit()
		if _, err := n.c.raft.apply(t.Context(), []byte("not an entry")); !errors.Is(err, state.ErrInternal) {
			t.Errorf("it was let into the log: %v", err)
		}
		if len(n.c.Fatal()) > 0 {
			t.Error("what is not in the log was reported")
		}
		n.c.raft.raft().Apply([]byte("not an entry"), time.Second) // reported is what it comes to
		select {
		case err := <-n.c.Fatal():
			if !errors.Is(err, state.ErrDamaged) {
				t.Errorf("got %v, want %v", err, state.ErrDamaged)
			}
		case <-time.After(10 * time.Second):
			t.Error("not reported")
		}
	})
}

// TestFSMDropsTheStateForALargeSnapshot, and has the owner start again, which reads it.
func TestFSMDropsTheStateForALargeSnapshot(t *testing.T) {
	var reported error
	m := &fsm{fail: func(err error) { reported = err }}
	m.stopAt(state.ErrNeedsEmptyState)
	if !errors.Is(reported, ErrRestart) {
		t.Errorf("reported is %v, want %v", reported, ErrRestart)
	}
	if _, err := m.Snapshot(); err == nil {
		t.Error("took a snapshot that is older than the one on the disk")
	}
}
