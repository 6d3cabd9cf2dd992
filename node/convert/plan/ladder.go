package plan

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/ffmpeg/tonemap"
)

// A Ladder decides about the rungs of a video for a web site. The plan's [Video] is the highest, and the others are
// scaled from it. Its methods are pure.
type Ladder struct{ video Video }

// Ladder returns the ladder of a video. It has no rungs unless the format is one.
func (v Video) Ladder() Ladder { return Ladder{v} }

// IsLadder reports whether the video is the highest rung of a ladder.
func (v Video) IsLadder() bool { return v.isLadder }

var usualHeights = []int{2160, 1440, 1080, 720, 540, 360, 240}

const (
	tallestH264 = 1080 // by default; many devices decode no more
	nextHeight  = 0.85 // a usual rung has at most this share of the highest one's height
	leastSide   = 64   // pixels of a lower rung; see [svtMinSide]
)

// heightOf returns the height of the smallest 16:9 frame that holds f, upright or not.
func heightOf(f Frame) int {
	return max(min(f.Width, f.Height), int(math.Round(float64(max(f.Width, f.Height))*9/16)))
}

// fitted returns f scaled down to a height as in [heightOf].
func fitted(f Frame, height int) Frame {
	scale := float64(height) / float64(max(1, heightOf(f)))
	if scale >= 1 {
		return f
	}
	even := func(n int) int { return max(2, 2*int(math.Round(float64(n)*scale/2))) }
	return Frame{even(f.Width), even(f.Height), f.FPS}
}

// tallest returns the height above which the ladder has no rung.
func (l Ladder) tallest() int {
	switch listed := l.video.ListedHeights(); {
	case listed != nil:
		return listed[0]
	case l.video.Codec.ID == spec.X264.ID:
		return tallestH264
	}
	return usualHeights[0]
}

// candidates returns the rungs before samples have shown anything, each with its highest bit rate.
func (l Ladder) candidates() []spec.Rung {
	top, heights := min(heightOf(l.video.Out), l.tallest()), l.video.ListedHeights()
	below := top - 1
	if heights == nil {
		heights, below = usualHeights, int(nextHeight*float64(top))
	}
	rungs := []spec.Rung{l.unsampled(top)}
	for _, height := range heights {
		f := fitted(l.video.Out, height)
		if height <= below && min(f.Width, f.Height) >= leastSide {
			rungs = append(rungs, l.unsampled(height))
		}
	}
	if l.video.KeepsHDR() {
		for _, rung := range rungs {
			rung.ToneMapped = true
			rungs = append(rungs, rung)
		}
	}
	return rungs
}

// efficiency is the share of H.264's bits that a codec needs.
var efficiency = map[string]float64{spec.X265.ID: 0.7, spec.VP9.ID: 0.7, spec.AnyAV1: 0.6}

// budget returns the highest mean bit rate of a rung. It is about that of Apple's example ladder.
func (l Ladder) budget(height int) float64 {
	const fullHDRate, fullHD, usualFPS = 7_800_000, 1920 * 1080, 30
	f := fitted(l.video.Out, height)
	rate := fullHDRate * math.Pow(float64(f.Width*f.Height)/fullHD, 0.95) * math.Sqrt(max(1, f.FPS/usualFPS))
	return max(rate*cmp.Or(efficiency[l.video.Codec.ID], 1), spec.LeastVideoRate)
}

// unsampled returns a rung that may reach twice its budget.
func (l Ladder) unsampled(height int) spec.Rung {
	limit := min(wholeKilobits(2*l.budget(height)), cmp.Or(l.video.MaxBitrate, spec.MostVideoRate))
	return spec.Rung{Height: height, MaxBitrate: limit, CRF: l.video.CRF}
}

func wholeKilobits(rate float64) int { return 1000 * int(math.Round(rate/1000)) }

// Videos returns the video of each rung, the highest first, and those in HDR before the others.
func (l Ladder) Videos() (all []Video) {
	for _, rung := range l.video.Rungs {
		v := l.video
		v.MaxBitrate, v.CRF, v.Rungs = rung.MaxBitrate, rung.CRF, []spec.Rung{rung}
		if rung.Height != l.video.Rungs[0].Height {
			v.Out = fitted(v.Out, rung.Height)
		}
		if rung.ToneMapped {
			v.HDR, v.BitDepth = spec.HDRConvert, 8
		}
		all = append(all, v)
	}
	return all
}

// Graph returns the filters that make all rungs from the frames of the highest. Their outputs are [rung0], [rung1] and so on.
func (l Ladder) Graph() string {
	var chains []string
	var splits [2][]string // the outputs of the split of the highest rung, and of its copy in SDR
	for i, v := range l.Videos() {
		label, from := fmt.Sprintf("[rung%d]", i), 0
		if v.Rungs[0].ToneMapped {
			from = 1
		}
		if v.Out != l.video.Out {
			chains = append(chains, fmt.Sprintf("[full%d]scale=%d:%d:flags=bicubic%s", i, v.Out.Width, v.Out.Height, label))
			label = fmt.Sprintf("[full%d]", i)
		}
		splits[from] = append(splits[from], label)
	}
	split := func(format string, outputs []string) string {
		return fmt.Sprintf("format=%s,split=%d%s", format, len(outputs), strings.Join(outputs, ""))
	}
	if splits[1] != nil {
		colors := tonemap.Filter(l.video.Source.Color) + ":out_range=tv" + tonemap.Tags + dropLight
		toSDR := fmt.Sprintf("[hdr]scale=%d:%d%s,", l.video.Out.Width, l.video.Out.Height, colors)
		chains, splits[0] = append(chains, toSDR+split("yuv420p", splits[1])), append(splits[0], "[hdr]")
	}
	return strings.Join(append([]string{split(l.video.PixFmt(), splits[0])}, chains...), ";")
}

