package plan

import (
	"fmt"
	"slices"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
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

// A Splitter decides how a mesh shares a conversion: in segments of the video, and in pieces of the audio.
// Its methods are pure.
type Splitter struct {
	index media.Index // zero while it is not known
	plan  Plan
	rate  float64
	cost  cost
	slots []int // tasks that each machine runs at once; none: unknown

	arriving  bool // see [Splitter.SplitArriving]
	inBatch   bool // see [Splitter.SplitInBatch]
	oneOfMany bool // see [Splitter.OneOfMany]

	intervalCost float64 // CPU seconds from one keyframe of the output to the next
	fewestFrames int     // of a segment, to stay within segmentLimit
}

// Splitter returns the splitter for a mesh. rate is what the mesh has learned for this [spec.Request.CostClass],
// or 0 if unknown. slots is the number of concurrent tasks of each machine, or empty if unknown.
func (p Plan) Splitter(rate float64, slots []int) Splitter {
	return Splitter{plan: p, rate: rate, slots: slots}
}

// OneOfMany returns the splitter for a file beside which others keep the machines busy. It stays whole if it is no longer than a segment.
func (s Splitter) OneOfMany() Splitter {
	s.oneOfMany = true
	return s
}

// alone reports whether there is only one machine, with so few slots that an encoder's own threads
// keep it busy.
func (s Splitter) alone() bool { return len(s.slots) == 1 && s.slots[0] <= 2 }

// WhyUnsplit returns a message for users that says why a video is not cut, if that is known without
// an [media.Index]. It returns "" if [Splitter.Split] has to decide, and for audio, which is never
// cut. It is pure.
func (s Splitter) WhyUnsplit() string {
	p := s.plan
	if p.Format.Kind == media.Audio || p.Format.Fits(p.Input) != nil {
		return ""
	}
	s.cost = costOf(p, s.rate)
	return wholeBecause(s, earlyRules)
}

// WhyOlderNodesCannotSplit is like [Splitter.WhyUnsplit] for what nodes of a format level cannot split.
func (s Splitter) WhyOlderNodesCannotSplit(level int) string {
	p, from := s.plan, s.plan.Input.Container
	needs9 := p.Video.FPS != 0 || p.IsTrimmed() || from.IsMPEG()
	needs10 := from.Uncuttable() != "" && !from.IsMPEG()
	tooOld := (needs9 && level < 9) || (needs10 && level < 10)
	tooOldForCards := p.UsesHardware() && level < 11
	if p.Format.Kind == media.Video && (tooOld || tooOldForCards) {
		return inOnePiece + "It can be split once all nodes are upgraded."
	}
	return ""
}

func wholeBecause(s Splitter, rules []func(Splitter) string) string {
	for _, rule := range rules {
		if why := rule(s); why != "" {
			return why
		}
	}
	return ""
}

// earlyRules return the reason not to cut a video, or "", without needing its index. The first
// reason wins.
var earlyRules = []func(Splitter) string{
	func(s Splitter) string {
		burned, burns := burnedTrack(s.plan)
		switch p := s.plan; {
		case s.plan.Tracks.Copied().Film:
			return "The video is copied without encoding."
		case p.UsesHardware() && p.HasTargetRate():
			return "A graphics card meets a size or a bitrate in one piece."
		case p.HasTargetRate():
			return "A target size or bitrate needs two passes over the whole video."
		case s.plan.Input.IsSpliced():
			return inOnePiece + ffmpeg.UnfitSpliced
		case len(s.plan.Tracks.Sounds()) == 0 && len(s.plan.Tracks.Subtitles()) > 0 && s.plan.Tracks.Subtitles()[0].IsCaptions(): // they may be empty
			return inOnePiece + "It has closed captions but no audio."
		case p.Format.Container == media.Matroska && len(s.plan.Tracks.Sounds()) == 0 && len(s.plan.Tracks.Subtitles()) > 0 && p.IsTrimmed(): // likewise
			return inOnePiece + "It is trimmed, and has subtitles but no audio."
		case burns && !burned.IsFile() && s.plan.Input.Container.IsMPEG():
			return inOnePiece + "Segments of an MPEG stream lack the subtitles to burn in."
		case p.Format.Container == media.Matroska && s.plan.Tracks.HasNonVideo() && len(s.plan.Tracks.Sounds())+len(s.plan.Tracks.Subtitles()) == 0:
			return inOnePiece + "It has attached files but no audio." // FFmpeg cannot read Matroska without tracks
		case p.Format.Container == media.MOV && p.KeepsChapters() && p.Tracks.Cover() != nil && len(p.Tracks.Kept("audio", "subtitle")) == 0:
			return inOnePiece + "It has a cover and chapters but no audio." // without a track, FFmpeg reads chapters as subtitles
		case p.Video.Codec.Name == spec.FFV1.Name:
			return "FFV1 keeps the original pixel format, which may change within the video."
		}
		return ""
	},
	func(s Splitter) string {
		if !s.plan.Input.Container.CanSplit() {
			return inOnePiece + s.plan.Input.Container.Uncuttable()
		}
		return ""
	},
	func(s Splitter) string {
		if s.plan.Video.PerScene { // only segments are encoded scene by scene
			return ""
		}
		if s.cost.film < minSplitCost {
			return fmt.Sprintf("The video is quick to convert (about %.0f s of processor time).", s.cost.film)
		}
		if s.oneOfMany && s.cost.film < maxSegmentCost {
			return "The video is short, and the machines share the other files instead."
		}
		if s.plan.Video.Codec.Name == spec.MPEG4.Name && s.cost.film < 6*minSplitCost {
			return "The encoder is so fast that splitting the video would take longer."
		}
		return ""
	},
	func(s Splitter) string {
		// These encoders share their work among two threads without a loss; each
		// segment costs a start.
		threaded := slices.Contains([]string{spec.X264.Name, spec.X265.Name, spec.VP9.Name, spec.SVTAV1.Name}, s.plan.Video.Codec.Name)
		if threaded && !s.plan.Video.PerScene && s.alone() && s.cost.film < minSplitCostAlone {
			return "The video is quick to convert on the only available node."
		}
		return ""
	},
}

const inOnePiece = "The film is converted in one piece. "

// indexRules are rules like [earlyRules] that need the index.
var indexRules = []func(Splitter) string{
	func(s Splitter) string {
		if !s.index.CanSplit() {
			return inOnePiece + s.index.Unfit
		}
		if len(s.index.Pictures) == 0 {
			return "The video has no index yet."
		}
		if !s.longEnough(s.frames()) && s.plan.Windowed(s.index) {
			return "The output has too few frames to split."
		}
		if len(s.index.MPEG.Jumps) > 0 && len(s.plan.Tracks.Sounds()) != CountAudioTracks(s.plan.Input) { // see [ffmpeg.indexing.followClock]
			return inOnePiece + "Its clock jumps, and some audio tracks are left out."
		}
		return ""
	},
	func(s Splitter) string {
		if x := s.index; s.plan.Input.Container != media.MOV && (len(x.Keys) == 0 || x.Keys[0].Picture != 0) {
			return inOnePiece + "Its first frames depend on frames that were cut off."
		}
		return ""
	},
	func(s Splitter) string {
		if s.plan.Video.Codec.Name == spec.MPEG4.Name && s.plan.Video.TimeBase(s.index).Den > maxTimeBase {
			return "The video's time base is too fine for MPEG-4."
		}
		return ""
	},
	func(s Splitter) string {
		if s.plan.Format.Container == media.AVI && s.plan.Video.FPS == 0 && !steady(s.index) {
			return "AVI needs a constant frame rate, and this video's frame rate varies."
		}
		if s.plan.Format.Container == media.AVI && s.plan.Video.FPS == 0 && s.plan.Windowed(s.index) {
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
