// Package ape reads the APEv2 tag at the end of a Monkey's Audio, WavPack, Musepack or MP3 file.
package ape

import (
	"bytes"
	"encoding/binary"

	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// headerSize is the size in bytes of an APEv2 tag's header and of its footer.
const headerSize = 32

// findTag finds the APEv2 tag at the end of a file, possibly followed by an ID3v1 tag. It returns
// the start of its fields and the end of its footer, which are equal if there is no tag.
func findTag(r *binio.Reader) (at, end int64) {
	for _, end := range []int64{r.Size, r.Size - id3.V1Size} {
		if b := r.Read(end-headerSize, headerSize); bytes.HasPrefix(b, []byte("APETAGEX")) {
			if at := end - int64(binary.LittleEndian.Uint32(b[12:])); at >= 0 && at <= end-headerSize {
				return at, end
			}
		}
	}
	return r.Size, r.Size
}

// AudioEnd returns the offset at which the audio ends and the trailing tags begin.
func AudioEnd(r *binio.Reader) int64 {
	at, end := findTag(r)
	if at == end {
		if b := r.Read(r.Size-id3.V1Size, 3); string(b) == "TAG" {
			return r.Size - id3.V1Size
		}
		return r.Size
	}
	if b := r.Read(at-headerSize, 8); string(b) == "APETAGEX" {
		at -= headerSize
	}
	return at
}

// A field is a field of an APEv2 tag.
type field struct {
	name     string // as spelled in the file
	isText   bool
	at, size int64 // of the value
}

// listFields lists the fields of the trailing APEv2 tag.
func listFields(r *binio.Reader) []field {
	const head, longest = 8, 255 // bytes before a name; longest name
	at, end := findTag(r)
	end -= headerSize
	var all []field
	for at+head < end && len(all) < tagmap.MaxCount {
		b := r.ReadUpTo(at, head+longest+1)
		if len(b) < head {
			break
		}
		name, _, ok := bytes.Cut(b[head:], []byte{0})
		size := int64(binary.LittleEndian.Uint32(b))
		at += head + int64(len(name)) + 1
		if !ok || size > end-at {
			break
		}
		all = append(all, field{string(name), binary.LittleEndian.Uint32(b[4:])>>1&3 == 0, at, size})
		at += size
	}
	return all
}

// CountFields returns the item count that a trailing APE tag declares.
func CountFields(r *binio.Reader) int {
	const footer, old = 32, 128
	for _, end := range []int64{r.Size, r.Size - old} {
		if b := r.Read(end-footer, footer); bytes.HasPrefix(b, []byte("APETAGEX")) {
			return int(binary.LittleEndian.Uint32(b[16:]))
		}
	}
	return 0
}