// Weight returns how many times more pixels are encoded than the video has. It is 1 without a ladder.
func (l Ladder) Weight() float64 {
	var all int64
	for _, v := range l.Videos() {
		all += v.Pixels()
	}
	return max(1, float64(all)/float64(max(1, l.video.Pixels())))
}

// A RungSample is what a sample has taken in each of the candidates.
type RungSample struct {
	Frames int64
	Bytes  []int64
}

const (
	limitOverMean = 1.7     // so that a segment, which can also empty the buffer, stays below twice the average
	leastLimit    = 0.15    // share of the unsampled limit that a rung keeps, for motion that the samples have missed
	rungStep      = 1.5     // least factor between the bit rates of neighbours
	anyLine       = 250_000 // bits/s below which a lower rung helps nobody, since the audio stays the same
)

// Choose returns the rungs for a film with these samples. It keeps those that the user has listed, the highest, and at
// least one more, each in HDR and in SDR if the ladder has both.
func (l Ladder) Choose(samples []RungSample) []spec.Rung {
	all := l.video.Rungs
	scale := 8 * l.video.rate()
	if l.video.samplesFaster() {
		scale *= slowerIsLarger
	}
	rates := make([][]float64, len(all)) // bits/s of each rung in each sample
	for _, s := range samples {
		for i := 0; i < len(all) && s.Frames > 0 && len(s.Bytes) == len(all); i++ {
			rates[i] = append(rates[i], scale*float64(s.Bytes[i])/float64(s.Frames))
		}
	}
	if rates[0] == nil {
		return all
	}
	if sdr := slices.IndexFunc(all, func(r spec.Rung) bool { return r.ToneMapped }); sdr >= 0 {
		return append(l.chooseAmong(all[:sdr], rates[:sdr]), l.chooseAmong(all[sdr:], rates[sdr:])...)
	}
	return l.chooseAmong(all, rates)
}

func (l Ladder) chooseAmong(rungs []spec.Rung, rates [][]float64) (chosen []spec.Rung) {
	above := math.Inf(1) // bits/s of the last chosen rung
	for i, rung := range rungs {
		rung.CRF = l.withinBudget(rung, rates[i])
		limit := limitFor(rates[i], float64(rung.MaxBitrate))
		mean := meanBelow(rates[i], limit)
		isUseful := mean*rungStep <= above && above > anyLine
		isOnlyChoice := len(chosen) == 1 && i == len(rungs)-1
		if isUseful || isOnlyChoice || l.video.ListedHeights() != nil {
			rung.MaxBitrate = wholeKilobits(limit)
			chosen, above = append(chosen, rung), mean
		}
	}
	return chosen
}

// withinBudget returns the CRF at which a rung keeps its budget, unless the user has chosen one. It changes the rates to those at that CRF.
func (l Ladder) withinBudget(rung spec.Rung, rates []float64) float64 {
	scale, excess := l.video.crfScale(), meanBelow(rates, math.Inf(1))/l.budget(rung.Height)
	if excess <= 1 || l.video.fixesCRF {
		return rung.CRF
	}
	for i := range rates {
		rates[i] /= excess
	}
	return scale.nearest(rung.CRF + scale.halving*math.Log2(excess))
}

// limitFor returns the highest limit up to most that is limitOverMean times the mean which it leaves.
func limitFor(rates []float64, most float64) float64 {
	limit := most
	for range 20 {
		limit = min(limit, limitOverMean*meanBelow(rates, limit))
	}
	return max(limit, leastLimit*most, min(most, spec.LeastVideoRate))
}

func meanBelow(rates []float64, limit float64) (mean float64) {
	for _, rate := range rates {
		mean += min(rate, limit) / float64(len(rates))
	}
	return mean
}

// WithRungs returns the plan for the rungs that [Ladder.Choose] has returned.
func WithRungs(p Plan, rungs []spec.Rung) Plan {
	r := p.Request
	r.Video.Rungs, r.Video.CRF = rungs, rungs[0].CRF
	return p.With(r)
}

// Samples have at least this preset. Slower ones take so many times more bits for a CRF.
const samplePreset, slowerIsLarger = "veryfast", 1.12

func (v Video) samplesFaster() bool { return v.Speed() > slices.Index(spec.Presets, samplePreset) }

// ForRungSamples returns the plan that encodes the samples of a ladder.
func ForRungSamples(p Plan) Plan {
	r := p.Request
	if p.Video.samplesFaster() {
		r.Video.Preset = samplePreset
	}
	return p.With(r)
}

// notes tells which of the listed rungs the ladder lacks.
func (l Ladder) notes() (all []note.Note) {
	for _, height := range l.video.ListedHeights() {
		if height > heightOf(l.video.Out)+1 {
			all = append(all, note.RungTooHigh.With(strconv.Itoa(height), strconv.Itoa(heightOf(l.video.Out))))
		}
	}
	return all
}
