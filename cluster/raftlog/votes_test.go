package raftlog

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// crashing is a store whose process dies before the write number left.
type crashing struct {
	raft.StableStore
	left int
}

var errCrash = errors.New("crash")

func (s *crashing) write(f func() error) error {
	if s.left--; s.left < 0 {
		return errCrash
	}
	return f()
}

func (s *crashing) Set(k, v []byte) error {
	return s.write(func() error { return s.StableStore.Set(k, v) })
}

func (s *crashing) SetUint64(k []byte, v uint64) error {
	return s.write(func() error { return s.StableStore.SetUint64(k, v) })
}

// persistVote does what raft does.
func persistVote(s raft.StableStore, term uint64, candidate string) error {
	if err := s.SetUint64([]byte(voteTermKey), term); err != nil {
		return err
	}
	return s.Set([]byte(voteCandKey), []byte(candidate))
}

// TestVoteIsOneRecord crashes at each write of a vote. Raft's own way of
// writing is run too, to show that the test can fail (raft issue #661).
func TestVoteIsOneRecord(t *testing.T) {
	torn := func(wrap func(raft.StableStore) raft.StableStore) bool {
		for crash := range 3 {
			bolt, err := raftboltdb.NewBoltStore(filepath.Join(t.TempDir(), "db"))
			if err != nil {
				t.Fatal(err)
			}
			if err := persistVote(wrap(bolt), 4, "a"); err != nil {
				t.Fatal(err)
			}
			persistVote(wrap(&crashing{bolt, crash}), 5, "b")
			after := wrap(bolt) // the next run
			term, err := after.GetUint64([]byte(voteTermKey))
			if err != nil {
				t.Fatal(err)
			}
			candidate, err := after.Get([]byte(voteCandKey))
			if err != nil {
				t.Fatal(err)
			}
			if vote := string(rune('0'+term)) + string(candidate); vote != "4a" && vote != "5b" {
				return true
			}
			if err := bolt.Close(); err != nil {
				t.Fatal(err)
			}
		}
		return false
	}
	if torn(func(s raft.StableStore) raft.StableStore { return &voteStore{StableStore: s} }) {
		t.Error("after a crash a vote has a new term and an old candidate")
	}
	if !torn(func(s raft.StableStore) raft.StableStore { return s }) {
		t.Error("raft writes votes as one record by now: voteStore may go")
	}
}

func TestVoteIsMissingFromANewStore(t *testing.T) {
	bolt, err := raftboltdb.NewBoltStore(filepath.Join(t.TempDir(), "db"))
	if err != nil {
		t.Fatal(err)
	}
	defer bolt.Close()
	s := &voteStore{StableStore: bolt}
	if _, err := s.GetUint64([]byte(voteTermKey)); err == nil || err.Error() != "not found" {
		t.Errorf("raft expects «not found», not %v", err)
	}
	if _, err := s.Get([]byte(voteCandKey)); err == nil || err.Error() != "not found" {
		t.Errorf("raft expects «not found», not %v", err)
	}
	if err := s.SetUint64([]byte("CurrentTerm"), 9); err != nil {
		t.Fatal(err)
	}
	if got, err := s.GetUint64([]byte("CurrentTerm")); err != nil || got != 9 {
		t.Errorf("other numbers pass through: %d, %v, want 9", got, err)
	}
}
