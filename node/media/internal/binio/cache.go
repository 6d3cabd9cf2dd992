package binio

import (
	"io"
	"sync"
)

// NewBuffered returns a buffered reader, for a file that is read in many small steps.
func NewBuffered(f io.ReaderAt, size int64) *Reader {
	return &Reader{Source: &pageCache{from: f}, Size: size}
}

// Release returns the buffers of a reader from [NewBuffered] to the pool.
func (r *Reader) Release() {
	c := r.Source.(*pageCache)
	for i, one := range c.kept {
		if one.data != nil {
			PutPage((*[PageSize]byte)(one.data[:PageSize]))
		}
		c.kept[i] = page{}
	}
}

// A pageCache reads a file in pages and caches the last few, since headers are read in many small
// steps. It is not safe for concurrent use.
type pageCache struct {
	from io.ReaderAt
	kept [4]page
	next int // index of the page to replace next
}

type page struct {
	at   int64
	data []byte // nil if not read yet
	err  error  // error that follows data
}

func (c *pageCache) ReadAt(b []byte, at int64) (n int, err error) {
	for n < len(b) {
		one := c.page((at + int64(n)) / PageSize * PageSize)
		within := at + int64(n) - one.at
		if within >= int64(len(one.data)) {
			return n, one.err
		}
		n += copy(b[n:], one.data[within:])
	}
	return n, nil
}

func (c *pageCache) page(at int64) *page {
	for i := range c.kept {
		if c.kept[i].data != nil && c.kept[i].at == at {
			return &c.kept[i]
		}
	}
	one := &c.kept[c.next]
	c.next = (c.next + 1) % len(c.kept)
	if one.data == nil {
		one.data = GetPage()[:]
	}
	n, err := c.from.ReadAt(one.data[:PageSize], at)
	if err == nil && n < PageSize {
		err = io.EOF
	}
	*one = page{at, one.data[:n], err}
	return one
}

// PageSize is how many bytes a buffered reader reads at once.
const PageSize = 64 << 10

// buffers are reused, since a scan reads the headers of thousands of files.
var buffers = sync.Pool{New: func() any { return new([PageSize]byte) }}

// GetPage returns a buffer, which the caller passes to [PutPage] afterwards.
func GetPage() *[PageSize]byte {
	return buffers.Get().(*[PageSize]byte)
}

// PutPage makes a buffer available again.
func PutPage(b *[PageSize]byte) {
	buffers.Put(b)
}
