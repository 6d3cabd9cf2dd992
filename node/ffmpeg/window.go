package ffmpeg

import (
	"math"
	"sort"

	"malla/node/media"
)

// If a conversion trims the video or changes its frame rate, or the index is loose, the frames of the
// output are not those of the index. Each segment then runs the filters of the one-piece conversion
// on the same timestamps, and keeps a window of time. The windows touch, so every frame is in one.

// windowed reports whether the segments are windows of time.
func (s Conversion) windowed(x media.Index) bool { return x.Loose || s.fps != 0 || s.isTrimmed() }

// A timeline places the frames of an index as a one-piece conversion does. Its methods are pure.
type timeline struct {
	index    media.Index
	zero     int64          // the time of the index that is 0 in the filters, in microseconds
	base     media.Rational // seconds per tick of the encoder
	skip     int64          // ticks of the encoder that are dropped after the filters
	from, to int            // the frames in the requested range; to is exclusive
}

func micros(seconds float64) int64 { return int64(math.Round(seconds * 1e6)) }

func (s Conversion) timeline(info media.Info, x media.Index) timeline {
	t := timeline{index: x, zero: x.FileStart + micros(s.from), base: s.timeBase(x), to: len(x.Pictures)}
	if t.to == 0 {
		return t
	}
	start := 0.0
	if !seeks(info.Container) {
		start = s.from
		t.zero, t.skip = micros(s.streamStart(info, x)), media.Rescale(micros(start), media.Microseconds, t.base)
	}
	if s.from != 0 {
		t.from = t.search(start)
	}
	if s.to != 0 {
		t.to = t.search(s.end(info))
	}
	return t
}

// timeBase returns the seconds per tick of the encoder.
func (s Conversion) timeBase(x media.Index) media.Rational {
	if full, ok := ntsc(s.fps); ok {
		return media.Rational{Num: 1001, Den: int64(full) * 1000}
	}
	if s.fps != 0 {
		return reduced(media.Rational{Num: 1e6, Den: micros(s.fps)})
	}
	return x.TimeBase
}

// streamStart returns the second at which FFmpeg begins an MPEG stream: with the first track that it
// reads, unless [Params.discontinuityArgs] sets the start.
func (s Conversion) streamStart(info media.Info, x media.Index) float64 {
	if x.MPEG.FalseJumps {
		return info.StartTime()
	}
	c, start := s.mapStreams(info), info.Main().Start
	for _, sound := range c.Sounds {
		start = min(start, sound.Start)
	}
	for _, sub := range c.Subtitles {
		if !sub.isCaptions() {
			start = min(start, sub.Start)
		}
	}
	return max(start, float64(x.FileStart)/1e6)
}

// search returns the first frame that enters the filters at or after a time.
func (t timeline) search(seconds float64) int {
	at := media.Rescale(micros(seconds), media.Microseconds, t.index.TimeBase)
	return sort.Search(len(t.index.Pictures), func(i int) bool { return t.entering(i) >= at })
}

// entering returns the time at which a frame enters the filters, in ticks of the index.
func (t timeline) entering(picture int) int64 {
	return t.index.Pictures[picture] - media.Rescale(t.zero, media.Microseconds, t.index.TimeBase)
}

// leaving returns the time at which a frame leaves the filters, in ticks of the encoder.
func (t timeline) leaving(picture int) int64 {
	return media.Rescale(t.entering(picture), t.index.TimeBase, t.base)
}

// start returns the start of a segment's window in ticks of the encoder. It is 0 in the segment's file.
func (t timeline) start(s media.Segment) int64 {
	if s.From == t.from {
		return t.skip
	}
	return t.leaving(s.From)
}

// Decoded returns the frames that must be decoded to encode a segment.
func (s Conversion) Decoded(info media.Info, x media.Index, part media.Segment) media.Segment {
	if s.fps != 0 && part.To >= 0 && part.To < len(x.Pictures) { // the filter holds a frame until it has a later one
		end := x.Micros(part.To) + micros(2/s.fps)
		part.To = sort.Search(len(x.Pictures), func(i int) bool { return x.Micros(i) > end })
	}
	if s.longLeadIn && hasSegment(x, part) {
		key, _ := x.KeyAt(part.From)
		part.From, part.To = max(0, key.Picture-longLeadIn), min(len(x.Pictures), part.To+longLeadIn)
	}
	return x.Around(info, s.withBitmapLead(info, x, part))
}

// longLeadIn is more frames than usual encoders take to refresh the whole picture.
const longLeadIn = 600

// WithLongLeadIn returns the conversion for a segment that could not be decoded cleanly from its keyframe.
// Decoding starts much earlier. Errors that remain are damage in the file, and are only logged.
func (s Conversion) WithLongLeadIn() Conversion {
	s.longLeadIn = true
	return s
}

// SegmentSpans returns the bytes of the input that [Runner.Segment] reads.
func (s Conversion) SegmentSpans(info media.Info, x media.Index, part media.Segment) []media.Span {
	const queued = 16 // frames in FFmpeg's queues and threads when it sees the end; those of a 4K film are many megabytes
	part = s.Decoded(info, x, part)
	if !info.Container.IsMPEG() {
		part.To += queued
	}
	return x.Needs(part)
}

// framesPerInput returns the mean number of encoded frames for each frame of the input.
func (s Conversion) framesPerInput(film media.Stream) float64 {
	if s.fps == 0 || film.FPS == 0 {
		return 1
	}
	return s.fps / film.FPS
}

// rateFilter returns the filter that changes the frame rate, if any.
func (s Conversion) rateFilter() string {
	if s.fps == 0 {
		return ""
	}
	return "fps=" + rateText(s.fps) + ","
}
