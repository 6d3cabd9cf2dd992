package media

// A bitReader reads bit fields, most significant bit first. Bits past the end are zero.
type bitReader struct {
	data []byte
	at   int // offset in bits
}

// atEnd reports whether the reader is at or past the end.
func (r *bitReader) atEnd() bool { return r.at >= 8*len(r.data) }

func (r *bitReader) take(n int) (v int) {
	for ; n > 0; n-- {
		v <<= 1
		if !r.atEnd() {
			v |= int(r.data[r.at/8] >> (7 - r.at%8) & 1)
		}
		r.at++
	}
	return v
}

// golomb reads an Exp-Golomb code (H.264, section 9.1).
func (r *bitReader) golomb() int {
	const longest = 31
	zeros := 0
	for r.take(1) == 0 {
		if zeros++; zeros > longest || r.atEnd() {
			r.at = 8 * len(r.data)
			return 0
		}
	}
	return 1<<zeros - 1 + r.take(zeros)
}

func (r *bitReader) skipGolombs(n int) {
	for range n {
		r.golomb()
	}
}

// taken returns the bits that have been read, padded with zeros.
func (r *bitReader) taken() []byte {
	if r.atEnd() {
		return r.data
	}
	whole := r.at / 8
	return append(r.data[:whole:whole], r.data[whole]&^(0xff>>(r.at%8)))
}
