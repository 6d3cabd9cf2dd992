package plan

// combing says how badly two fields fit together. Where something has moved between them, the lines
// of the frame are light and dark in turn.
type combing struct {
	peak int     // the most such pixels in one block
	sum  float64 // how far all lines are from their neighbours
}

// Blocks are narrow, so that the edge of a slow object fills one.
const (
	combWidth, combHeight = 4, 16
	visibleCombing        = 28 // pixels of a block
	solidCombing          = 56 // which grain does not reach
)

// combingOf measures the frame that has the even lines of top and the odd lines of bottom.
func combingOf(top, bottom []byte, width int) (c combing) {
	const noise = 7 // levels of brightness
	blocks, sum := make([]int, width/combWidth+1), 0
	line := func(y int) []byte {
		if y%2 == 0 {
			return top[y*width:][:width]
		}
		return bottom[y*width:][:width]
	}
	abs := func(n int) int { return max(n, -n) }
	for y := 1; y+2 < len(top)/width; y++ {
		if y%combHeight == 0 {
			clear(blocks)
		}
		own, above, below, sameField := line(y), line(y-1), line(y+1), line(y+2)
		for x, pixel := range own {
			up, down := int(pixel)-int(above[x]), int(pixel)-int(below[x])
			sum += abs(up + down)

			// Grain makes each condition for a combed pixel unpredictable, so they are joined without branches.
			apart := max(min(up, down), min(-up, -down)) // positive if both neighbours are darker, or both lighter
			if apart > max(noise, abs(up-down), abs(int(pixel)-int(sameField[x]))) {
				blocks[x/combWidth]++
				c.peak = max(c.peak, blocks[x/combWidth])
			}
		}
	}
	c.sum = float64(sum)
	return c
}

// followEachOther reports whether a frame's own fields are as far apart in time as those of near, and those of far are farther.
// That is so in interlaced video. Grain and fine patterns comb too, but alike in near and far.
func followEachOther(own, near, far combing) bool {
	lead := far.sum - near.sum
	return lead > 0.02*near.sum && near.sum-own.sum < lead && own.sum-near.sum < lead/2
}

// fieldChange returns how much the even (0) or odd (1) lines of two frames differ. It compares runs of pixels, in which noise cancels out.
func fieldChange(a, b []byte, width, field int) (sum int64) {
	const run = 8
	for line := field * width; line < len(a); line += 2 * width {
		for at := line; at+run <= line+width; at += run {
			var change int64
			for i := at; i < at+run; i++ {
				change += int64(a[i]) - int64(b[i])
			}
			sum += change * change
		}
	}
	return sum
}
