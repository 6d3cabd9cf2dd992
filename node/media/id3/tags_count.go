package id3

import (
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// HasTooManyFrames reports whether a leading tag has more than [tagmap.MaxCount] frames. If not, at is the offset after the tags.
func HasTooManyFrames(r *binio.Reader) (at int64, tooMany bool) {
	for range MaxTags {
		head := r.Read(at, HeaderSize)
		n, tag := Size(head)
		if !tag {
			break
		}
		if countFrames(r, head[3], at, at+n) > tagmap.MaxCount {
			return 0, true
		}
		at += n
	}
	return at, false
}

// countFrames counts the frames of a tag, up to one more than the limit.
func countFrames(r *binio.Reader, version byte, at, end int64) int {
	name, all := int64(4), int64(10)
	if version == 2 {
		name, all = 3, 6
	}
	count := 0
	for pos := at + HeaderSize; pos < end && count <= tagmap.MaxCount; count++ {
		b := r.Read(pos, int(all))
		if b == nil || b[0] == 0 {
			break
		}
		var n int64
		for _, c := range b[name : 2*name] {
			if version == 4 {
				n = n<<7 | int64(c&0x7f)
			} else {
				n = n<<8 | int64(c)
			}
		}
		pos += all + n
	}
	return count
}
