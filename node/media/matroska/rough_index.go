package matroska

import (
	"io"
	"math"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/demux"
)

// Listing every frame of a Matroska file means reading all of it. A rough index needs only the file's cues: it
// has the keyframes that they list, and spreads frames evenly between them. That is enough for playback, which
// then takes nothing but the keyframes for granted. Conversions need exact times: see [Refine].

const (
	roughSamples  = 4      // places at which the frames are checked
	roughFrames   = 48     // frames checked at each; as many as FFmpeg reads when it opens a file
	roughKeys     = 30     // further keyframes that are checked for leading frames
	longestCueGap = 30_000 // milliseconds
)

// RoughIndex returns a rough index of a video. ok is false unless it is a Matroska file with cues and, as far
// as samples show, a constant frame rate. It returns only read errors.
func RoughIndex(f io.ReaderAt, info media.Info) (x media.Index, ok bool, err error) {
	return roughIndex(f, info, roughSamples, roughKeys)
}

func roughIndex(f io.ReaderAt, info media.Info, samples, keys int) (x media.Index, ok bool, err error) {
	c, err := openCued(f, info)
	film, _ := info.Video()
	if c == nil || film.FPS < 1 || film.FPS > 250 || math.Abs(float64(c.cues[0].pts)*c.base.Float()-film.Start) > 0.002 {
		return x, false, err
	}
	x = media.Index{TimeBase: c.base, Rate: rateOf(film.FPS), FileStart: int64(math.Round(info.StartTime() * 1e6)), Size: info.Size, Rough: true}
	frame := 1 / film.FPS / c.base.Float()
	for i := range samples {
		frames := c.framesFrom(c.cues[i*len(c.cues)/samples], roughFrames)
		onlyKeys := len(frames) > 1 && !slices.ContainsFunc(frames, func(p demux.Packet) bool { return !p.Key }) // the cues list few of them
		if len(frames) == 0 || onlyKeys || !evenlySpaced(frames, frame) {
			return media.Index{}, false, c.Err
		}
		x.OpenGOP = x.OpenGOP || hasOpenGOP(frames)
		if i == 0 {
			x.Head = demux.ProbedSpans(frames)
		}
	}
	for i := range keys {
		x.OpenGOP = x.OpenGOP || hasOpenGOP(c.framesFrom(c.cues[i*len(c.cues)/keys], 3))
	}
	last := c.framesFrom(c.cues[len(c.cues)-1], math.MaxInt)
	if len(last) == 0 {
		return media.Index{}, false, c.Err
	}
	end := slices.MaxFunc(last, func(a, b demux.Packet) int { return int(a.PTS - b.PTS) }).PTS + int64(math.Round(frame))
	if !spread(&x, append(c.cues, cuePoint{pts: end}), frame) {
		return media.Index{}, false, nil
	}
	for _, p := range c.parts {
		if p.id == idVoid {
			p.to = p.at
		}
		x.Head = append(x.Head, media.Span{From: p.from, To: p.to})
	}
	x.Head = media.JoinSpans(x.Head, x.Size)
	return x, c.Err == nil, c.Err
}

// spread sets the keys and pictures. The last cue is the end of the video.
func spread(x *media.Index, cues []cuePoint, frame float64) bool {
	for i, cue := range cues[:len(cues)-1] {
		length := cues[i+1].pts - cue.pts
		if length > longestCueGap || len(x.Pictures) > media.MaxFrames {
			return false
		}
		key := media.Key{Picture: len(x.Pictures), Pos: cue.cluster}
		if i+2 < len(cues) {
			key.Gap = length
		}
		x.Keys = append(x.Keys, key)
		frames := max(1, int64(math.Round(float64(length)/frame)))
		for n := range frames {
			x.Pictures = append(x.Pictures, cue.pts+(2*n*length+frames)/(2*frames))
		}
	}
	return true
}

// evenlySpaced reports whether frames follow each other at that distance in ticks. Later frames may be shown
// between the last ones.
func evenlySpaced(frames []demux.Packet, distance float64) bool {
	var times []int64
	for _, p := range frames {
		times = append(times, p.PTS)
	}
	slices.Sort(times)
	for i := 1; i < len(times)-media.LooseMargin; i++ {
		if math.Abs(float64(times[i]-times[0])-float64(i)*distance) > 1.5 {
			return false
		}
	}
	return true
}

// hasOpenGOP reports whether a frame is shown before the keyframe that it follows.
func hasOpenGOP(frames []demux.Packet) bool {
	var key int64
	for _, p := range frames {
		if p.Key {
			key = p.PTS
		} else if p.PTS < key {
			return true
		}
	}
	return false
}

// rateOf returns a frame rate as a fraction.
func rateOf(fps float64) media.Rational {
	if ntsc := math.Round(fps * 1.001); math.Abs(fps*1.001-ntsc) < 0.003 {
		return media.Rational{Num: int64(ntsc) * 1000, Den: 1001}
	}
	return media.Rational{Num: int64(math.Round(fps * 1000)), Den: 1000}
}
