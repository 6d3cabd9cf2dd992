package xiph

import (
	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
	"malla/node/media/tagmap"
)

// Types of FLAC metadata blocks (RFC 9639, section 8.1).
const (
	flacPadding = 1
	flacComment = 4
	flacLast    = 0x80 // a flag
)

// FirstFLACFrame returns the offset of the first frame of a FLAC stream that starts at the given offset.
func FirstFLACFrame(r *binio.Reader, at int64) int64 {
	pos := at + 4
	for last := false; !last && r.Err == nil; {
		b := r.Read(pos, 4)
		if b == nil {
			break
		}
		last = b[0]&0x80 != 0
		pos += 4 + int64(b[1])<<16 + int64(b[2])<<8 + int64(b[3])
	}
	return pos
}

// OutlineFLAC adds the metadata blocks before the audio (RFC 9639, section 8).
func OutlineFLAC(o *demux.Outliner, at int64) { o.Add(at, FirstFLACFrame(o.File, at)-at+o.PacketBytes) }

// WriteFLACTags replaces the metadata blocks. The padding takes up the difference if it can.
func WriteFLACTags(r *binio.Reader, tags tagmap.Tags) []media.Patch {
	var blocks []byte
	add := func(kind byte, body []byte) bool {
		blocks = append(append(blocks, kind, byte(len(body)>>16), byte(len(body)>>8), byte(len(body))), body...)
		return body != nil && len(body) < 1<<24
	}
	at := int64(4)
	for last := false; !last; {
		head := r.Read(at, 4)
		if head == nil {
			return nil
		}
		n, ok := int64(binio.Uint(head[1:])), true
		switch kind := head[0] &^ flacLast; kind {
		case flacPadding:
		case flacComment:
			ok = add(kind, commentWith(r, at+4, n, tags))
		default:
			ok = add(kind, r.Read(at+4, int(n)))
		}
		if !ok {
			return nil
		}
		at, last = at+4+n, head[0]&flacLast != 0
	}
	add(flacPadding|flacLast, make([]byte, min(max(0, int(at)-8-len(blocks)), 1<<24-1)))
	return []media.Patch{{Span: media.Span{From: 4, To: at}, Data: blocks}}
}
