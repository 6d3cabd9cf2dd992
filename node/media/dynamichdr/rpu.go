package dynamichdr

import (
	"encoding/binary"
	"slices"
)

// An RPU (reference processing unit) is Dolby Vision's data for one frame. Its syntax is not published. ETSI GS CCM 001 has an
// early form, and FFmpeg and dovi_tool agree on the rest.

const (
	rpuEnd  = 0x80
	rpuTail = 5  // bytes of the checksum and the end
	maxID   = 15 // of a mapping
)

// An rpu has the parts that malla changes as values, and all others as they were read.
type rpu struct {
	start bits // up to the fields below
	format

	compressed  bool // its display leaves out what has not changed
	resamples   bool // the enhancement layer
	hasResidual bool // from that layer

	mappingID int
	mapping   *mapping // nil: an earlier one with that ID applies
	display   *display // may be nil
	rest      bits
}

// A format says how many bits the numbers of a mapping have.
type format struct {
	isFloat                         bool
	fraction, baseDepth, layerDepth int
}

// A mapping turns the pixels of the base layer into those of the master.
type mapping struct {
	format format
	start  bits // its ID and colour space
	pivots bits
	tiles  bits
	curves bits
	layer  Layer
}

// isIntact reports whether an RPU has its end and the right checksum.
func isIntact(stored []byte) bool {
	n := len(stored)
	return n > rpuTail && n <= maxRPU && stored[n-1] == rpuEnd && checksum(stored[:n-1]) == 0
}

// checksum is the CRC-32 of MPEG-2.
func checksum(data []byte) uint32 {
	const polynomial = 0x04c11db7
	sum := ^uint32(0)
	for _, c := range data {
		sum ^= uint32(c) << 24
		for range 8 {
			sum = sum<<1 ^ polynomial&-(sum>>31)
		}
	}
	return sum
}

func parseRPU(stored []byte) (u *rpu, ok bool) {
	if len(stored) <= rpuTail {
		return nil, false
	}
	c, u := newCutter(stored[:len(stored)-rpuTail]), &rpu{}
	u.start = c.cut(func() { u.format = readFormat(c) })
	compression := c.Take(3)
	c.need(compression <= 1)
	u.compressed, u.resamples, u.hasResidual = compression == 1, c.Take(1) == 1, c.Take(1) == 0

	hasDisplay, refers := c.Take(1) == 1, c.Take(1) == 1
	if refers {
		u.mappingID = c.upTo(maxID)
	} else {
		u.readMapping(c)
	}
	if hasDisplay {
		u.display = readDisplay(c, u.compressed)
	}
	c.align()
	c.need(c.left() >= 0)
	u.rest = c.next(c.left())
	return u, !c.bad
}

func readFormat(c *cutter) (f format) {
	const usualType, otherFormats, floatBits = 2, 0x700, 32
	c.need(c.Take(6) == usualType)
	c.need(c.Take(11)&otherFormats == 0)
	c.Take(4 + 4)          // profile and level
	c.need(c.Take(1) == 1) // the following fields are present
	c.Take(1)

	kind := c.Take(2)
	c.need(kind <= 1)
	f.isFloat, f.fraction = kind == 1, floatBits
	if !f.isFloat {
		f.fraction = c.upTo(floatBits)
	}
	c.Take(2 + 1) // normalisation and range
	f.baseDepth = 8 + c.upTo(8)
	f.layerDepth = 8 + c.golomb()&0xff // higher bits mean something else
	c.need(f.layerDepth <= 16)
	c.upTo(8)
	c.Take(1)
	return f
}

// number reads a coefficient. whole is the Exp-Golomb code of its integer part.
func (f format) number(c *cutter) (whole, fraction int) {
	if !f.isFloat {
		whole = c.golomb()
	}
	return whole, c.Take(f.fraction)
}

// withUnit appends a coefficient that is 0 or 1.
func (f format) withUnit(b bits, value int) bits {
	const floatOne = 0x3f800000
	if f.isFloat {
		return b.with(f.fraction, value*floatOne)
	}
	return b.withGolomb(value).with(f.fraction, 0)
}

func (u *rpu) readMapping(c *cutter) {
	const mostPieces = 8
	m := &mapping{format: u.format}
	m.start = c.cut(func() {
		u.mappingID = c.upTo(maxID)
		c.skipGolombs(2)
	})
	pieces := 0
	m.pivots = c.cut(func() {
		for range 3 {
			n := 1 + c.upTo(mostPieces-1)
			pieces, c.At = pieces+n, c.At+(n+1)*u.baseDepth
		}
	})
	if u.hasResidual {
		c.need(c.Take(3) == 0) // it is linear
		c.At += 2 * u.baseDepth
	}
	m.tiles = c.cut(func() { c.skipGolombs(2) })
	m.curves = c.cut(func() {
		for range pieces {
			u.skipPiece(c)
		}
	})
	if u.hasResidual {
		m.layer = u.readLayer(c)
	}
	u.mapping = m
}

// skipPiece reads a piece of a curve: a polynomial of one component, or a regression over all three.
func (f format) skipPiece(c *cutter) {
	const termsOfAnOrder = 7
	var numbers int
	if isPolynomial := c.upTo(1) == 0; isPolynomial {
		order := 1 + c.upTo(1)
		c.need(order == 2 || c.Take(1) == 0) // interpolation
		numbers = order + 1
	} else {
		order := 1 + c.Take(2)
		c.need(order <= 3)
		numbers = 1 + termsOfAnOrder*order
	}
	for range numbers {
		f.number(c)
	}
}

// readLayer reads how the residual is added. A minimal layer has the limit 1, and no offset, slope or threshold.
func (f format) readLayer(c *cutter) Layer {
	minimal := f.withUnit(f.withUnit(f.withUnit(bits{}.with(f.layerDepth, 0), 1), 0), 0)
	layer := MinimalLayer
	for range 3 {
		component := c.cut(func() {
			c.At += f.layerDepth
			for range 3 {
				f.number(c)
			}
		})
		if !slices.Equal(component, minimal) {
			layer = FullLayer
		}
	}
	return layer
}

// dropLayer turns profile 7 into 8.1. The curves of a full layer are wrong without it, so they become straight.
func (u *rpu) dropLayer() {
	m := *u.mapping
	m.tiles = bits{}.withGolomb(0).withGolomb(0)
	if m.layer == FullLayer {
		m.pivots, m.curves = nil, nil
		for range 3 {
			m.pivots = m.pivots.withGolomb(0).with(u.baseDepth, 0).with(u.baseDepth, 1<<u.baseDepth-1)
			m.curves = m.curves.withGolomb(0).withGolomb(0).withFlag(false) // a polynomial of the first order
			m.curves = u.withUnit(u.withUnit(m.curves, 0), 1)
		}
	}
	u.mapping, u.resamples, u.hasResidual = &m, false, false
	if u.display != nil {
		u.display = u.display.withHDR10Colours()
	}
}

// encode returns an RPU that has its own mapping, a complete display, and no residual.
func (u *rpu) encode() []byte {
	const compression, noResidual, refers = 0, true, false
	b := slices.Clone(u.start).with(3, compression).withFlag(u.resamples).withFlag(noResidual).withFlag(u.display != nil).withFlag(refers)
	b = slices.Concat(b, u.mapping.start, u.mapping.pivots, u.mapping.tiles, u.mapping.curves)
	if u.display != nil {
		b = u.display.appendTo(b)
	}
	data := append(b.aligned(0), u.rest...).bytes()
	return append(binary.BigEndian.AppendUint32(data, checksum(data)), rpuEnd)
}
