package worker

import (
	"io"
	"sync"

	"malla/node/input"
)

// A reservation holds disk space for an output. It shrinks while that is written, or the disk would count those bytes twice.
// A nil reservation holds nothing.
type reservation struct {
	slice int64 // bytes

	mu       sync.Mutex // guards the fields below
	releases []func()   // one for each slice that is still held
	released int64      // bytes
}

// reserve returns [blobs.ErrFull] if the disk lacks that many bytes.
func reserve(disk input.Disk, bytes int64) (*reservation, error) {
	const smallestSlice, mostSlices = 32 << 20, 32
	slices := min(1+bytes/smallestSlice, mostSlices)
	r := &reservation{slice: (bytes + slices - 1) / slices}
	for range slices {
		release, err := disk.Reserve(r.slice)
		if err != nil {
			r.release()
			return nil, err
		}
		r.releases = append(r.releases, release)
	}
	return r, nil
}

// shrink releases the space of the bytes that the output has by now.
func (r *reservation) shrink(written int64) {
	if r != nil {
		r.releaseWhile(func() bool { return r.released+r.slice <= written })
	}
}

// release may be called more than once.
func (r *reservation) release() {
	if r != nil {
		r.releaseWhile(func() bool { return true })
	}
}

func (r *reservation) releaseWhile(more func() bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for len(r.releases) > 0 && more() {
		r.releases[0]()
		r.releases, r.released = r.releases[1:], r.released+r.slice
	}
}

// A reservingWriter reserves only what it writes, for a file whose size is not known. A generous estimate would take
// gigabytes from other work.
type reservingWriter struct {
	to   io.Writer
	disk input.Disk
}

func (w reservingWriter) Write(p []byte) (int, error) {
	release, err := w.disk.Reserve(int64(len(p)))
	if err != nil {
		return 0, err
	}
	defer release()
	return w.to.Write(p)
}
