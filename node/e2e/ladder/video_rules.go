package ladder

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

const (
	maxFrameRate    = 60
	keyframeSeconds = 2
	rounding        = 0.002 // seconds: Matroska has only milliseconds
)

func (in *inspection) sampleEntries() {
	for _, r := range in.rungs {
		in.require(slices.Contains([]string{"avc1", "hvc1", "av01", "vp09"}, r.Tag), "%s has the sample entry %s", r.name, r.Tag)
		in.require(bytes.Contains(r.header, []byte("mvex")), "%s is not for fragments", r.init)
	}
}

func (in *inspection) keyframeInterval() {
	for _, r := range in.rungs {
		keys, tolerance := r.keys(), in.longestStep(r)+rounding
		for i := 1; i < len(keys); i++ {
			interval := keys[i].Time - keys[i-1].Time
			in.require(near(interval, keyframeSeconds, tolerance), "%s has %.3f s before the IDR frame at %.3f", r.name, interval, keys[i].Time)
		}
		end := r.packets[len(r.packets)-1].Time
		in.require(len(keys) > 0 && end-keys[len(keys)-1].Time <= keyframeSeconds+tolerance, "%s has no IDR frame in its last 2 s", r.name)
	}
}

func (in *inspection) segmentStarts() {
	for _, r := range in.rungs {
		for i, s := range r.segments {
			packets := r.packetsOf(i)
			stored := slices.MinFunc(packets, func(a, b packet) int { return a.Pos - b.Pos })
			in.require(stored == packets[0] && r.isIDR(stored), "%s does not start with an IDR frame", s.file)
		}
	}
}

func (in *inspection) deinterlaced() {
	for _, r := range in.rungs {
		in.require(slices.Contains([]string{"", "unknown", "progressive"}, r.FieldOrder), "%s has the field order %s", r.name, r.FieldOrder)
		comb := 0.0
		for _, f := range r.frames {
			comb += f.comb / float64(len(r.frames))
		}
		in.require(comb < 10, "neighbouring lines of %s differ by %.0f, want less than 10", r.name, comb)
	}
}

func (in *inspection) frameRateLimit() {
	for _, r := range in.rungs {
		in.require(1/r.step() < maxFrameRate+0.1, "%s has %.2f frames per second", r.name, 1/r.step())
	}
}

func (in *inspection) standardRange() {
	for _, r := range in.rungs {
		isHDR := r.Transfer == "smpte2084" || r.Transfer == "arib-std-b67" || r.Primaries == "bt2020"
		in.require(!isHDR, "%s has the transfer %s and the primaries %s", r.name, r.Transfer, r.Primaries)
		in.require(cmp.Or(r.declared["VIDEO-RANGE"], "SDR") == "SDR", "%s is declared as %s", r.name, r.declared["VIDEO-RANGE"])
		in.require(r.Codec != "h264" || r.Pixels == "yuv420p", "%s has the pixel format %s", r.name, r.Pixels)
		white := r.frames[len(r.frames)-1].white
		in.require(white > 215, "white has the value %d in %s; without tone mapping, that of HDR has 191", white, r.name)
	}
}

func (in *inspection) resolution() {
	for _, r := range in.rungs {
		size := fmt.Sprintf("%dx%d", r.Width, r.Height)
		in.require(r.declared["RESOLUTION"] == size, "%s has %s, but declares %q", r.name, size, r.declared["RESOLUTION"])
	}
}

func (in *inspection) frameRate() {
	for _, r := range in.rungs {
		// The mean of the usual steps, since timestamps may be rounded.
		step, seconds, frames := r.step(), 0.0, 0.0
		for i := 1; i < len(r.packets); i++ {
			if took := r.packets[i].Time - r.packets[i-1].Time; near(took, step, rounding) {
				seconds, frames = seconds+took, frames+1
			}
		}
		tolerance := 0.01
		if in.film.Uneven {
			tolerance = 0.5
		}
		declared := r.declared["FRAME-RATE"]
		in.require(near(number(declared), frames/seconds, tolerance), "%s has %.3f frames per second, but declares %q", r.name, frames/seconds, declared)
	}
}

