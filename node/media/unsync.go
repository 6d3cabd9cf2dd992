package media

import (
	"io"
	"slices"
)

// An unsyncReader reads part of a file with unsynchronisation undone. Taggers used to insert a zero
// after each 0xff byte so that old players would not mistake it for an audio frame (ID3v2.4,
// section 6.1).
type unsyncReader struct {
	file *fileReader
	at   int64
	size int64   // as stored
	ends []int64 // end offset of each page, without the zeros
}

// unsync returns a reader for n bytes of the file with unsynchronisation undone.
func (w *fileReader) unsync(at, n int64) *fileReader {
	u := &unsyncReader{file: w, at: at, size: n}
	all := int64(0)
	for from := int64(0); from < n; from += pageSize {
		all += int64(len(u.piece(from)))
		u.ends = append(u.ends, all)
	}
	plain := newFileReader(u, all)
	plain.err = w.err
	return plain
}

// piece reads the page that starts at from, without the inserted zeros.
func (u *unsyncReader) piece(from int64) []byte {
	before := min(from, 1)
	b := u.file.readUpTo(u.at+from-before, int(min(pageSize, u.size-from)+before))
	kept := b[:0]
	last := byte(0)
	for i, c := range b {
		if int64(i) >= before && (c != 0 || last != 0xff) {
			kept = append(kept, c)
		}
		last = c
	}
	return kept
}

// ReadAt implements [io.ReaderAt].
func (u *unsyncReader) ReadAt(b []byte, at int64) (n int, err error) {
	for n < len(b) {
		i, _ := slices.BinarySearch(u.ends, at+int64(n)+1)
		if i == len(u.ends) {
			return n, io.EOF
		}
		piece := u.piece(int64(i) * pageSize)
		if u.file.err != nil {
			return n, u.file.err
		}
		begin := u.ends[i] - int64(len(piece))
		n += copy(b[n:], piece[at+int64(n)-begin:])
	}
	return n, nil
}
