package check

import (
	"fmt"
	"slices"

	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Frames is [encode.Encoder.checkSegment] for the frames of an exact index.
func Frames(x media.Index, s media.Segment, film ffmpeg.StreamTiming) error {
	if len(film.Times) != s.To-s.From {
		return &ffmpeg.Error{Kind: ffmpeg.Starved, Msg: fmt.Sprintf("A segment has %d frames instead of %d.", len(film.Times), s.To-s.From)}
	}
	for i, got := range film.Times {
		want := media.Rescale(x.Pictures[s.From+i]-x.Pictures[s.From], x.TimeBase, film.Base)
		if got != want {
			return &ffmpeg.Error{Kind: ffmpeg.Mismatch, Msg: fmt.Sprintf("Frame %d of a segment has a different timestamp than in the original.", i)}
		}
	}
	return nil
}

// Place returns the times at which the frames of an encoded segment left the filters.
func Place(t plan.Timeline, s media.Segment, film ffmpeg.StreamTiming) []int64 {
	times := make([]int64, len(film.Times))
	for i, at := range film.Times {
		times[i] = t.Start(s) + media.Rescale(at, film.Base, t.Base)
	}
	return times
}

// WindowFlaw compares the times of a segment with all that the index knows about them. It describes
// the difference, or returns "". It is pure.
func WindowFlaw(p plan.Plan, t plan.Timeline, part media.Segment, got []int64) string {
	if len(got) == 0 {
		return "has no frames"
	}
	first, last := got[0], got[len(got)-1]
	switch {
	case t.Index.Loose:
		if sure := part.To - 2*media.LooseMargin; sure > part.From && last+1 < t.Leaving(sure) {
			return "ends early"
		}
	case p.Video.FPS != 0:
		if first > t.Leaving(part.From) || last-first+1 != int64(len(got)) || last+1 < t.Leaving(min(part.To, t.To-1)) {
			return "lacks frames"
		}
	case len(got) != part.To-part.From:
		return fmt.Sprintf("has %d frames instead of %d", len(got), part.To-part.From)
	default:
		late := first - t.Leaving(part.From) // FFmpeg 4.4 rounds the start
		for i, at := range got {
			if at-late != t.Leaving(part.From+i) || float64(max(late, -late))*t.Base.Float() > trackTick {
				return "has other timestamps than the original"
			}
		}
	}
	return ""
}

// SegmentStream returns [ffmpeg.ErrBadOutput] unless a segment has only a video of the planned codec and size.
func SegmentStream(p plan.Plan, made media.Info) error {
	made.Streams = slices.DeleteFunc(slices.Clone(made.Streams), func(s media.Stream) bool { return s.Type == "data" }) // a timecode
	if made.Container != media.MOV || len(made.Streams) != 1 {
		return badOutput("it is not a segment")
	}
	made.Duration = 0 // its timestamps tell more than the mean rate
	return checkVideo(p, made)
}
