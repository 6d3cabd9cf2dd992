package damage

import (
	"bytes"
	"io"
)

// HasZeros reports whether samples of a file have a run of zeros, as an unfinished download does. It is only a hint, for
// files that are copied without being decoded. Its errors are those of f.
func HasZeros(f io.ReaderAt, size int64) (bool, error) {
	const length, samples = 4096, 1024
	sample, zeros := make([]byte, length), make([]byte, length)
	for at := max(size/50, 4*length); at+length <= size; at += max(length, size/samples) { // headers may have padding
		if _, err := f.ReadAt(sample, at); err != nil && err != io.EOF {
			return false, err
		}
		if bytes.Equal(sample, zeros) {
			return true, nil
		}
	}
	return false, nil
}
