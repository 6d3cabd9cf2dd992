package mp4

import (
	"encoding/binary"
	"slices"

	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// A box is the location of an MP4 box (ISO/IEC 14496-12, section 4.2).
type box struct {
	kind     string
	from, to int64 // of its content
}

// A boxHeader is the start of a box. Its size is not checked.
type boxHeader struct {
	kind   string
	size   int64 // of the whole box; 0 if it lasts until the end of the file, and 1 if a 64-bit size is cut off
	length int64 // of the header
}

// parseBoxHeader decodes the header with which b begins. ok is false if b is too short for one.
func parseBoxHeader(b []byte) (h boxHeader, ok bool) {
	if len(b) < 8 {
		return h, false
	}
	h = boxHeader{string(b[4:8]), int64(binary.BigEndian.Uint32(b)), 8}
	if h.size == 1 && len(b) >= 16 {
		h.size, h.length = int64(binary.BigEndian.Uint64(b[8:])), 16
	}
	return h, true
}

// boxAt reads the header of the box at from. ok is false unless the box ends by to.
func boxAt(r *binio.Reader, from, to int64) (a box, ok bool) {
	h, ok := parseBoxHeader(r.ReadUpTo(from, 16))
	if !ok {
		return a, false
	}
	return box{h.kind, from + h.length, from + h.size}, h.size >= h.length && h.size <= to-from
}

// maxChildren is the most children that a box may have. Only fragmented files have more; [boxAt] walks those.
const maxChildren = 1000

// boxesIn lists the boxes between two offsets. ok is false unless they fill the range exactly.
func boxesIn(r *binio.Reader, from, to int64) (all []box, ok bool) {
	for from < to {
		one, ok := boxAt(r, from, to)
		if !ok || len(all) == maxChildren {
			return nil, false
		}
		all, from = append(all, one), one.to
	}
	return all, true
}

// childrenOfKind returns the boxes of a kind inside a.
func childrenOfKind(r *binio.Reader, a box, kind string) []box {
	all, _ := boxesIn(r, a.from, a.to)
	return slices.DeleteFunc(all, func(part box) bool { return part.kind != kind })
}

// onlyChild finds the child box of a kind. ok is false unless there is exactly one.
func onlyChild(r *binio.Reader, a box, kind string) (found box, ok bool) {
	parts, ok := boxesIn(r, a.from, a.to)
	for _, part := range parts {
		if part.kind == kind {
			ok = ok && found.kind == ""
			found = part
		}
	}
	return found, ok && found.kind != ""
}

// findOnly returns the box at a path below a. It returns the zero value if a box on the way is damaged or occurs twice.
func findOnly(r *binio.Reader, a box, path ...string) box {
	for _, kind := range path {
		var ok bool
		a, ok = onlyChild(r, a, kind)
		if !ok {
			return box{}
		}
	}
	return a
}

// children lists the boxes in a box, up to the first damaged one.
func children(r *binio.Reader, a box) (all []box) {
	if a.kind == "meta" && string(r.Read(a.from+4, 4)) != "hdlr" { // it has a version, except in QuickTime
		a.from += 4
	}
	for at := a.from; at+8 <= a.to && len(all) < tagmap.MaxCount; at = all[len(all)-1].to {
		one, ok := boxAt(r, at, a.to)
		if !ok {
			break
		}
		all = append(all, one)
		if one.kind == "moov" { // thousands of fragments may follow
			break
		}
	}
	return all
}

// find returns the first box at a path below a, or the zero value.
func find(r *binio.Reader, a box, path ...string) box {
	for _, kind := range path {
		all := children(r, a)
		i := slices.IndexFunc(all, func(a box) bool { return a.kind == kind })
		if i < 0 {
			return box{}
		}
		a = all[i]
	}
	return a
}

// content returns the content of a box, or nil if it is larger than any tag.
func content(r *binio.Reader, a box) []byte {
	if a.to-a.from > tagmap.MaxBytes {
		return nil
	}
	return r.Read(a.from, int(a.to-a.from))
}

// fieldAt returns the 32-bit number at an offset in a box.
func fieldAt(r *binio.Reader, a box, at int64) uint64 { return binio.Uint(r.Read(a.from+at, 4)) }

const maxPackets = 1 << 24 // four days of audio

// eachRow calls each for every row of a table with the given number of 32-bit columns. It returns
// false if the table's size does not match its row count.
func eachRow(r *binio.Reader, a box, head, columns int, each func(row []byte) bool) bool {
	b := r.Read(a.from, head)
	if a.kind == "" || b == nil {
		return false
	}
	count, width := int64(binary.BigEndian.Uint32(b[head-4:])), int64(4*columns)
	if count > maxPackets || a.from+int64(head)+count*width != a.to {
		return false
	}
	for at := a.from + int64(head); at < a.to; {
		some := r.ReadUpTo(at, int(min(binio.PageSize/width*width, a.to-at)))
		if len(some) < int(width) {
			return false
		}
		at += int64(len(some)) / width * width
		for ; len(some) >= int(width); some = some[width:] {
			if !each(some) {
				return false
			}
		}
	}
	return true
}

func encodeBox(kind string, parts ...[]byte) []byte {
	body := slices.Concat(parts...)
	return slices.Concat(binary.BigEndian.AppendUint32(nil, uint32(8+len(body))), []byte(kind), body)
}

// A loadedBox is the content of a box in memory. It is nil for a missing box.
type loadedBox []byte

// children iterates over the boxes in b, up to the first damaged one.
func (b loadedBox) children(yield func(kind string, content loadedBox) bool) {
	for {
		h, ok := parseBoxHeader(b)
		if !ok || h.size < h.length || h.size > int64(len(b)) || !yield(h.kind, b[h.length:h.size]) {
			return
		}
		b = b[h.size:]
	}
}

// find returns the first box at a path below b.
func (b loadedBox) find(path ...string) loadedBox {
	if len(path) == 0 {
		return b
	}
	for kind, content := range b.children {
		if kind == path[0] {
			return content.find(path[1:]...)
		}
	}
	return nil
}

// after returns b without its first n bytes.
func (b loadedBox) after(n int) loadedBox { return b[min(n, len(b)):] }

// Padding returns a box that readers skip.
func Padding(content []byte) []byte { return encodeBox("free", content) }
