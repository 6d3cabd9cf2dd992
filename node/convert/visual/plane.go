package visual

import "encoding/binary"

// Sides in pixels of a halved frame. What changes within a cell is fine, and the rest is coarse.
const (
	cellSide  = 4
	blockSide = 16 // colour planes have half of it

	cellPixels = cellSide * cellSide
	steps      = 4 // of the 10-bit frames in one step of 8-bit video
)

// A plane compares the brightness or one colour of the frames.
type plane struct {
	width, height int
	cells         int // along the side of a block

	before []cell  // the differences in the previous frame
	blocks []block // of the latest frame
}

type cell struct {
	pixels [cellSide][cellSide]int16
	sum    int32
}

// A block has sums over its cells. Each is cellPixels times a sum over their pixels.
type block struct {
	cells int64

	all, coarse               int64 // squared differences, and the part that is in the means of the cells
	allLasting, coarseLasting int64 // the same for their products with the differences in the previous frame
	variance                  int64 // of the original within the cells
}

func newPlane(columns, rows, side int) plane {
	p := plane{width: columns * side, height: rows * side, cells: side / cellSide, blocks: make([]block, columns*rows)}
	p.before = make([]cell, p.width*p.height/cellPixels)
	return p
}

// bytes returns the size of the original's plane with that of the result below it.
func (p *plane) bytes() int { return 2 * 2 * p.width * p.height }

// compare fills the blocks from a pair of planes.
func (p *plane) compare(pair []byte) {
	clear(p.blocks)
	stride, across, columns := 2*p.width, p.width/cellSide, p.width/cellSide/p.cells
	source, made := pair[:len(pair)/2], pair[len(pair)/2:]
	for y := range p.height / cellSide {
		blocks := p.blocks[y/p.cells*columns:][:columns]
		for i := range blocks {
			for x := i * p.cells; x < (i+1)*p.cells; x++ {
				at := cellSide * (y*stride + 2*x)
				blocks[i].addCell(source[at:], made[at:], stride, &p.before[y*across+x])
			}
		}
	}
}

// addCell adds the cell at the start of both planes, and replaces before by its differences.
func (b *block) addCell(source, made []byte, stride int, before *cell) {
	const value = 1<<10 - 1
	var sum, squares, products, light, lightSquares int64
	for y := range before.pixels {
		s, m, old := binary.LittleEndian.Uint64(source[y*stride:]), binary.LittleEndian.Uint64(made[y*stride:]), &before.pixels[y]
		s0, s1, s2, s3 := int64(s&value), int64(s>>16&value), int64(s>>32&value), int64(s>>48&value)
		light += s0 + s1 + s2 + s3
		lightSquares += s0*s0 + s1*s1 + s2*s2 + s3*s3

		d0, d1, d2, d3 := s0-int64(m&value), s1-int64(m>>16&value), s2-int64(m>>32&value), s3-int64(m>>48&value)
		sum += d0 + d1 + d2 + d3
		squares += d0*d0 + d1*d1 + d2*d2 + d3*d3
		products += d0*int64(old[0]) + d1*int64(old[1]) + d2*int64(old[2]) + d3*int64(old[3])
		old[0], old[1], old[2], old[3] = int16(d0), int16(d1), int16(d2), int16(d3)
	}

	b.cells++
	b.all += cellPixels * squares
	b.coarse += sum * sum
	b.allLasting += cellPixels * products
	b.coarseLasting += sum * int64(before.sum)
	b.variance += cellPixels*lightSquares - light*light
	before.sum = int32(sum)
}

// mean converts one of the sums to squared steps of 8-bit video for each pixel.
func (b block) mean(sum int64) float64 {
	return float64(sum) / float64(b.cells*cellPixels*cellPixels*steps*steps)
}

// texture returns the variance of the original's fine detail, which includes its grain.
func (b block) texture() float64 { return b.mean(b.variance) }

// Weights of the four kinds of difference.
const (
	finePassing, fineLasting     = 0.0175, 0.35
	coarsePassing, coarseLasting = 0.5, 1
)

// heldDifference is like [block.difference] for a frame that stays on the screen, so that all of it lasts.
func (b block) heldDifference() float64 {
	return fineLasting*b.mean(b.all-b.coarse) + coarseLasting*b.mean(b.coarse)
}

// difference returns the weighted squared difference.
func (b block) difference() float64 {
	weigh := func(all, lasting int64, ifPassing, ifLasting float64) float64 {
		return ifPassing*b.mean(all) + (ifLasting-ifPassing)*b.mean(max(0, lasting))
	}
	return weigh(b.all-b.coarse, b.allLasting-b.coarseLasting, finePassing, fineLasting) + weigh(b.coarse, b.coarseLasting, coarsePassing, coarseLasting)
}
