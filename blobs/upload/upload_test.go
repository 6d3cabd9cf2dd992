package upload

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/iotest"
	"time"

	"malla/blobs"
	"malla/blobs/blobstest"
	"malla/node/nodetest/suite"
)

func create(t testing.TB, s *Store, size int64) string {
	t.Helper()
	i, err := s.Create(t.Context(), Params{Owner: "ana", Size: size, Meta: map[string]string{"filename": "a.mp4"}})
	if err != nil {
		t.Fatal(err)
	}
	return i.ID
}

func appendAll(t testing.TB, s *Store, id string, offset int64, data []byte) {
	t.Helper()
	n, err := s.Append(t.Context(), id, offset, bytes.NewReader(data), nil)
	if err != nil || n != int64(len(data)) {
		t.Fatalf("append at %d = %d, %v, want n %v", offset, n, err, int64(len(data)))
	}
}

func offset(t testing.TB, s *Store, id string) int64 {
	t.Helper()
	i, err := s.Get(id)
	if err != nil {
		t.Fatal(err)
	}
	return i.Offset
}

func TestUploadGoesOnAfterEachRestart(t *testing.T) {
	suite.Slow(t)
	const size = 3*blobs.ChunkSize + 4321
	data := blobstest.Bytes(size, 1)
	d, dir := newFolder(t), t.TempDir()
	id := create(t, openStore(t, d, dir), size)
	for _, end := range []int64{1000, 5_000_000, blobs.ChunkSize, blobs.ChunkSize + 1, 3 * blobs.ChunkSize, size - 1, size} {
		s := openStore(t, d, dir)
		i, err := s.Get(id)
		if err != nil {
			t.Fatal(err)
		}
		if i.Owner != "ana" || i.Size != size || i.Meta["filename"] != "a.mp4" {
			t.Errorf("after a restart: %+v, want Owner \"ana\" and Size %v and Meta[\"filename\"] \"a.mp4\"", i, size)
		}
		appendAll(t, s, id, i.Offset, data[i.Offset:end])
		if got := offset(t, s, id); got != end {
			t.Fatalf("offset = %d, want %d", got, end)
		}
	}
	s := openStore(t, d, dir)
	blob, err := s.Finish(t.Context(), id)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(d.content(t, blob), data) {
		t.Error("the bytes came back different")
	}
	s = openStore(t, d, dir)
	if again, err := s.Finish(t.Context(), id); err != nil || again != blob {
		t.Errorf("finish after a restart = %+v, %v, want again %+v", again, err, blob)
	}
	if err := s.Forget(id); err != nil {
		t.Fatal(err)
	}
	wantEmpty(t, dir)
	wantNothingReserved(t, d)
}

func TestUploadLosesNothingWhenTheConnectionBreaks(t *testing.T) {
	const size = blobs.ChunkSize + 500_000
	data := blobstest.Bytes(size, 1)
	d := newFolder(t)
	s := openStore(t, d, t.TempDir())
	id := create(t, s, size)
	for _, end := range []int64{100, 3_000_000, blobs.ChunkSize + 7} {
		at := offset(t, s, id)
		r := io.MultiReader(bytes.NewReader(data[at:end]), iotest.ErrReader(io.ErrUnexpectedEOF))
		if n, err := s.Append(t.Context(), id, at, r, nil); n != end-at || !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Fatalf("append = %d, %v, want n %v and %v", n, err, end-at, io.ErrUnexpectedEOF)
		}
	}
	appendAll(t, s, id, offset(t, s, id), data[offset(t, s, id):])
	blob, err := s.Finish(t.Context(), id)
	if err != nil || !bytes.Equal(d.content(t, blob), data) {
		t.Errorf("finish: %v", err)
	}
}

