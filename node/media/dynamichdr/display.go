package dynamichdr

import (
	"slices"

	"malla/node/media/internal/binio"
)

// A display is the part of an RPU that tells a screen how to show the frame.
type display struct {
	start   bits      // its IDs, and whether a scene begins
	colours bits      // nil in a compressed RPU
	lists   [][]block // one for each generation of the format
}

// A block says one thing, such as the brightness of a scene.
type block struct {
	level int
	data  bits
}

// Places in the colours of a display, in bits.
const (
	matricesEnd   = 9*16 + 3*32 + 9*16
	colourSpaceAt = matricesEnd + 3*16 + 32 + 5
	coloursEnd    = colourSpaceAt + 3*2 + 2*12 + 10
)

// staticLevels are those of the blocks that a compressed RPU leaves out.
var staticLevels = []int{6, 10, 32, 254, 255}

func readDisplay(c *cutter, compressed bool) *display {
	const shortestList = 16 // bits; less is padding, as are zeros
	d := &display{start: c.cut(func() { c.skipGolombs(3) })}
	if !compressed {
		d.colours = c.next(coloursEnd)
	}
	d.lists = append(d.lists, readBlocks(c))
	if c.left() >= shortestList && slices.Contains(c.all[c.At:], 1) {
		d.lists = append(d.lists, readBlocks(c))
	}
	return d
}

func readBlocks(c *cutter) []block {
	const mostBlocks, mostBytes = 255, 1023
	all := make([]block, c.upTo(mostBlocks))
	c.align()
	for i := range all {
		size := c.upTo(mostBytes)
		all[i] = block{c.Take(8), c.next(8 * size)}
	}
	return all
}

func (d *display) appendTo(b bits) bits {
	b = slices.Concat(b, d.start, d.colours)
	for _, list := range d.lists {
		b = b.withGolomb(len(list)).aligned(0)
		for _, one := range list {
			b = append(b.withGolomb(len(one.data)/8).with(8, one.level), one.data...)
		}
	}
	return b
}

// inherit completes a compressed display.
func (d *display) inherit(from *display) {
	d.colours = from.colours
	for i, list := range from.lists {
		if i == len(d.lists) {
			d.lists = append(d.lists, nil)
		}
		own := d.lists[i]
		for _, one := range list {
			if slices.Contains(staticLevels, one.level) && !slices.ContainsFunc(own, func(b block) bool { return b.level == one.level }) {
				d.lists[i] = append(d.lists[i], one)
			}
		}
		slices.SortStableFunc(d.lists[i], func(a, b block) int { return a.level - b.level })
	}
}

// withHDR10Colours returns the display for a base layer in BT.2020 with limited range.
func (d *display) withHDR10Colours() *display {
	toRGB := binio.Pack([9]int16{9574, 0, 13802, 9574, -1540, -5348, 9574, 17610, 0})
	offsets := binio.Pack([3]uint32{1 << 24, 1 << 27, 1 << 27})
	toLMS := binio.Pack([9]int16{7222, 8771, 390, 2654, 12430, 1300, 0, 422, 15962})
	const yCbCr = 0
	colours := slices.Concat(bitsOf(slices.Concat(toRGB, offsets, toLMS)), d.colours[matricesEnd:colourSpaceAt]).with(2, yCbCr)
	return &display{d.start, append(colours, d.colours[colourSpaceAt+2:]...), d.lists}
}

// changeBars changes the active area, and reports whether it is another now.
func (d *display) changeBars(change func([4]int) [4]int) (changed bool) {
	const level, width = 5, 13
	stored := []int{2, 3, 0, 1} // left and right come first
	for i, one := range d.lists[0] {
		if one.level != level || len(one.data) < 4*width {
			continue
		}
		var bars [4]int
		in := binio.Bits{Data: one.data.bytes()}
		for _, side := range stored {
			bars[side] = in.Take(width)
		}
		var data bits
		bars = change(bars)
		for _, side := range stored {
			data = data.with(width, min(max(0, bars[side]), 1<<width-1))
		}
		d.lists[0][i].data = append(data, one.data[4*width:]...)
		changed = changed || !slices.Equal(one.data, d.lists[0][i].data)
	}
	return changed
}
