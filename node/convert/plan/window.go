package plan

import (
	"math"
	"sort"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// If a conversion trims the video or changes its frame rate, or the index is loose, the frames of the
// output are not those of the index. Each segment then runs the filters of the one-piece conversion
// on the same timestamps, and keeps a window of time. The windows touch, so every frame is in one.

// Windowed reports whether the segments are windows of time.
func (p Plan) Windowed(x media.Index) bool { return x.Loose || p.Video.FPS != 0 || p.IsTrimmed() }

// A Timeline places the frames of an index as a one-piece conversion does. Its methods are pure.
type Timeline struct {
	Index    media.Index
	Zero     int64          // the time of the index that is 0 in the filters, in microseconds
	Base     media.Rational // seconds per tick of the encoder
	Skip     int64          // ticks of the encoder that are dropped after the filters
	From, To int            // the frames in the requested range; to is exclusive

	plan Plan
}

// Timeline returns where the frames of an index are in the output.
func (p Plan) Timeline(x media.Index) Timeline {
	t := Timeline{Index: x, Zero: x.FileStart + ffmpeg.Micros(p.From), Base: p.Video.TimeBase(x), To: len(x.Pictures), plan: p}
	if t.To == 0 {
		return t
	}
	start := 0.0
	if p.Input.Container.IsMPEG() {
		start = p.From
		t.Zero, t.Skip = ffmpeg.Micros(streamStart(p, x)), media.Rescale(ffmpeg.Micros(start), media.Microseconds, t.Base)
	}
	if p.From != 0 {
		t.From = t.search(start)
	}
	if p.To != 0 {
		t.To = t.search(p.End())
	}
	return t
}

// TimeBase returns the seconds per tick of the encoder.
func (v Video) TimeBase(x media.Index) media.Rational {
	if full, ok := spec.NTSC(v.FPS); ok {
		return media.Rational{Num: 1001, Den: int64(full) * 1000}
	}
	if v.FPS != 0 {
		return reduced(media.Rational{Num: 1e6, Den: ffmpeg.Micros(v.FPS)})
	}
	return x.TimeBase
}

// streamStart returns the second at which FFmpeg begins an MPEG stream: with the first track that it
// reads, unless [ffmpeg.Params.DiscontinuityArgs] sets the start.
func streamStart(p Plan, x media.Index) float64 {
	if x.MPEG.FalseJumps {
		return p.Input.StartTime()
	}
	c, start := p.Tracks, p.Input.Main().Start
	for _, sound := range c.Sounds() {
		start = min(start, sound.Start)
	}
	for _, sub := range c.Subtitles() {
		if !sub.IsCaptions() && !sub.IsFile() {
			start = min(start, sub.Start)
		}
	}
	return max(start, float64(x.FileStart)/1e6)
}

// search returns the first frame that enters the filters at or after a time.
func (t Timeline) search(seconds float64) int {
	at := media.Rescale(ffmpeg.Micros(seconds), media.Microseconds, t.Index.TimeBase)
	return sort.Search(len(t.Index.Pictures), func(i int) bool { return t.Entering(i) >= at })
}

// Entering returns the time at which a frame enters the filters, in ticks of the index.
func (t Timeline) Entering(picture int) int64 {
	return t.Index.Pictures[picture] - media.Rescale(t.Zero, media.Microseconds, t.Index.TimeBase)
}

// Leaving returns the time at which a frame leaves the filters, in ticks of the encoder.
func (t Timeline) Leaving(picture int) int64 {
	early := media.Rescale(ffmpeg.Micros(t.plan.Video.early), media.Microseconds, t.Index.TimeBase)
	return media.Rescale(t.Entering(picture)-early, t.Index.TimeBase, t.Base)
}

// Start returns the start of a segment's window in ticks of the encoder. It is 0 in the segment's file.
func (t Timeline) Start(s media.Segment) int64 {
	if s.From == t.From {
		return t.Skip
	}
	return t.Leaving(s.From)
}

// Decoded returns the frames that must be decoded to encode a segment.
func (t Timeline) Decoded(part media.Segment) media.Segment {
	p, x := t.plan, t.Index
	if p.Video.FPS != 0 && part.To >= 0 && part.To < len(x.Pictures) { // the filter holds a frame until it has a later one
		end := x.Micros(part.To) + ffmpeg.Micros(2/p.Video.FPS)
		part.To = sort.Search(len(x.Pictures), func(i int) bool { return x.Micros(i) > end })
	}
	if p.Findings.LongLeadIn && HasSegment(x, part) {
		key, _ := x.KeyAt(part.From)
		part.From, part.To = max(0, key.Picture-longLeadIn), min(len(x.Pictures), part.To+longLeadIn)
	}
	return x.Around(p.Input, p.Video.Fields().withNeighbours(x, p.Video.withLead(x, part)))
}

// longLeadIn is more frames than usual encoders take to refresh the whole picture.
const longLeadIn = 600

// SegmentSpans returns the bytes of the input that [encode.Encoder.Segment] reads.
func (t Timeline) SegmentSpans(part media.Segment) []media.Span {
	const queued = 16 // frames in FFmpeg's queues and threads when it sees the end; those of a 4K film are many megabytes
	part = t.Decoded(part)
	if !t.plan.Input.Container.IsMPEG() {
		part.To += queued
	}
	return t.Index.Needs(part)
}

// SegmentBytes returns the size of the [Timeline.SegmentSpans]: those that only this segment needs, and those that all do.
func (t Timeline) SegmentBytes(part media.Segment) (own, head int64) {
	common := t.Index.Needs(media.Segment{})
	head = media.Length(common)
	return media.Length(media.JoinSpans(append(common, t.SegmentSpans(part)...), t.Index.Size)) - head, head
}

// SecondsOf returns the duration of a segment without its last frame.
func SecondsOf(x media.Index, s media.Segment) float64 {
	return float64(x.Pictures[s.To-1]-x.Pictures[s.From]) * x.TimeBase.Float()
}

// SecondAt returns the second of the output at which a frame is shown.
func (t Timeline) SecondAt(picture int) float64 {
	return ffmpeg.Micro(float64(t.Index.Micros(picture)-t.Index.Micros(t.From)) / 1e6)
}

// PlaceOf returns the start and the length of a segment in the output, in seconds, rounded to milliseconds.
func (t Timeline) PlaceOf(s media.Segment) (start, length float64) {
	start = t.SecondAt(s.From)
	end := start + SecondsOf(t.Index, s)*float64(s.To-s.From)/float64(max(1, s.To-s.From-1))
	if s.To < len(t.Index.Pictures) {
		end = t.SecondAt(s.To)
	}
	return math.Round(start*1e3) / 1e3, math.Round((end-start)*1e3) / 1e3
}

func HasSegment(x media.Index, s media.Segment) bool {
	return s.From >= 0 && s.From < s.To && s.To <= len(x.Pictures) && x.CanSplit()
}
