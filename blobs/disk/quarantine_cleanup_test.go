package disk

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/blobstest"
)

// condemn moves the chunk with that data to quarantine.
func condemn(t *testing.T, s *Store, data []byte) blobs.Ref {
	t.Helper()
	ref := put(t, s, data)
	s.verified.forget(ref)
	s.read = func(*os.File, []byte, int64) (int, error) { return 0, syscall.EIO }
	defer func() { s.read = (*os.File).ReadAt }()
	if _, err := s.Open(t.Context(), ref); !errors.Is(err, blobs.ErrCorrupt) {
		t.Fatalf("open = %v, want ErrCorrupt", err)
	}
	return ref
}

// TestQuarantineIsCleared of what is old, but never of what may be the only copy.
func TestQuarantineIsCleared(t *testing.T) {
	s := openStore(t, Config{})
	healed, lost, newest := blobstest.Bytes(1000, 1), blobstest.Bytes(1000, 2), blobstest.Bytes(1000, 3)
	gone := condemn(t, s, healed)
	stays := []blobs.Ref{condemn(t, s, lost), condemn(t, s, newest)}
	put(t, s, healed)
	put(t, s, newest)
	in := func(ref blobs.Ref) int {
		found, _ := filepath.Glob(filepath.Join(s.quarantineDir(), ref.String()+".*"))
		return len(found)
	}
	if err := s.clearQuarantine(t.Context(), time.Now()); err != nil || in(gone) != 1 {
		t.Errorf("what was damaged just now is kept %d times: %v, want once", in(gone), err)
	}
	if err := s.clearQuarantine(t.Context(), time.Now().Add(31*24*time.Hour)); err != nil {
		t.Error(err)
	}
	if in(gone) != 0 {
		t.Error("an old damaged copy of a chunk that is whole stays for ever")
	}
	for _, ref := range stays {
		if in(ref) != 1 {
			t.Error("the only copy of a chunk was removed, or the newest that people may look at")
		}
	}
}

// TestQuarantineDropsAbandonedChunks: else a file that its owner deleted lies there
// for ever.
func TestQuarantineDropsAbandonedChunks(t *testing.T) {
	s := openStore(t, Config{})
	data := blobstest.Bytes(1000, 1)
	ref := condemn(t, s, data)
	put(t, s, data)
	if gone, err := s.Remove(t.Context(), ref, time.Now().Add(time.Minute)); !gone || err != nil {
		t.Fatalf("removed: %v, %v", gone, err)
	}
	if left := filesIn(t, s.quarantineDir()); len(left) > 0 {
		t.Errorf("in quarantine: %v, want none", left)
	}
}

func TestQuarantineCleanupNeedsAnIntactCopyOfTheSameChunk(t *testing.T) {
	s := openStore(t, Config{})
	refs := map[string]blobs.Ref{}
	for _, name := range []string{"damaged again", "healed", "deleted", "newest"} {
		refs[name] = condemn(t, s, []byte(name))
		put(t, s, []byte(name))
	}
	truncateChunk(t, s, refs["damaged again"], 3)
	copies := func(name string) int {
		found, _ := filepath.Glob(filepath.Join(s.quarantineDir(), refs[name].String()+".*"))
		return len(found)
	}
	_, recent := s.Remove(t.Context(), refs["healed"], time.Now().AddDate(0, 0, -1)) // it was used since
	_, unused := s.Remove(t.Context(), refs["deleted"], time.Now().AddDate(0, 0, 1))
	if err := errors.Join(recent, unused, s.clearQuarantine(t.Context(), time.Now().AddDate(0, 0, 29))); err != nil || copies("healed") != 1 {
		t.Errorf("after 29 days: got %d copies, %v, want 1", copies("healed"), err)
	}
	if err := s.clearQuarantine(t.Context(), time.Now().AddDate(0, 0, 31)); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]int{"damaged again": 2, "healed": 0, "deleted": 0, "newest": 1} {
		if got := copies(name); got != want {
			t.Errorf("%s: got %d copies in quarantine, want %d", name, got, want)
		}
	}
}
