package plan

import (
	"cmp"
	"math"
	"sort"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A comparison shows a frame of a finished result, and the frame of the input that it was made from. Each is a still of
// a plan of its own, whose frames are decoded and filtered, but not encoded.

// AsIs returns the plan that passes on the frames of a video without any change.
func AsIs(video media.Info) Plan {
	plain := spec.Options{VideoCodec: spec.FFV1.ID, Deinterlace: spec.DeinterlaceNever, HDR: spec.HDRKeep, Copy: spec.CopyNever}
	r, _ := spec.Resolve("mkv", plain) // cannot fail: the format and the options exist
	return New(r, video)
}

// ForOriginal returns the plan whose frames are those that a conversion gave to its encoder, at the same times.
func ForOriginal(p Plan) Plan {
	if !p.EncodesVideo() {
		return AsIs(p.Input)
	}
	r := p.WithoutCopying().On(spec.Software)
	r.SizeMB, r.BurnSubtitles = 0, ""
	r.Video.Bitrate, r.Video.Target, r.Video.PerScene = 0, 0, false
	return p.With(r)
}

// A Moment is a frame of a result.
type Moment struct {
	First  float64 // the timestamp of the video's first frame, in seconds
	Offset float64 // seconds after that frame
}

// Shown returns the second at which a player shows the frame.
func (m Moment) Shown(result media.Info) float64 {
	return ffmpeg.Micro(max(0, m.First+m.Offset-result.StartTime()))
}

// MomentAt returns the frame of a result that is shown at a time. x may be zero. With nearKeyframe, it moves back to
// where few frames must be decoded. It is pure.
func MomentAt(result media.Info, x media.Index, at float64, nearKeyframe bool) Moment {
	film, _ := result.Video()
	if len(x.Pictures) == 0 {
		rate := cmp.Or(film.FPS, media.DefaultFPS)
		last := AsIs(result).videoSeconds() - 2/rate
		offset := max(0, min(at+result.StartTime()-film.Start, last))
		return Moment{film.Start, math.Floor(offset*rate+0.05) / rate}
	}
	var lead Margins
	if nearKeyframe {
		lead.Before = 14 // a keyframe is better than the usual frame
	}
	frame := AsIs(result).Sampler().StillAt(x, at, nearKeyframe, lead)
	number := frame.Input
	return Moment{float64(x.Micros(0)) / 1e6, float64(x.Micros(number)-x.Micros(0)) / 1e6}
}

// StillOf returns the still from which a plan has made a moment of its result, and that many frames in all. x comes from
// [Sampler.Cuttable]. It is pure.
func StillOf(p Plan, x media.Index, m Moment, frames int) Still {
	switch t := p.Timeline(x); {
	case t.From >= t.To:
		return stillByTime(p, m, frames)
	case p.Video.FPS != 0:
		return t.stillAtRate(m, frames)
	default:
		return t.nearestStill(m, frames)
	}
}

// nearestStill is [StillOf] if each frame of the input has become one of the result.
func (t Timeline) nearestStill(m Moment, frames int) Still {
	x := t.Index
	at := x.Micros(t.From) + ffmpeg.Micros(m.Offset)
	frame := t.From + sort.Search(t.To-1-t.From, func(i int) bool { return x.Micros(t.From+i)+x.Micros(t.From+i+1) > 2*at })
	return Still{Sample: Sample{Segment: media.Segment{From: frame, To: min(frame+frames, t.To)}}}
}

// stillAtRate is [StillOf] for a new frame rate, at which each frame of the result is one tick of the encoder.
func (t Timeline) stillAtRate(m Moment, frames int) Still {
	first := t.Skip + firstTick(t.plan, m, t.Leaving(t.From)-t.Skip)
	tick := first + int64(math.Round(m.Offset/t.Base.Float()))
	after := func(tick int64) int {
		return t.From + sort.Search(t.To-t.From, func(i int) bool { return t.Leaving(t.From+i) > tick })
	}
	part := media.Segment{From: max(t.From, after(tick)-1), To: min(after(tick+int64(frames))+1, t.To)}
	if part.From > t.From {
		first = t.Start(part)
	}
	return Still{Sample: Sample{Segment: part}, Frame: int(max(0, tick-first))}
}

// firstTick returns the tick of a result's first frame at a new frame rate. usual is that of the first frame of the input.
func firstTick(p Plan, m Moment, usual int64) int64 {
	startsAtZero := m.First*p.Video.FPS < 0.5 // some containers repeat a late first frame
	if startsAtZero || (p.Video.Fields().undoesTelecine() && usual < 4) {
		return 0
	}
	return usual
}

// stillByTime is [StillOf] without an index. FFmpeg seeks, and takes the first frame after that time.
func stillByTime(p Plan, m Moment, frames int) Still {
	source := p.Video.Source
	interval := 1 / cmp.Or(source.FPS, media.DefaultFPS)
	first := source.Start - p.Input.StartTime() - p.From // in the output
	if first < 0 {
		first += interval * math.Ceil(-first/interval-0.02)
	}

	lead := 0
	if p.Video.FPS != 0 || p.Video.Fields().Deinterlaces() {
		lead = 8 // these filters look at earlier frames
	}
	if p.Video.FPS == 0 {
		lead = min(lead, int(m.Offset/interval+0.5))
		start := max(0, first+m.Offset-(float64(lead)+0.4)*interval)
		return Still{Sample: sampleFrom(p, start, float64(lead+frames+2)*interval), Frame: lead}
	}

	const cycle = 4 // frames that undoing telecine makes together
	fps := p.Video.TimeBase(media.Index{}).Inverse().Float()
	tick := int(firstTick(p, m, int64(math.Round(first*fps)))) + int(math.Round(m.Offset*fps))
	from := max(0, tick-lead) / cycle * cycle
	return Still{Sample: sampleFrom(p, float64(from)/fps, float64(tick-from+frames+2*cycle)/fps), Frame: tick - from}
}

// sampleFrom returns a range of the output that ends with it at the latest.
func sampleFrom(p Plan, start, seconds float64) Sample {
	if p.To != 0 {
		seconds = min(seconds, p.To-p.From-start)
	}
	return Sample{Start: ffmpeg.Micro(start), Seconds: ffmpeg.Micro(seconds)}
}
