// Package riff reads files that consist of chunks: WAV and AVI, and the related AIFF, CAF, Wave64, DSDIFF and
// DSF. It writes the tags of WAV files.
package riff

import (
	"encoding/binary"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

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

var chunkFormats = map[media.Container]chunkFormat{media.WAV: riff, media.AVI: riff, media.AIFF: iff, media.DSDIFF: dff, media.CAF: caf, media.W64: w64}

// A chunk is one chunk of such a file.
type chunk struct {
	kind         string // the first four bytes of its ID
	from, at, to int64  // offsets of its ID, its data and its end
}

// Outline adds all chunks of the container at start, but only the start of the audio data. Other
// chunks may follow the audio.
func Outline(o *demux.Outliner, container media.Container, start int64) {
	k := chunkFormats[container]
	eachChunk(o.File, start+k.head, k, func(c chunk) {
		if c.kind == k.audioID {
			o.Add(c.from, o.PacketBytes)
		} else {
			o.Add(c.from, c.to-c.from)
		}
	})
}

// eachChunk calls each for every chunk from pos on.
func eachChunk(r *binio.Reader, pos int64, k chunkFormat, each func(chunk)) {
	var wide int64 // length of the audio data, if it exceeds 32 bits
	for range media.MaxSpans {
		b := r.Read(pos, k.name+8)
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
			if b := r.Read(pos+16, 8); b != nil {
				wide = int64(k.order.Uint64(b) & (1<<62 - 1))
			}
		}
		each(chunk{kind, pos, pos + head, pos + head + n})
		pos += (head + n + k.align - 1) / k.align * k.align
	}
}

// PacketSpan returns the data of the first audio chunk of the container at start.
func PacketSpan(r *binio.Reader, container media.Container, start int64) (s media.Span) {
	k := chunkFormats[container]
	eachChunk(r, start+k.head, k, func(c chunk) {
		if c.kind == k.audioID && s.To == 0 {
			s = media.Span{From: c.at, To: c.to}
		}
	})
	return s
}

// DeclaredPackets returns the bytes that the packets of an AVI or WAV file should take, which may reach beyond its end. It is
// empty if the writer did not know. For an AVI over 1 GB, it has only those of the first gigabyte.
func DeclaredPackets(r *binio.Reader) media.Span {
	const unknown = 0x7f000000 // programs that write to a pipe declare about 2 or 4 GB
	for at, n := riff.head, 0; n < media.MaxSpans; n++ {
		b := r.Read(at, 12)
		if b == nil {
			break
		}
		length := int64(riff.order.Uint32(b[4:]))
		isPackets := string(b[:4]) == riff.audioID || string(b[:4])+string(b[8:]) == "LISTmovi"
		if isPackets && length < unknown {
			return media.Span{From: at + 8, To: at + 8 + length}
		}
		at += 8 + length + length%riff.align
	}
	return media.Span{}
}
