package id3

import (
	"io"
	"slices"

	"malla/node/media/internal/binio"
)

// An unsyncReader reads part of a file with unsynchronisation undone. Taggers used to insert a zero
// after each 0xff byte so that old players would not mistake it for an audio frame (ID3v2.4,
// section 6.1).
type unsyncReader struct {
	file *binio.Reader
	at   int64
	size int64   // as stored
	ends []int64 // end offset of each page, without the zeros
}

// unsync returns a reader for n bytes of the file with unsynchronisation undone.
func unsync(r *binio.Reader, at, n int64) *binio.Reader {
	u := &unsyncReader{file: r, at: at, size: n}
	all := int64(0)
	for from := int64(0); from < n; from += binio.PageSize {
		all += int64(len(u.piece(from)))
		u.ends = append(u.ends, all)
	}
	plain := binio.NewBuffered(u, all)
	plain.Err = r.Err
	return plain
}

// piece reads the page that starts at from, without the inserted zeros.
func (u *unsyncReader) piece(from int64) []byte {
	before := min(from, 1)
	b := u.file.ReadUpTo(u.at+from-before, int(min(binio.PageSize, u.size-from)+before))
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
		piece := u.piece(int64(i) * binio.PageSize)
		if u.file.Err != nil {
			return n, u.file.Err
		}
		begin := u.ends[i] - int64(len(piece))
		n += copy(b[n:], piece[at+int64(n)-begin:])
	}
	return n, nil
}
