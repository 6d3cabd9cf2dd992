package matroska

import (
	"bytes"
	"errors"
	"io"
	"strings"

	"malla/node/media/internal/binio"
)

// An element is an EBML element in memory.
type element struct {
	id   uint64
	body []byte
}

// readHeader reads the header of an EBML element (RFC 8794). It returns the ID, the content size (-1
// if unknown) and the header's length.
func readHeader(r io.ReaderAt, pos int64) (id uint64, size, head int64, err error) {
	var b [12]byte
	n, err := r.ReadAt(b[:], pos)
	if n < 2 {
		return 0, 0, 0, err
	}
	idLen := 1
	for mask := byte(0x80); mask != 0 && b[0]&mask == 0; mask >>= 1 {
		idLen++
	}
	if idLen > 4 || n < idLen+1 {
		return 0, 0, 0, io.ErrUnexpectedEOF
	}
	for _, c := range b[:idLen] {
		id = id<<8 | uint64(c)
	}
	length, sizeLen := readSize(b[idLen:n])
	if sizeLen == 0 {
		return 0, 0, 0, io.ErrUnexpectedEOF
	}
	size = int64(length)
	if length >= 1<<(7*sizeLen)-1 {
		size = -1
	}
	return id, size, int64(idLen + sizeLen), nil
}

// readSize reads a variable-length size and returns it with the number of bytes read, which is zero
// if it is truncated or invalid.
func readSize(b []byte) (size uint64, n int) {
	if len(b) == 0 || b[0] == 0 {
		return 0, 0
	}
	n = 1
	for mask := byte(0x80); b[0]&mask == 0; mask >>= 1 {
		n++
	}
	if len(b) < n {
		return 0, 0
	}
	size = uint64(b[0]) & (1<<(8-n) - 1)
	for _, c := range b[1:n] {
		size = size<<8 | uint64(c)
	}
	return size, n
}

// elements returns the EBML elements in b, up to the first truncated one.
func elements(b []byte) []element {
	var all []element
	for len(b) > 0 {
		id, size, n, err := readHeader(bytes.NewReader(b), 0)
		if err != nil && !errors.Is(err, io.EOF) || n == 0 || size < 0 || size > int64(len(b))-n {
			break
		}
		all = append(all, element{id, b[n : n+size]})
		b = b[n+size:]
	}
	return all
}

// childOf returns the content of the first element in b with that ID, or nil.
func childOf(b []byte, id uint64) []byte {
	for _, e := range elements(b) {
		if e.id == id {
			return e.body
		}
	}
	return nil
}

// numberOf returns the unsigned integer in [childOf], or 0.
func numberOf(b []byte, id uint64) uint64 { return binio.Uint(childOf(b, id)) }

// textOf returns the string in [childOf].
func textOf(b []byte, id uint64) string { return strings.TrimRight(string(childOf(b, id)), "\x00") }

// childrenOf returns the elements in b with an ID.
func childrenOf(b []byte, id uint64) (some []element) {
	for _, e := range elements(b) {
		if e.id == id {
			some = append(some, e)
		}
	}
	return some
}
