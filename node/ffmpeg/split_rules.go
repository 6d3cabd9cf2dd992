package ffmpeg

import (
	"fmt"
	"slices"

	"malla/node/media"
)

// minSplitCost is the expected CPU seconds below which cutting does not pay. Starting, joining and
// checking take some tenths of a second per segment.
const minSplitCost = 10.0

// minSplitCostAlone is the expected CPU seconds below which a single small machine does not cut a video.
// Longer ones are cut so that a restart does not lose all progress.
const minSplitCostAlone = 240.0

// maxTimeBase is the finest unit of time that MPEG-4 video can hold.
const maxTimeBase = 65535

// splitter holds the inputs of the decision where to cut a conversion.
type splitter struct {
	info    media.Info
	index   media.Index // zero while it is not known
	to      Conversion
	streams StreamMap
	cost    cost
	slots   []int // tasks that each machine runs at once; none: unknown

	intervalCost float64 // CPU seconds from one keyframe of the output to the next
	fewestFrames int     // of a segment, to stay within segmentLimit
}

// alone reports whether there is only one machine, with so few slots that an encoder's own threads
// keep it busy.
func (c splitter) alone() bool { return len(c.slots) == 1 && c.slots[0] <= 2 }

// WhyUnsplit returns a message for users that says why a video is not cut, if that is known without
// an [media.Index]. It returns "" if [Conversion.Split] has to decide, and for audio, which is never
// cut. It is pure.
func (s Conversion) WhyUnsplit(info media.Info, rate float64, slots []int) string {
	if s.format.Kind == media.Audio || s.format.fits(info) != nil {
		return ""
	}
	c := s.mapStreams(info)
	return wholeBecause(splitter{info: info, to: s, streams: c, cost: costOf(info, s, c, rate), slots: slots}, earlyRules)
}

// WhyOlderNodesCannotSplit is like [Conversion.WhyUnsplit] for what nodes of a format level cannot split.
func (s Conversion) WhyOlderNodesCannotSplit(info media.Info, level int) string {
	c := info.Container
	needs9, needs10 := s.fps != 0 || s.isTrimmed() || c.IsMPEG(), c.Uncuttable() != "" && !c.IsMPEG()
	if s.format.Kind == media.Video && (needs9 && level < 9 || needs10 && level < 10) {
		return inOnePiece + "It can be split once all nodes are upgraded."
	}
	return ""
}

func wholeBecause(c splitter, rules []func(splitter) string) string {
	for _, rule := range rules {
		if why := rule(c); why != "" {
			return why
		}
	}
	return ""
}

// earlyRules return the reason not to cut a video, or "", without needing its index. The first
// reason wins.
var earlyRules = []func(splitter) string{
	func(c splitter) string {
		_, burns := c.to.burnedTrack(c.info)
		switch s := c.to; {
		case c.streams.Copied.Film:
			return "The video is copied without encoding."
		case s.encoder == hardware:
			return "Hardware encodes the video in one piece."
		case s.hasTargetRate():
			return "A target size or bitrate needs two passes over the whole video."
		case c.info.IsSpliced():
			return inOnePiece + unfitSpliced
		case len(c.streams.Sounds) == 0 && len(c.streams.Subtitles) > 0 && c.streams.Subtitles[0].isCaptions(): // they may be empty
			return inOnePiece + "It has closed captions but no audio."
		case s.format.container == media.Matroska && len(c.streams.Sounds) == 0 && len(c.streams.Subtitles) > 0 && s.isTrimmed(): // likewise
			return inOnePiece + "It is trimmed, and has subtitles but no audio."
		case burns && !seeks(c.info.Container):
			return inOnePiece + "Segments of an MPEG stream lack the subtitles to burn in."
		case s.format.container == media.Matroska && c.streams.HasNonVideo() && len(c.streams.Sounds)+len(c.streams.Subtitles) == 0:
			return inOnePiece + "It has attached files but no audio." // FFmpeg cannot read Matroska without tracks
		case s.video.Name == ffv1.Name:
			return "FFV1 keeps the original pixel format, which may change within the video."
		}
		return ""
	},
	func(c splitter) string {
		if !c.info.Container.CanSplit() {
			return inOnePiece + c.info.Container.Uncuttable()
		}
		return ""
	},
	func(c splitter) string {
		if c.cost.film < minSplitCost {
			return fmt.Sprintf("The video is quick to convert (about %.0f s of processor time).", c.cost.film)
		}
		if c.to.video.Name == mpeg4.Name && c.cost.film < 6*minSplitCost {
			return "The encoder is so fast that splitting the video would take longer."
		}
		return ""
	},
	func(c splitter) string {
		// These encoders share their work among two threads without a loss; each
		// segment costs a start.
		threaded := slices.Contains([]string{x264.Name, x265.Name, vp9.Name, svtAV1.Name}, c.to.video.Name)
		if threaded && c.alone() && c.cost.film < minSplitCostAlone {
			return "The video is quick to convert on the only available node."
		}
		return ""
	},
}

const inOnePiece = "The film is converted in one piece. "

// indexRules are rules like [earlyRules] that need the index.
var indexRules = []func(splitter) string{
	func(c splitter) string {
		if !c.index.CanSplit() {
			return inOnePiece + c.index.Unfit
		}
		if len(c.index.Pictures) == 0 {
			return "The video has no index yet."
		}
		if !c.longEnough(c.frames()) && c.to.windowed(c.index) {
			return "The output has too few frames to split."
		}
		if len(c.index.MPEG.Jumps) > 0 && len(c.streams.Sounds) != countAudioTracks(c.info) { // see [Runner.followClock]
			return inOnePiece + "Its clock jumps, and some audio tracks are left out."
		}
		return ""
	},
	func(c splitter) string {
		if x := c.index; c.info.Container != media.MOV && (len(x.Keys) == 0 || x.Keys[0].Picture != 0) {
			return inOnePiece + "Its first frames depend on frames that were cut off."
		}
		return ""
	},
	func(c splitter) string {
		if c.to.video.Name == mpeg4.Name && c.to.timeBase(c.index).Den > maxTimeBase {
			return "The video's time base is too fine for MPEG-4."
		}
		return ""
	},
	func(c splitter) string {
		if c.to.format.container == media.AVI && c.to.fps == 0 && !steady(c.index) {
			return "AVI needs a constant frame rate, and this video's frame rate varies."
		}
		if c.to.format.container == media.AVI && c.to.fps == 0 && c.to.windowed(c.index) {
			return "An AVI of this video can be split only if you choose a frame rate."
		}
		return ""
	},
}

// steady reports whether every frame falls into its own slot at a constant frame rate, with most
// slots filled.
func steady(x media.Index) bool {
	if !x.Rate.Valid() {
		return false
	}
	last := int64(-1)
	for i := range x.Pictures {
		place := media.Rescale(x.Pictures[i]-x.Pictures[0], x.TimeBase, x.Rate.Inverse())
		if place <= last {
			return false
		}
		last = place
	}
	return last < 2*int64(len(x.Pictures))
}
