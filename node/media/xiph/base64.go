package xiph

import (
	"bytes"
	"encoding/base64"
	"io"

	"malla/node/media/internal/binio"
)

// A base64Reader decodes a base64 range of a file.
type base64Reader struct {
	file     *binio.Reader
	at, size int64
}

// ReadAt implements [io.ReaderAt].
func (r *base64Reader) ReadAt(b []byte, at int64) (n int, err error) {
	from, skip := at/3*4, int(at%3)
	text := r.file.ReadUpTo(r.at+from, int(min(int64(len(b)+skip+2)/3*4, r.size-from)))
	if r.file.Err != nil {
		return 0, r.file.Err
	}
	data, err := base64.StdEncoding.AppendDecode(nil, text)
	n = copy(b, data[min(skip, len(data)):])
	if err == nil && n < len(b) {
		err = io.EOF
	}
	return n, err
}

// valid reports whether the whole range is base64.
func (r *base64Reader) valid() bool {
	for at := int64(0); at < r.size; at += binio.PageSize {
		b := r.file.ReadUpTo(r.at+at, int(min(binio.PageSize, r.size-at)))
		if at+binio.PageSize >= r.size {
			b = bytes.TrimSuffix(bytes.TrimSuffix(b, []byte("=")), []byte("="))
		}
		for _, c := range b {
			if !base64Letters[c] {
				return false
			}
		}
	}
	return true
}

var base64Letters = func() (letters [256]bool) {
	for _, c := range []byte("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/") {
		letters[c] = true
	}
	return letters
}()
