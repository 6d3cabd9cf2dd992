package worker

import (
	"errors"
	"testing"

	"malla/blobs"
)

type diskFunc func(n int64) (release func(), err error)

func (f diskFunc) Reserve(n int64) (func(), error) { return f(n) }

func TestReservationShrinksWhileItsOutputGrows(t *testing.T) {
	const all = 3_200_000_000
	free := int64(all)
	disk := diskFunc(func(n int64) (func(), error) {
		if n > free {
			return nil, blobs.ErrFull
		}
		free -= n
		return func() { free += n }, nil
	})
	if _, err := reserve(disk, all+1); !errors.Is(err, blobs.ErrFull) || free != all {
		t.Fatalf("too much: got %v and %d free bytes, want %v and nothing held", err, free, blobs.ErrFull)
	}

	r, err := reserve(disk, all)
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct{ written, free int64 }{{0, 0}, {all / 2, all / 2}, {1, all / 2}, {all - 1, all * 31 / 32}} {
		r.shrink(step.written)
		if free != step.free {
			t.Errorf("after %d bytes: got %d free, want %d", step.written, free, step.free)
		}
	}
	r.release()
	r.release()
	if free != all {
		t.Errorf("got %d free bytes at the end, want %d", free, int64(all))
	}
}