func TestUploadDistrustsUnsyncedBytes(t *testing.T) {
	const size = 1_000_000
	data := blobstest.Bytes(size, 1)
	for _, c := range []struct {
		name string
		harm func(t *testing.T, path string)
		want int64 // offset afterwards
	}{
		{"bytes behind the ones that were acknowledged", func(t *testing.T, path string) {
			f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
			if err != nil {
				t.Fatal(err)
			}
			f.WriteString("garbage of a write that was cut by power")
			f.Close()
		}, 400_000},
		{"the part is shorter", func(t *testing.T, path string) { os.Truncate(path, 1234) }, 0},
		{"the part is gone", func(t *testing.T, path string) { os.Remove(path) }, 0},
		{"the part has other bytes", func(t *testing.T, path string) {
			os.WriteFile(path, make([]byte, 400_000), 0o600)
		}, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			d, dir := newFolder(t), t.TempDir()
			s := openStore(t, d, dir)
			id := create(t, s, size)
			appendAll(t, s, id, 0, data[:400_000])
			c.harm(t, s.part(id, 0))
			s = openStore(t, d, dir)
			if got := offset(t, s, id); got != c.want {
				t.Fatalf("offset = %d, want %d", got, c.want)
			}
			appendAll(t, s, id, c.want, data[c.want:])
			blob, err := s.Finish(t.Context(), id)
			if err != nil || !bytes.Equal(d.content(t, blob), data) {
				t.Errorf("finish: %v", err)
			}
		})
	}
}

func TestJournalIgnoresATornLine(t *testing.T) {
	const size = 1_000_000
	data := blobstest.Bytes(size, 1)
	d, dir := newFolder(t), t.TempDir()
	s := openStore(t, d, dir)
	id := create(t, s, size)
	appendAll(t, s, id, 0, data[:300_000])
	appendAll(t, s, id, 300_000, data[300_000:600_000])
	journal, err := os.ReadFile(s.journal(id))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(s.journal(id), int64(len(journal)-9)); err != nil {
		t.Fatal(err)
	}
	s = openStore(t, d, dir)
	if got := offset(t, s, id); got != 300_000 {
		t.Fatalf("offset = %d, want 300000", got)
	}
	appendAll(t, s, id, 300_000, data[300_000:])
	s = openStore(t, d, dir)
	blob, err := s.Finish(t.Context(), id)
	if err != nil || !bytes.Equal(d.content(t, blob), data) {
		t.Errorf("finish: %v", err)
	}
}

func TestOffsetMovesBackAfterAFailedSpread(t *testing.T) {
	suite.Slow(t)
	const size = 2*blobs.ChunkSize + 1000
	data := blobstest.Bytes(size, 1)
	for fail := 1; fail <= 4; fail++ {
		d := newFolder(t)
		s := openStore(t, d, t.TempDir())
		id := create(t, s, size)
		d.spread = func(_ blobs.Ref, n int) error {
			if n == fail {
				return blobs.ErrUnavailable
			}
			return nil
		}
		failures := 0
		var blob blobs.Blob
		for blob.Size == 0 {
			if failures > 1 {
				t.Fatalf("spread %d failed once, the upload twice: got %v, want at most 1", fail, failures)
			}
			at := offset(t, s, id)
			_, err := s.Append(t.Context(), id, at, bytes.NewReader(data[at:]), nil)
			if err == nil {
				blob, err = s.Finish(t.Context(), id)
			}
			if err != nil {
				failures++
				if !errors.Is(err, blobs.ErrUnavailable) {
					t.Fatalf("got %v, want %v", err, blobs.ErrUnavailable)
				}
			}
		}
		if failures != 1 || !bytes.Equal(d.content(t, blob), data) {
			t.Errorf("after spread %d failed: %d failures, or other bytes", fail, failures)
		}
		wantNothingReserved(t, d)
	}
}

func TestOffsetKeepsAcknowledgedBytes(t *testing.T) {
	suite.Slow(t)
	const size = blobs.ChunkSize + 1000
	data := blobstest.Bytes(size, 1)
	for _, restart := range []bool{false, true} {
		d, dir := newFolder(t), t.TempDir()
		s := openStore(t, d, dir)
		id := create(t, s, size)
		again := func(want int64) {
			t.Helper()
			if restart {
				s = openStore(t, d, dir)
			}
			if got := offset(t, s, id); got != want {
				t.Fatalf("goes on at %d, %d bytes were acknowledged", got, want)
			}
		}
		fail := func(fail bool) {
			d.spread = func(blobs.Ref, int) error {
				if fail {
					return blobs.ErrUnavailable
				}
				return nil
			}
		}
		appendAll(t, s, id, 0, data[:500_000])
		for range 2 {
			fail(true)
			if _, err := s.Append(t.Context(), id, 500_000, bytes.NewReader(data[500_000:]), nil); !errors.Is(err, blobs.ErrUnavailable) {
				t.Fatalf("append = %v, want ErrUnavailable", err)
			}
			again(500_000)
		}
		fail(false)
		appendAll(t, s, id, 500_000, data[500_000:])
		for range 2 {
			fail(true)
			if _, err := s.Finish(t.Context(), id); !errors.Is(err, blobs.ErrUnavailable) {
				t.Fatalf("finish = %v, want ErrUnavailable", err)
			}
			again(size)
		}
		fail(false)
		gone, cancel := context.WithCancel(t.Context())
		cancel() // who sent it has hung up
		blob, err := s.Finish(gone, id)
		if err != nil || !bytes.Equal(d.content(t, blob), data) {
			t.Errorf("finish: %v", err)
		}
		if parts, _ := filepath.Glob(filepath.Join(dir, "*.part")); len(parts) > 0 {
			t.Errorf("left behind: %v, want none", parts)
		}
	}
}

