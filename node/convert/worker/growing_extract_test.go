package worker

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"malla/blobs"
)

func TestGrowingExtractEndsOnlyWhenItsWriterSaysSo(t *testing.T) {
	stopped := errors.New("the upload has stopped")
	for end, want := range map[error]error{io.EOF: nil, stopped: stopped} {
		synctest.Test(t, func(t *testing.T) {
			x := &growingExtract{path: filepath.Join(t.TempDir(), "growing"), grown: make(chan struct{})}
			file, err := os.Create(x.path)
			if err != nil {
				t.Fatal(err)
			}
			defer file.Close()
			r, err := x.open(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer r.Close()
			go func() {
				for _, part := range []string{"one ", "two"} {
					io.WriteString(growth{file, x}, part)
					synctest.Wait()
				}
				x.grow(0, end)
			}()
			if got, err := io.ReadAll(r); string(got) != "one two" || err != want || x.complete() != (want == nil) {
				t.Errorf("got %q, %v, want both parts, and %v", got, err, want)
			}
		})
	}
}

func TestGrowingExtractReservesOnlyWhatItWrites(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "growing"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	x, free := &growingExtract{grown: make(chan struct{})}, int64(5)
	g := reservingWriter{growth{file, x}, diskFunc(func(n int64) (func(), error) {
		if n > free {
			return nil, blobs.ErrFull
		}
		free -= n
		return func() { free += n }, nil
	})}
	if _, err := io.WriteString(g, "fits"); err != nil || free != 5 {
		t.Errorf("got %v and %d free bytes, want a write that keeps no reservation", err, free)
	}
	if _, err := io.WriteString(g, "too long"); !errors.Is(err, blobs.ErrFull) || x.size != 4 {
		t.Errorf("got %v and %d bytes, want %v and nothing more written", err, x.size, blobs.ErrFull)
	}
}
