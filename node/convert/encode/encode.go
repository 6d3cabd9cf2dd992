// Package encode carries out plans with FFmpeg. [Encoder.Convert] converts a file in one piece.
//
// # Segments
//
// Many nodes can encode one video at once. [Encoder.Segment] encodes a segment from a sparse file that has only
// the bytes listed by [plan.Timeline.SegmentSpans]. [Encoder.Audio] encodes everything but the video, or joins
// audio from the pieces of [Encoder.Sound].
// [Encoder.Assemble] joins the results without encoding, and has every timestamp verified. The rules are:
//   - A segment is decoded from the keyframe at or before its first frame, also if the GOP is open.
//   - Timestamps stay whole ticks of the input's time base from packet to segment. Only the output
//     container rounds them.
//   - After [ffmpeg.ErrStarved] or [ffmpeg.ErrMismatch], retry with a long lead-in, then on other nodes, and only
//     then in one piece.
package encode

import (
	"sync/atomic"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
)

// An Encoder carries out plans with FFmpeg. It is safe for concurrent use.
type Encoder struct {
	runner *ffmpeg.Runner
	checks checkBudget
	tried  atomic.Pointer[triedSettings]

	followFrom int64 // bytes of an input from which a copy does not wait for its times; see [Encoder.describeInput]
}

// New returns an Encoder that uses the runner.
func New(r *ffmpeg.Runner) *Encoder { return &Encoder{runner: r, followFrom: 128 << 20} }

// A Task is a request for certain files.
type Task struct {
	ffmpeg.Params
	Request spec.Request

	Retag    map[string]string // tags to override in the output; an empty value removes the tag
	BurnText []byte            // from [Encoder.ReadBurnText]; nil: it is read from Input, which must then be complete
	Texts    []string          // of the subtitle files in Info, in the format of their codecs
	Trial    bool              // a segment is only measured, so it has one CRF and its pictures are not checked
	Foreign  bool              // another machine checks the pictures of a segment, with [Encoder.CheckSegment]
	Score    bool              // measure the SSIM of the video, even without a target
	Replaces bool              // the output may replace the input
	Findings plan.Findings     // of earlier tries
	Sounds   []SoundFile       // in order; [Encoder.Audio] joins those that make up a track, instead of encoding it

	NeedsFonts bool // a character without a font is [ffmpeg.ErrNoFont], instead of a note

	InsistsOnCard bool // [Encoder.Convert] returns the failure of a graphics card, instead of using software
}
