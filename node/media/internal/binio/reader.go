// Package binio reads bytes, bits and numbers from untrusted files, and edits files in place. A read outside
// a file returns nothing.
package binio

import (
	"encoding/binary"
	"errors"
	"io"
)

// A Reader reads parts of a file. It remembers the first read error, so that a parser checks only once.
type Reader struct {
	Source io.ReaderAt
	Size   int64
	Err    error // later reads return nothing
}

// NewReader returns a reader without a buffer, which reads no byte that is not asked for.
func NewReader(f io.ReaderAt, size int64) *Reader {
	return &Reader{Source: f, Size: size}
}

// ReadUpTo returns up to n bytes at an offset.
func (r *Reader) ReadUpTo(at int64, n int) []byte {
	if r.Err != nil || at < 0 || at >= r.Size {
		return nil
	}
	return r.ReadInto(make([]byte, min(int64(n), r.Size-at)), at)
}

// ReadInto is like [Reader.ReadUpTo] but reads into b.
func (r *Reader) ReadInto(b []byte, at int64) []byte {
	if r.Err != nil || at < 0 || at >= r.Size {
		return nil
	}
	n, err := r.Source.ReadAt(b[:min(int64(len(b)), r.Size-at)], at)
	if err != nil && !errors.Is(err, io.EOF) {
		r.Err = err
		return nil
	}
	return b[:n]
}

// Read returns exactly n bytes at an offset, or nil if the file has fewer.
func (r *Reader) Read(at int64, n int) []byte {
	if b := r.ReadUpTo(at, n); len(b) == n {
		return b
	}
	return nil
}

// Section returns a reader for n bytes of the file.
func (r *Reader) Section(at, n int64) *Reader {
	return NewReader(io.NewSectionReader(r.Source, at, n), n)
}

// ReadAt implements [io.ReaderAt].
func (r *Reader) ReadAt(p []byte, at int64) (int, error) {
	n := len(r.ReadInto(p, at))
	if n < len(p) {
		return n, errors.Join(r.Err, io.EOF)
	}
	return n, nil
}

// OffsetAt reads a little-endian offset of 64 bits. It returns 0 at the end of the file.
func (r *Reader) OffsetAt(at int64) int64 {
	if b := r.Read(at, 8); b != nil {
		return int64(binary.LittleEndian.Uint64(b) & (1<<62 - 1))
	}
	return 0
}
