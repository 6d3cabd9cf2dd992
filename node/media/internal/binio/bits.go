package binio

// Bits reads bit fields, most significant bit first. Bits past the end are zero.
type Bits struct {
	Data []byte
	At   int // offset in bits
}

// AtEnd reports whether the reader is at or past the end.
func (b *Bits) AtEnd() bool { return b.At >= 8*len(b.Data) }

// Take reads a number of n bits.
func (b *Bits) Take(n int) (v int) {
	for ; n > 0; n-- {
		v <<= 1
		if !b.AtEnd() {
			v |= int(b.Data[b.At/8] >> (7 - b.At%8) & 1)
		}
		b.At++
	}
	return v
}

// Golomb reads an Exp-Golomb code (H.264, section 9.1).
func (b *Bits) Golomb() int {
	const longest = 31
	zeros := 0
	for b.Take(1) == 0 {
		zeros++
		if zeros > longest || b.AtEnd() {
			b.At = 8 * len(b.Data)
			return 0
		}
	}
	return 1<<zeros - 1 + b.Take(zeros)
}

// SkipGolombs skips n Exp-Golomb codes.
func (b *Bits) SkipGolombs(n int) {
	for range n {
		b.Golomb()
	}
}

// Taken returns the bits that have been read, padded with zeros.
func (b *Bits) Taken() []byte {
	if b.AtEnd() {
		return b.Data
	}
	whole := b.At / 8
	return append(b.Data[:whole:whole], b.Data[whole]&^(0xff>>(b.At%8)))
}
