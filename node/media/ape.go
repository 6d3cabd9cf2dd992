package media

import (
	"bytes"
	"encoding/binary"
	"strings"
)

// apeHead is the size in bytes of an APEv2 tag's header and of its footer.
const apeHead = 32

// apeTag finds the APEv2 tag at the end of a file, possibly followed by an ID3v1 tag. It returns
// the start of its fields and the end of its footer, which are equal if there is no tag.
func (w *fileReader) apeTag() (at, end int64) {
	for _, end := range []int64{w.size, w.size - id3v1Size} {
		if b := w.read(end-apeHead, apeHead); bytes.HasPrefix(b, []byte("APETAGEX")) {
			if at := end - int64(binary.LittleEndian.Uint32(b[12:])); at >= 0 && at <= end-apeHead {
				return at, end
			}
		}
	}
	return w.size, w.size
}

// audioEnd returns the offset at which the audio ends and the trailing tags begin.
func (w *fileReader) audioEnd() int64 {
	at, end := w.apeTag()
	if at == end {
		if b := w.read(w.size-id3v1Size, 3); string(b) == "TAG" {
			return w.size - id3v1Size
		}
		return w.size
	}
	if b := w.read(at-apeHead, 8); string(b) == "APETAGEX" {
		at -= apeHead
	}
	return at
}

// An apeField is a field of an APEv2 tag.
type apeField struct {
	name     string // as spelled in the file
	isText   bool
	at, size int64 // of the value
}

// apeFields lists the fields of the trailing APEv2 tag.
func (w *fileReader) apeFields() []apeField {
	const head, longest = 8, 255 // bytes before a name; longest name
	at, end := w.apeTag()
	end -= apeHead
	var all []apeField
	for at+head < end && len(all) < maxTagCount {
		b := w.readUpTo(at, head+longest+1)
		if len(b) < head {
			break
		}
		name, _, ok := bytes.Cut(b[head:], []byte{0})
		size := int64(binary.LittleEndian.Uint32(b))
		at += head + int64(len(name)) + 1
		if !ok || size > end-at {
			break
		}
		all = append(all, apeField{string(name), binary.LittleEndian.Uint32(b[4:])>>1&3 == 0, at, size})
		at += size
	}
	return all
}

// apeTexts returns the text fields of the trailing APEv2 tag, skipping those longer than most
// bytes. Multiple values of a field are joined with semicolons.
func (w *fileReader) apeTexts(most int64) tagSet {
	var texts tagSet
	size := int64(0)
	for _, f := range w.apeFields() {
		if !f.isText || f.size > most {
			continue
		}
		if size += f.size; size > mib {
			break
		}
		value := readableValues(w.read(f.at, int(f.size)))
		texts.setIfAbsent(f.name, strings.ReplaceAll(strings.Trim(value, "\x00"), "\x00", valueSeparator))
	}
	return texts
}