func (in *inspection) codecs() {
	for _, r := range in.rungs {
		var want []string
		for _, part := range append(in.audioOf(r), r) {
			want = append(want, codecString(part.stream, part.header))
		}
		want = slices.Compact(slices.Sorted(slices.Values(want)))
		declared := slices.DeleteFunc(strings.Split(r.declared["CODECS"], ","), func(name string) bool { return name == "wvtt" })
		slices.Sort(declared)
		in.require(slices.EqualFunc(declared, want, namesCodec), "%s has the codecs %q, but declares %q", r.name, want, declared)
	}
}

func (in *inspection) size() {
	width, height := float64(in.film.Width)*cmp.Or(in.film.Aspect, 1), float64(in.film.Height)
	for _, r := range in.rungs {
		in.require(float64(r.Width) <= max(width+1, float64(in.film.Width)) && r.Height <= in.film.Height,
			"%s has %dx%d, but the source %.0fx%.0f", r.name, r.Width, r.Height, width, height)
		shape := float64(r.Width) * pixelAspect(r.Aspect) / float64(r.Height)
		in.require(near(shape/(width/height), 1, 0.02), "%s has the aspect ratio %.3f, but the source %.3f", r.name, shape, width/height)
	}
}

// pixelAspect reads a ratio such as 4:3. Without one, pixels are square.
func pixelAspect(ratio string) float64 { return cmp.Or(number(strings.Replace(ratio, ":", "/", 1)), 1) }

func (in *inspection) sameFrames() {
	first := in.rungs[0]
	sameTime := func(a, b packet) bool { return near(a.Time, b.Time, 1e-5) }
	for _, r := range in.rungs[1:] {
		in.require(slices.EqualFunc(r.keys(), first.keys(), sameTime), "%s and %s have IDR frames at different times", r.name, first.name)
		in.require(slices.EqualFunc(r.segments, first.segments, func(a, b segment) bool { return a.seconds == b.seconds }),
			"%s and %s have different segments", r.name, first.name)
		in.require(slices.EqualFunc(r.frames, first.frames, func(a, b frame) bool { return a.time == b.time && a.clock == b.clock }),
			"%s and %s show different frames", r.name, first.name)
	}
}

// changes returns the frames that do not repeat the one before.
func (r *rendition) changes() []frame {
	return slices.CompactFunc(slices.Clone(r.frames), func(a, b frame) bool { return a.clock == b.clock })
}

// delay returns by how many seconds the frames around a time of the source are later in the rung.
func (r *rendition) delay(around float64) float64 {
	var delays []float64
	for _, f := range r.changes() {
		if near(f.clock, around, 0.5) {
			delays = append(delays, f.time-f.clock)
		}
	}
	if len(delays) == 0 {
		return math.Inf(1)
	}
	slices.Sort(delays)
	return delays[len(delays)/2]
}

func (in *inspection) everyFrame() {
	for _, r := range in.rungs {
		changes, delay := r.changes(), r.delay(0)
		tolerance := 1.0/clockTicks + rounding
		want, spare := in.film.frames(), 0.0
		if in.film.Uneven || in.film.Rate > maxFrameRate { // frames may move to a new grid
			tolerance, spare = tolerance+r.step()/2, 1
		}
		in.require(near(float64(len(changes)), float64(want), spare), "%s has %d different frames, want %d", r.name, len(changes), want)
		in.require(near(delay, 0, 0.1), "%s starts at %.3f s", r.name, delay)
		for _, f := range changes {
			if !in.require(near(f.time-delay, f.clock, tolerance), "%s shows the frame of %.3f s at %.3f", r.name, f.clock, f.time-delay) {
				break
			}
		}
	}
}
