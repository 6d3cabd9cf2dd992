package media

import "encoding/binary"

// A chunkFormat describes a file format made of chunks, each with an ID, a length and data.
type chunkFormat struct {
	order     binary.ByteOrder
	head      int64  // bytes before the first chunk
	name      int    // size of a chunk ID in bytes
	long      bool   // lengths have 64 bits instead of 32
	inclusive bool   // lengths include the ID and the length field
	align     int64  // chunks are padded to a multiple of this
	audioID   string // ID prefix of the audio data chunk
}

var (
	riff = chunkFormat{order: binary.LittleEndian, head: 12, name: 4, align: 2, audioID: "data"}
	iff  = chunkFormat{order: binary.BigEndian, head: 12, name: 4, align: 2, audioID: "SSND"}
	dff  = chunkFormat{order: binary.BigEndian, head: 16, name: 4, long: true, align: 2, audioID: "DSD "}
	caf  = chunkFormat{order: binary.BigEndian, head: 8, name: 4, long: true, align: 1, audioID: "data"}
	w64  = chunkFormat{order: binary.LittleEndian, head: 40, name: 16, long: true, inclusive: true, align: 8, audioID: "data"}
)

var chunkFormats = map[Container]chunkFormat{WAV: riff, AVI: riff, AIFF: iff, DSDIFF: dff, CAF: caf, W64: w64}

// A chunk is one chunk of such a file.
type chunk struct {
	kind         string // the first four bytes of its ID
	from, at, to int64  // offsets of its ID, its data and its end
}

// outlineChunks adds all chunks of the container at start, but only the start of the audio data. Other
// chunks may follow the audio.
func (o *outliner) outlineChunks(container Container, start int64) {
	k := chunkFormats[container]
	o.file.eachChunk(start+k.head, k, func(c chunk) {
		if c.kind == k.audioID {
			o.add(c.from, o.first)
		} else {
			o.add(c.from, c.to-c.from)
		}
	})
}

// eachChunk calls each for every chunk from pos on.
func (w *fileReader) eachChunk(pos int64, k chunkFormat, each func(chunk)) {
	var wide int64 // length of the audio data, if it exceeds 32 bits
	for range maxSpans {
		b := w.read(pos, k.name+8)
		if b == nil {
			return
		}
		n, head := int64(k.order.Uint32(b[k.name:])), int64(k.name+4)
		if k.long {
			n, head = int64(k.order.Uint64(b[k.name:])&(1<<62-1)), int64(k.name+8)
		}
		if k.inclusive {
			n -= head
		}
		if n < 0 {
			return
		}
		kind := string(b[:4])
		if kind == k.audioID && n == 1<<32-1 && wide > 0 {
			n = wide
		}
		if kind == "ds64" {
			if b := w.read(pos+16, 8); b != nil {
				wide = int64(k.order.Uint64(b) & (1<<62 - 1))
			}
		}
		each(chunk{kind, pos, pos + head, pos + head + n})
		pos += (head + n + k.align - 1) / k.align * k.align
	}
}

// tagChunk returns a reader for the ID3 tag in a WAV, AIFF or DSDIFF file, or nil if there is none.
func (w *fileReader) tagChunk(c Container) *fileReader {
	k := chunkFormats[c]
	var tag *fileReader
	w.eachChunk(k.head, k, func(c chunk) {
		if tag == nil && (c.kind == "id3 " || c.kind == "ID3 ") && c.to <= w.size {
			tag = newFileReader(w.section(c.at, c.to-c.at), c.to-c.at)
		}
	})
	return tag
}
