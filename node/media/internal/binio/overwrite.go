package binio

import (
	"bytes"
	"cmp"
	"io"
	"sort"
)

// An Overwriter changes a file from its start to its end, in place. What would overwrite unread bytes waits in memory, so it needs
// as much of that as the file grows.
type Overwriter struct {
	in      *Reader
	out     io.WriterAt
	read    int64 // offset in the old file
	written int64 // and in the new one
	waiting bytes.Buffer
	buffer  []byte
	err     error

	shifts []shift
}

// A shift says by how much the bytes from an offset of the old file have moved.
type shift struct{ from, by int64 }

// NewOverwriter returns an Overwriter for f, which r reads.
func NewOverwriter(f io.WriterAt, r *Reader) *Overwriter {
	return &Overwriter{in: r, out: f, shifts: []shift{{}}}
}

// At returns the size of the new file so far.
func (o *Overwriter) At() int64 { return o.written + int64(o.waiting.Len()) }

// Err returns the first error of the file.
func (o *Overwriter) Err() error { return cmp.Or(o.err, o.in.Err) }

// Keep copies the old file up to an offset.
func (o *Overwriter) Keep(to int64) {
	const step = 1 << 20
	if o.waiting.Len() == 0 && o.written == o.read && to > o.read {
		o.read, o.written = to, to
	}
	for o.read < to && o.Err() == nil {
		o.put(o.Take(min(step, to-o.read)))
	}
}

// Take removes the next n bytes of the old file, and returns them until the next call.
func (o *Overwriter) Take(n int64) []byte {
	if int64(cap(o.buffer)) < n {
		o.buffer = make([]byte, n)
	}
	data := o.in.ReadInto(o.buffer[:n], o.read)
	if o.read += n; int64(len(data)) < n {
		o.err = cmp.Or(o.Err(), io.ErrUnexpectedEOF)
	}
	return data
}

// Put adds bytes in place of those that were taken.
func (o *Overwriter) Put(data []byte) {
	o.put(data)
	if by := o.At() - o.read; by != o.shifts[len(o.shifts)-1].by {
		o.shifts = append(o.shifts, shift{o.read, by})
	}
}

func (o *Overwriter) put(data []byte) {
	const worthWriting = 256 << 10
	o.waiting.Write(data)
	if n := min(int64(o.waiting.Len()), o.read-o.written); n >= worthWriting {
		o.flush(int(n))
	}
}

func (o *Overwriter) flush(n int) {
	if data := o.waiting.Next(n); o.Err() == nil {
		_, o.err = o.out.WriteAt(data, o.written)
	}
	o.written += int64(n)
}

// Moved returns the new offset of a byte that was kept, or was the first of those taken.
func (o *Overwriter) Moved(at int64) int64 {
	i := sort.Search(len(o.shifts), func(i int) bool { return o.shifts[i].from > at })
	return at + o.shifts[max(0, i-1)].by
}

// Finish copies the rest. The caller cuts the file at the returned size.
func (o *Overwriter) Finish() (size int64, err error) {
	o.Keep(o.in.Size)
	o.flush(o.waiting.Len())
	return o.written, o.Err()
}