func TestUploadRefusals(t *testing.T) {
	d := newFolder(t)
	s := openStore(t, d, t.TempDir())
	id := create(t, s, 1000)
	appendAll(t, s, id, 0, make([]byte, 400))
	for _, c := range []struct {
		name string
		do   func() error
		want error
	}{
		{"another offset", func() error {
			_, err := s.Append(t.Context(), id, 0, bytes.NewReader(make([]byte, 10)), nil)
			return err
		}, ErrOffset},
		{"an upload that does not exist", func() error {
			_, err := s.Append(t.Context(), "../../etc/passwd", 0, bytes.NewReader(nil), nil)
			return err
		}, ErrNotFound},
		{"finished too early", func() error { _, err := s.Finish(t.Context(), id); return err }, ErrIncomplete},
		{"a second length", func() error { return s.DeclareLength(t.Context(), id, 2000) }, ErrOffset},
		{"an impossible size", func() error {
			_, err := s.Create(t.Context(), Params{Size: blobs.MaxBlobSize + 1})
			return err
		}, blobs.ErrTooLarge},
		{"more bytes than announced", func() error {
			_, err := s.Append(t.Context(), id, 400, bytes.NewReader(make([]byte, 601)), nil)
			return err
		}, blobs.ErrTooLarge},
	} {
		if err := c.do(); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", c.name, err, c.want)
		}
	}
	if _, err := s.Create(t.Context(), Params{ID: "../x", Size: 1}); err == nil {
		t.Error("an id that is a path was taken")
	}
	if _, err := s.Create(t.Context(), Params{ID: NewID(), Size: 1}); err != nil {
		t.Errorf("a valid id: got %v, want an upload", err)
	}
}

func TestUploadTakesOneWriterAtATime(t *testing.T) {
	s := openStore(t, newFolder(t), t.TempDir())
	id := create(t, s, 10)
	r, w := io.Pipe()
	first := make(chan error)
	go func() {
		_, err := s.Append(t.Context(), id, 0, r, nil)
		first <- err
	}()
	if _, err := w.Write([]byte("hello")); err != nil { // the first append reads
		t.Fatal(err)
	}
	if _, err := s.Append(t.Context(), id, 0, bytes.NewReader([]byte("other")), nil); !errors.Is(err, ErrBusy) {
		t.Errorf("second append = %v, want ErrBusy", err)
	}
	if err := s.Discard(t.Context(), id); !errors.Is(err, ErrBusy) {
		t.Errorf("discard = %v, want ErrBusy", err)
	}
	w.Close()
	if err := <-first; err != nil {
		t.Error(err)
	}
	if got := offset(t, s, id); got != 5 {
		t.Errorf("offset = %d, want 5", got)
	}
}

func TestDiscardLeavesNothing(t *testing.T) {
	d, dir := newFolder(t), t.TempDir()
	s := openStore(t, d, dir)
	id := create(t, s, 3*blobs.ChunkSize)
	appendAll(t, s, id, 0, blobstest.Bytes(blobs.ChunkSize+1000, 1))
	if err := s.Discard(t.Context(), id); err != nil {
		t.Fatal(err)
	}
	wantEmpty(t, dir)
	wantEmpty(t, d.dir)
	if _, err := s.Get(id); !errors.Is(err, ErrNotFound) {
		t.Errorf("get = %v, want %v", err, ErrNotFound)
	}
}

func TestUploadThatIsOldIsConfirmedBeforeFinish(t *testing.T) {
	d := newFolder(t)
	s := openStore(t, d, t.TempDir())
	s.cfg.ConfirmAfter = time.Nanosecond
	data := blobstest.Bytes(blobs.ChunkSize+1, 1)
	id := create(t, s, int64(len(data)))
	appendAll(t, s, id, 0, data)
	if _, err := s.Finish(t.Context(), id); err != nil {
		t.Fatal(err)
	}
	if len(d.confirmed) != 1 || d.confirmed[0] != blobs.RefOf(data[:blobs.ChunkSize]) {
		t.Errorf("confirmed %v", d.confirmed)
	}
}

