// Package visual measures whether a video looks like its original. FFmpeg only halves the size of the frames, so every version works.
//
// Grain is a difference that is fine and new in each frame. Blocks, blur and banding are coarse, or last from one frame to the
// next. So a [Meter] weighs those four kinds of difference apart, gives less weight to all where the original has texture, and
// reports the worst region in the worst half second. A mean would let a plain wall hide the hand in front of it.
//
// The weights were fitted to real footage: see docs/figures.md. The package is pure.
package visual

import (
	"cmp"
	"fmt"
	"hash"
	"math"
)

// Limit is the lowest score at which a video looks the same. Scores go from 0 to 100, which equal videos have.
const Limit = 80

// limitDistortion is the distortion that has the score [Limit], in squared steps of 8-bit video.
const limitDistortion = 0.5

// scoreOf returns the score of a distortion. It is rounded down to hundredths, and never 0.
func scoreOf(distortion float64) float64 {
	const odds = (100.0 - Limit) / Limit
	return max(0.01, math.Floor(1e4/(1+odds*distortion/limitDistortion))/100)
}

// Fidelity converts a score to a scale on which one more means half the distortion.
func Fidelity(score float64) float64 {
	score = min(max(score, 0.01), 99.99)
	return math.Log2(score / (100 - score))
}

// ScoreAt is the inverse of [Fidelity], in hundredths.
func ScoreAt(fidelity float64) float64 { return math.Round(1e4/(1+math.Exp2(-fidelity))) / 100 }

// A Video describes the frames that are compared.
type Video struct {
	Width, Height int
	FPS           float64 // 0: unknown
	Transfer      string  // FFmpeg's name
}

// gain returns how much more a step of the signal shows than in SDR. HDR reaches the white of SDR at 58 or 75 % (ITU-R BT.2408).
func (v Video) gain() float64 {
	return 1 / cmp.Or(map[string]float64{"smpte2084": 0.58, "arib-std-b67": 0.75}[v.Transfer], 1)
}

// A Meter compares the frames of two videos, in order. It keeps four bytes for each.
type Meter struct {
	Video
	columns, rows int // of blocks
	planes        [3]plane

	recent [][]float32 // the distortion of each block in the frames of the last half second, as a ring
	sums   []float64   // of recent, for each block
	frames int

	still  []float64 // the distortion of each block if the latest frame were held
	ifHeld []float32 // that of the worst region, for each frame

	worst      float64
	worstFrame int
}

// NewMeter returns a Meter without frames.
func NewMeter(v Video) *Meter {
	const fewestFrames, mostFrames = 4, 60
	v.FPS = cmp.Or(v.FPS, 25)
	blocks := func(pixels int) int { return max(regionBlocks, (pixels+blockSide)/(2*blockSide)) }
	m := &Meter{Video: v, columns: blocks(v.Width), rows: blocks(v.Height)}
	m.planes = [3]plane{newPlane(m.columns, m.rows, blockSide), newPlane(m.columns, m.rows, blockSide/2), newPlane(m.columns, m.rows, blockSide/2)}
	m.sums, m.still = make([]float64, m.columns*m.rows), make([]float64, m.columns*m.rows)
	m.recent = make([][]float32, min(max(int(window*v.FPS+0.5), fewestFrames), mostFrames))
	for i := range m.recent {
		m.recent[i] = make([]float32, len(m.sums))
	}
	return m
}

// An End says when the frames of [Meter.Filter] end.
type End string

// With Longest, the shorter video repeats its last frame.
const (
	Shortest End = "shortest=1"
	Longest  End = "shortest=0"
)

// Filter returns the part of a filter graph that turns two labelled videos into the frames for [Meter.Add]. It pairs them by number.
func (m *Meter) Filter(made, source string, end End) string {
	half := fmt.Sprintf("scale=%d:%d:flags=area:out_range=tv,format=yuv420p10le,setsar=1,settb=1/25,setpts=N,setparams=range=tv:colorspace=unknown",
		m.columns*blockSide, m.rows*blockSide)
	return source + half + "[top];" + made + half + "[bottom];[top][bottom]vstack=" + string(end)
}

// FrameBytes returns the size of a frame for [Meter.Add].
func (m *Meter) FrameBytes() int { return m.planes[0].bytes() + 2*m.planes[1].bytes() }

// WriteOriginal writes the original's half of a frame for [Meter.Add].
func (m *Meter) WriteOriginal(to hash.Hash, frame []byte) {
	for _, p := range m.planes {
		to.Write(frame[:p.bytes()/2])
		frame = frame[p.bytes():]
	}
}

// Frames returns the number of frames that were added.
func (m *Meter) Frames() int { return m.frames }

const (
	window       = 0.5 // seconds
	regionBlocks = 2   // along each side of a region. Regions overlap
	colorWeight  = 0.2 // of each of the two colour planes
	masking      = 12  // the variance of a texture that hides 30 % of a distortion
)

// Add compares a pair of frames.
func (m *Meter) Add(frame []byte) {
	for i := range m.planes {
		p := &m.planes[i]
		p.compare(frame[:p.bytes()])
		frame = frame[p.bytes():]
	}

	squaredGain, oldest := m.gain()*m.gain(), m.recent[m.frames%len(m.recent)]
	for i, light := range m.planes[0].blocks {
		blue, red := m.planes[1].blocks[i], m.planes[2].blocks[i]
		weight := squaredGain / math.Sqrt(1+squaredGain*light.texture()/masking)
		distortion := float32(weight * (light.difference() + colorWeight*(blue.difference()+red.difference())))
		m.sums[i] += float64(distortion) - float64(oldest[i])
		oldest[i] = distortion
		m.still[i] = weight * (light.heldDifference() + colorWeight*(blue.heldDifference()+red.heldDifference()))
	}
	m.ifHeld = append(m.ifHeld, float32(m.worstRegion(m.still)))
	m.frames++
	if m.frames < len(m.recent) {
		return
	}
	if now := m.worstRegion(m.sums) / float64(len(m.recent)); now > m.worst {
		m.worst, m.worstFrame = now, m.frames-len(m.recent)
	}
}

// worstRegion returns the highest mean that the blocks of a region have.
func (m *Meter) worstRegion(blocks []float64) (worst float64) {
	for row := range m.rows - 1 {
		upper, lower := blocks[row*m.columns:], blocks[(row+1)*m.columns:]
		for i := range m.columns - 1 {
			worst = max(worst, upper[i]+upper[i+1]+lower[i]+lower[i+1])
		}
	}
	return worst / (regionBlocks * regionBlocks)
}

// Worst returns the score of the worst half second, and the number of its first frame. Without frames, the score is 0.
//
// times has the second at which each frame begins, and then the one at which the last ends. A frame that is shown for long, as in
// a recording of a screen, fills a half second by itself. If times is too short, the other frames count as short ones.
func (m *Meter) Worst(times []float64) (score float64, frame int) {
	if m.frames == 0 {
		return 0, 0
	}
	worst, frame := m.worst, m.worstFrame
	if m.frames < len(m.recent) {
		worst = m.worstRegion(m.sums) / float64(m.frames)
	}

	long := min(2.5/m.FPS, 0.19) // seconds
	for i := range min(m.frames, len(times)-1) {
		shown := times[i+1] - times[i]
		if held := float64(m.ifHeld[i]) * min(1, shown/window); shown > long && held > worst {
			worst, frame = held, i
		}
	}
	return scoreOf(worst), frame
}
