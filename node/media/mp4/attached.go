package mp4

import (
	"encoding/binary"
	"io"

	"malla/node/media/internal/binio"
)

// An MP4 can carry other files at its end, each in a box that readers take for padding.

const attachedMark = "mallaat1"

// AttachmentHeader returns what precedes an attached file of a size.
func AttachmentHeader(size int64) []byte {
	const longHeader = 16 // bytes
	b := binary.BigEndian.AppendUint64([]byte("\x00\x00\x00\x01free"), uint64(longHeader+int64(len(attachedMark))+size))
	return append(b, attachedMark...)
}

// Attachments returns the files that an MP4 carries, in order.
func Attachments(f io.ReaderAt, size int64) (all []*io.SectionReader, err error) {
	r := binio.NewReader(f, size)
	boxes, _ := boxesIn(r, 0, size)
	for _, a := range boxes {
		from := a.from + int64(len(attachedMark))
		if a.kind == "free" && from <= a.to && string(r.Read(a.from, len(attachedMark))) == attachedMark {
			all = append(all, io.NewSectionReader(f, from, a.to-from))
		}
	}
	return all, r.Err
}