// TestAnotherNodeRestoresASnapshot: the chunks of the first node may have too few copies by then, and
// that node must not be able to discard them.
func TestAnotherNodeRestoresASnapshot(t *testing.T) {
	const size = 2*blobs.ChunkSize + 10
	data := blobstest.Bytes(size, 1)
	d := newFolder(t)
	a, dir := openStore(t, d, t.TempDir()), t.TempDir()
	id := create(t, a, size)
	appendAll(t, a, id, 0, data[:blobs.ChunkSize+10])
	from, err := a.Get(id)
	if err != nil {
		t.Fatal(err)
	}
	from.Generation = 2
	if err := openStore(t, d, dir).Restore(from); err != nil {
		t.Fatal(err)
	}
	b := openStore(t, d, dir)
	if i, err := b.Get(id); err != nil || i.Offset != blobs.ChunkSize || i.Generation != 2 || i.Meta["filename"] != "a.mp4" || !i.Created.Equal(from.Created) {
		t.Fatalf("restored as %+v, %v", i.Info, err)
	}
	appendAll(t, b, id, blobs.ChunkSize, data[blobs.ChunkSize:])
	blob, err := b.Finish(t.Context(), id)
	if err != nil || !bytes.Equal(d.content(t, blob), data) {
		t.Fatalf("finish: %v, or other bytes", err)
	}
	if want := []blobs.Ref{blobs.RefOf(data[:blobs.ChunkSize])}; !slices.Equal(d.confirmed, want) {
		t.Errorf("confirmed are %v, want %v", d.confirmed, want)
	}
	if err := a.Discard(t.Context(), id); err != nil {
		t.Fatal(err)
	}
	if len(d.discarded) != 1 || len(d.discarded[d.confirmedBy]) > 0 {
		t.Errorf("discarded %v, confirmed by %q: the two nodes must use different names", d.discarded, d.confirmedBy)
	}
}

// TestJournalRestoredWithoutItsEndIsDamaged: only its last chunk has the state of the hash.
func TestJournalRestoredWithoutItsEndIsDamaged(t *testing.T) {
	d, dir := newFolder(t), t.TempDir()
	s := openStore(t, d, dir)
	from := Snapshot{Info: Info{ID: "a", Size: -1, Generation: 2}, Chunks: make([]blobs.Ref, 2), Stored: 2 * blobs.ChunkSize, Hash: []byte("state")}
	if err := s.Restore(from); err != nil {
		t.Fatal(err)
	}
	journal, err := os.ReadFile(s.journal("a"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(s.journal("a"), bytes.Join(bytes.SplitAfter(journal, []byte("\n"))[:2], nil), 0o600); err != nil {
		t.Fatal(err)
	}
	if i, err := openStore(t, d, dir).Get("a"); !errors.Is(err, ErrNotFound) {
		t.Errorf("it continues at %d: %v, want %v", i.Offset, err, ErrNotFound)
	}
}

func FuzzReadJournal(f *testing.F) {
	size := int64(5)
	whole, err := encode(
		entry{Create: &created{Owner: "ana", Size: -1}}, entry{Length: &size}, entry{Take: &handler{2, "b", true}},
		entry{Chunk: &chunkDone{Len: blobs.ChunkSize, Whole: []byte("state")}}, entry{Promise: []byte(`{"gen":3}`)},
		entry{Part: &partOnDisk{Chunk: 1, Len: 5}}, entry{Done: &blobs.Blob{Size: blobs.ChunkSize}}, entry{Named: &Named{"m", "a.mp4"}},
	)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(whole)
	f.Add(whole[:len(whole)-2])
	f.Add([]byte("\n00000000 \n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		var st state
		n, err := readJournal(bytes.NewReader(data), func(e entry) error { st.apply(e); return nil })
		if err != nil || n > int64(len(data)) || n > 0 && data[n-1] != '\n' {
			t.Fatalf("entries end at %d of %d: %v", n, len(data), err)
		}
		if shared, _ := sharedEntries(bytes.NewReader(data[:n])); len(shared) != st.lines || st.size < 0 {
			t.Fatalf("%d entries are shared of %+v, want length %v and size at least 0", len(shared), st, st.lines)
		}
	})
}
