package plan

import (
	"cmp"
	"fmt"
	"math"
	"math/bits"
	"slices"
	"sort"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/tonemap"
	"malla/node/media"
)

// A Still is one frame of a sample. The frames around it make the encoder treat it as it would in the whole video.
type Still struct {
	Sample
	Frame int     // its number in the encoded sample
	At    float64 // seconds in the input
	Input int     // its number in the index, if there is one
}

// Margins are the numbers of frames that are encoded around a still.
type Margins struct{ Before, After int }

// StillMargins returns the margins for a machine with that many threads. With the wide ones, a still has about the quality
// that it gets in the whole video. The narrow ones take half the time, and are off by about 1 dB of PSNR.
func (s Sampler) StillMargins(threads int) Margins {
	if s.plan.Video.Source.Width*s.plan.Video.Source.Height > max(threads, 1)*1920*1080/4 {
		return Margins{Before: 4, After: 8}
	}
	return Margins{Before: 14, After: 14}
}

// StillAt returns the still at a time of an untrimmed video. x comes from [Sampler.Cuttable]. With nearKeyframe, it moves back to where
// the fewest frames must be decoded. It is pure.
func (s Sampler) StillAt(x media.Index, at float64, nearKeyframe bool, m Margins) Still {
	p := s.plan
	rate := cmp.Or(p.Video.Source.FPS, media.DefaultFPS)
	inInput := func(frames int) int { return int(math.Ceil(float64(frames) / p.Video.framesPerInput())) }
	lead, tail := inInput(m.Before), inInput(m.After)
	if len(x.Pictures) == 0 {
		at = max(0, min(at, p.videoSeconds()-2/rate))
		start := max(0, at-float64(lead)/rate)
		part := Sample{Start: ffmpeg.Micro(start), Seconds: ffmpeg.Micro(at - start + float64(tail+2)/rate)}
		return Still{part, int((at-start)*p.Video.rate() + 0.5), at, 0}
	}
	last := len(x.Pictures) - 1
	frame := sort.Search(last, func(i int) bool { return x.Micros(i+1)-x.FileStart > ffmpeg.Micros(at) })
	if key, ok := x.KeyAt(frame); ok && nearKeyframe {
		frame = min(key.Picture+lead, last)
	}
	part := media.Segment{From: max(0, frame-lead), To: min(frame+tail, last) + 1}
	before := float64(frame - part.From)
	if p.Video.FPS != 0 {
		before = p.Video.FPS * float64(x.Micros(frame)-x.Micros(part.From)) / 1e6
	}
	return Still{Sample{Segment: part}, int(before + 0.5), max(0, float64(x.Micros(frame)-x.FileStart)/1e6), frame}
}

// ScenePreviewFrames returns how many frames of a scene a machine with that many threads can search while a user waits.
func (s Sampler) ScenePreviewFrames(threads int) int {
	const seconds, fewest = 4, 24 // of each encode
	perFrame := costOf(s.plan, 0).film / s.plan.frames() * s.plan.Video.framesPerInput()
	return max(fewest, int(seconds*float64(max(1, threads))/max(perFrame, 1e-4)))
}

// FramesAround returns at most that many frames of a segment, with one of them as near to their middle as possible.
func FramesAround(s media.Segment, frame, most int) media.Segment {
	from := max(s.From, min(frame-most/2, s.To-most))
	return media.Segment{From: from, To: min(s.To, from+most)}
}

// Unaltered returns the video with the same frames at the same times, but with the picture of the original.
func (v Video) Unaltered() Video {
	v.Crop, v.ShortSide, v.Denoise, v.Burned = "", 0, "", media.Stream{}
	v.Out = v.filtered()
	return v
}

// ScreenSize returns the size of an encoded frame in square pixels.
func (v Video) ScreenSize() (w, h int) {
	return max(1, int(float64(v.Out.Width)*v.pixelShape()+0.5)), v.Out.Height
}

// ScreenFilter returns the filters that turn an encoded frame into RGBA of a size, for a screen without HDR.
func (v Video) ScreenFilter(w, h int) string { return v.screenScale(w, h) + ",format=rgba" }

// screenScale is [Video.ScreenFilter] up to its last scale filter, to which options can be added.
func (v Video) screenScale(w, h int) string {
	const exact = ":flags=bicubic+accurate_rnd+full_chroma_int"
	scale, c := fmt.Sprintf("%sscale=%d:%d%s", ffmpeg.PlainColorFilter(v.Source), w, h, exact), v.Color()
	switch {
	case c.HDR():
		return scale + tonemap.Filter(c)
	case v.Codec.Lossless && v.Source.IsRGB():
		return scale
	case v.Codec.Lossless && c.Range == "pc":
		scale += ":in_range=pc"
	default:
		scale += ":in_range=tv"
	}
	return scale + ":in_color_matrix=" + scaleMatrix(cmp.Or(c.Matrix, v.Source.ShownMatrix()))
}

// FindsCRF reports whether the CRF follows from a score, a size or a bitrate; see [Sampler.NextCRF].
func (p Plan) FindsCRF() bool { return p.SearchesCRF() || p.SharesBits() }

// NearestCRF returns the valid CRF that is closest to crf.
func (v Video) NearestCRF(crf float64) float64 { return v.crfScale().nearest(crf) }

// Quick returns the sampler for a user who waits.
func (s Sampler) Quick() Sampler {
	p := s.plan
	most, seconds := 16.0, minSampleSeconds
	if p.FindsCRF() { // it takes several rounds
		most /= 2
	}
	if p.Video.Codec.ID == spec.AnyAV1 {
		seconds *= 2
	}
	s.count, s.share = min(s.count, most), min(s.share, max(seconds/p.videoSeconds(), MinSegmentFrames/p.frames()))
	return s
}

// QuickSamples returns the [Sampler.Shuffled] samples of [Sampler.Quick].
func (s Sampler) QuickSamples(x media.Index, all media.Segment) []Sample {
	return s.Quick().Shuffled(x, all)
}

// spreadOut returns samples in an order in which each lies far from those before it.
func spreadOut(samples []Sample) []Sample {
	order := make([]int, len(samples))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(bits.Reverse(uint(a)), bits.Reverse(uint(b))) })
	spread := make([]Sample, len(samples))
	for i, at := range order {
		spread[i] = samples[(at+len(samples)/4)%len(samples)] // the very first has only titles
	}
	return spread
}

// AsRound scales the total of some [Sampler.QuickSamples] to what a round of [Sampler.Samples] would measure.
func (s Sampler) AsRound(sum Measurement, taken int) Measurement {
	return s.Scaled(sum, float64(taken)*s.Quick().share)
}

// GuessAudioSample returns what [Sampler.AudioSample] would measure for typical audio. That needs no input.
func (s Sampler) GuessAudioSample(size Size) Measurement {
	share := s.AudioSample().Seconds / max(s.plan.Duration(), 0.001)
	return Measurement{Bytes: int64(share * float64(size.GuessAudio())), Seconds: StartCost + share*restCost(s.plan)}
}
