package mp4

import (
	"bytes"
	"io"

	"malla/node/media/internal/binio"
)

// IndexFirst returns the bytes of a file in an order in which it can be decoded without seeking: a moov box that
// follows the packets comes first. A file in which that cannot be moved is returned as it is.
func IndexFirst(f io.ReaderAt, size int64) io.Reader {
	r, top := binio.NewReader(f, size), box{to: size}
	index := find(r, top, "moov")
	packets := find(r, top, "mdat") // the search ends at moov
	asItIs := io.NewSectionReader(f, 0, size)
	if index.kind == "" || packets.kind == "" || index.to-index.from > maxMoovSize {
		return asItIs
	}

	moov := encodeBox("moov", r.Read(index.from, int(index.to-index.from)))
	if !shiftChunkOffsets(moov, int64(len(moov))) {
		return asItIs
	}
	// The ftyp box stays first, because it tells how to read the index. FFmpeg skips the old index.
	start := find(r, top, "ftyp").to
	return io.MultiReader(io.NewSectionReader(f, 0, start), bytes.NewReader(moov), io.NewSectionReader(f, start, size-start))
}
