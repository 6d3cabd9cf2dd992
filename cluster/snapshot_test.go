package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"testing"

	"malla/cluster/state"
	"malla/node/nodetest/simnet"
)

// memorySink is a snapshot that stays in memory.
type memorySink struct {
	bytes.Buffer
	closed, canceled bool
}

func (s *memorySink) ID() string    { return "memory" }
func (s *memorySink) Close() error  { s.closed = true; return nil }
func (s *memorySink) Cancel() error { s.canceled = true; return nil }

// crowd is a state with so many users.
func crowd(t *testing.T, users int) *state.State {
	st := state.New()
	for i := range users {
		entry, err := state.Encode("", user(fmt.Sprint("user", i)))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := st.Apply(uint64(i+1), entry); err != nil {
			t.Fatal(err)
		}
	}
	return st
}

func TestSnapshotsArePacked(t *testing.T) {
	st := crowd(t, 500)
	var plain bytes.Buffer
	var packed memorySink
	if err := errors.Join(st.Snapshot().Write(&plain), fsmSnapshot{Snapshot: st.Snapshot()}.Persist(&packed)); err != nil {
		t.Fatal(err)
	}
	if !packed.closed || packed.canceled || packed.Len()*4 > plain.Len() {
		t.Errorf("%d bytes of %d, closed: %v", packed.Len(), plain.Len(), packed.closed)
	}
	for name, written := range map[string][]byte{"packed": packed.Bytes(), "plain, as it was at first": plain.Bytes()} {
		if got, err := rewritten(written); err != nil || !bytes.Equal(got, plain.Bytes()) {
			t.Errorf("%s: another state came back (%v)", name, err)
		}
		for at := 0; at < len(written)-8; at += len(written)/50 + 1 { // what follows is a checksum of the packing
			hurt := bytes.Clone(written)
			hurt[at] ^= 4
			// The packing may then point at the same text in another place.
			if got, err := rewritten(hurt); err == nil && !bytes.Equal(got, plain.Bytes()) {
				t.Errorf("%s: a flipped bit in byte %d of %d was not noticed", name, at, len(written))
			}
		}
	}
}

// rewritten restores a snapshot and writes that state again.
func rewritten(snapshot []byte) ([]byte, error) {
	st := state.New()
	if err := restore(st, bytes.NewReader(snapshot)); err != nil {
		return nil, err
	}
	var again bytes.Buffer
	err := st.Snapshot().Write(&again)
	return again.Bytes(), err
}

// TestSnapshotOfALargeStateIsWrittenLessOften: else a mesh with millions of records that
// is written to would write them again and again.
func TestSnapshotOfALargeStateIsWrittenLessOften(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		n := m.add("n0")
		n.change = func(c *Config) { c.Limits = Limits{Snapshot: 2} }
		m.start(n)
		n.ready()
		const due = 100
		var sink memorySink
		var plain bytes.Buffer
		if err := crowd(t, due*recordsPerEntry).Snapshot().Write(&plain); err != nil {
			t.Fatal(err)
		}
		if err := n.c.raft.fsm.Restore(io.NopCloser(&plain)); err != nil {
			t.Fatal(err)
		}
		picture, err := n.c.raft.fsm.Snapshot()
		if err := errors.Join(err, picture.Persist(&sink)); err != nil {
			t.Fatal(err)
		}
		if got := n.c.raft.raft().ReloadableConfig().SnapshotThreshold; got != due {
			t.Errorf("the next snapshot is due after %d entries, want %d", got, due)
		}
	})
}
