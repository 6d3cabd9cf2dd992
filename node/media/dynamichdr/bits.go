package dynamichdr

import (
	mathbits "math/bits"

	"malla/node/media/internal/binio"
)

// bits has one bit in each byte, so that fields can be cut out and joined wherever they begin.
type bits []byte

func bitsOf(data []byte) (b bits) {
	b = make(bits, 0, 8*len(data))
	for _, c := range data {
		b = b.with(8, int(c))
	}
	return b
}

// with appends a number of n bits.
func (b bits) with(n, value int) bits {
	for n--; n >= 0; n-- {
		b = append(b, byte(value>>n&1))
	}
	return b
}

func (b bits) withFlag(on bool) bits {
	if on {
		return append(b, 1)
	}
	return append(b, 0)
}

// withGolomb appends an Exp-Golomb code (H.265, section 9.2).
func (b bits) withGolomb(value int) bits { return b.with(2*mathbits.Len(uint(value+1))-1, value+1) }

// aligned appends bits up to the end of a byte.
func (b bits) aligned(filler int) bits { return b.with(-len(b)&7, -filler) }

// bytes packs aligned bits.
func (b bits) bytes() []byte {
	data := make([]byte, len(b)/8)
	for i, bit := range b {
		data[i/8] = data[i/8]<<1 | bit
	}
	return data
}

// A cutter reads fields, and can return their bits.
type cutter struct {
	binio.Bits
	all bits
	bad bool // a value was out of range
}

func newCutter(data []byte) *cutter { return &cutter{Bits: binio.Bits{Data: data}, all: bitsOf(data)} }

// cut returns the bits that read has consumed.
func (c *cutter) cut(read func()) bits {
	from := min(c.At, len(c.all))
	read()
	to := max(from, min(c.At, len(c.all)))
	return c.all[from:to:to]
}

// next returns the following n bits.
func (c *cutter) next(n int) bits { return c.cut(func() { c.At += n }) }

// golomb reads an Exp-Golomb code. [binio.Bits.Golomb] returns zero for one that is cut off or too long.
func (c *cutter) golomb() int {
	from := c.At
	value := c.Golomb()
	c.need(value != 0 || from < len(c.all) && c.all[from] == 1)
	return value
}

func (c *cutter) skipGolombs(n int) {
	for range n {
		c.golomb()
	}
}

// upTo reads an Exp-Golomb code with a limit.
func (c *cutter) upTo(most int) int {
	value := c.golomb()
	c.need(value <= most)
	return min(value, most)
}

func (c *cutter) need(ok bool) { c.bad = c.bad || !ok }

func (c *cutter) left() int { return len(c.all) - c.At }

func (c *cutter) align() { c.At += -c.At & 7 }
