package matroska

import (
	"io"
	"iter"
	"slices"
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
	id, size, head = parseHeader(b[:n])
	if head == 0 {
		return 0, 0, 0, io.ErrUnexpectedEOF
	}
	return id, size, head, nil
}

// parseHeader is like [readHeader] for the start of b. head is zero if that is truncated or invalid.
func parseHeader(b []byte) (id uint64, size, head int64) {
	if len(b) == 0 {
		return 0, 0, 0
	}
	idLen := 1
	for mask := byte(0x80); mask != 0 && b[0]&mask == 0; mask >>= 1 {
		idLen++
	}
	if idLen > 4 || len(b) < idLen+1 {
		return 0, 0, 0
	}
	for _, c := range b[:idLen] {
		id = id<<8 | uint64(c)
	}
	length, sizeLen := readSize(b[idLen:])
	if sizeLen == 0 {
		return 0, 0, 0
	}
	size = int64(length)
	if length >= 1<<(7*sizeLen)-1 {
		size = -1
	}
	return id, size, int64(idLen + sizeLen)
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

// eachElement iterates over the EBML elements in b, up to the first truncated one.
func eachElement(b []byte) iter.Seq[element] {
	return func(yield func(element) bool) {
		for left := b; ; {
			id, size, n := parseHeader(left)
			whole := n > 0 && size >= 0 && size <= int64(len(left))-n
			if !whole || !yield(element{id, left[n : n+size]}) {
				return
			}
			left = left[n+size:]
		}
	}
}

// elements lists [eachElement]. The list can take 16 times the memory of b.
func elements(b []byte) []element { return slices.Collect(eachElement(b)) }

// childOf returns the content of the first element in b with that ID, or nil.
func childOf(b []byte, id uint64) []byte {
	for e := range eachElement(b) {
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
	for e := range eachElement(b) {
		if e.id == id {
			some = append(some, e)
		}
	}
	return some
}
