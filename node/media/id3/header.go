package id3

import "malla/node/media/internal/binio"

const (
	MaxTags    = 8  // the most consecutive tags that are skipped
	HeaderSize = 10 // bytes
)

// Size returns the length of an ID3v2 tag (id3.org, ID3v2.4 section 3.1)
// with its header and footer.
func Size(b []byte) (int64, bool) {
	if len(b) < HeaderSize || string(b[:3]) != "ID3" || b[3] == 0xff || b[4] == 0xff {
		return 0, false
	}
	var size int64
	for _, c := range b[6:10] {
		if c&0x80 != 0 {
			return 0, false
		}
		size = size<<7 | int64(c)
	}
	size += HeaderSize
	if b[5]&0x10 != 0 {
		size += HeaderSize
	}
	return size, true
}

// synchsafe reads a synchsafe integer: four bytes of seven bits each.
func synchsafe(b []byte) (n int64, ok bool) {
	for _, c := range b {
		if c&0x80 != 0 {
			return 0, false
		}
		n = n<<7 | int64(c)
	}
	return n, len(b) == 4
}

// Skip returns the offset after the ID3 tags at the start of the file.
func Skip(r *binio.Reader) (at int64) {
	for range MaxTags {
		n, tag := Size(r.Read(at, HeaderSize))
		if !tag {
			break
		}
		at += n
	}
	return at
}
