package binio

import (
	"io"

	"malla/node/media"
)

// An EditableFile can be changed in place.
type EditableFile interface {
	io.ReaderAt
	io.WriterAt
}

// Replace replaces the span old by data, which is at least as long. The bytes from there to end
// move back to make room.
func Replace(f EditableFile, old media.Span, data []byte, end int64) error {
	by := old.From + int64(len(data)) - old.To
	for buffer := make([]byte, min(1<<20, end-old.To)); by > 0 && end > old.To; {
		b := buffer[:min(1<<20, end-old.To)]
		end -= int64(len(b))
		if _, err := f.ReadAt(b, end); err != nil {
			return err
		}
		if _, err := f.WriteAt(b, end+by); err != nil {
			return err
		}
	}
	_, err := f.WriteAt(data, old.From)
	return err
}
