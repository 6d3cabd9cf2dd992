package encode

import (
	"math"
	"time"

	"malla/node/convert/damage"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A Report describes a finished task.
type Report struct {
	ffmpeg.Result
	Notes   []note.Note  // what was lost, changed or copied
	Copied  spec.Copying // what was not encoded
	Lowered float64      // decibels by which audio above full scale was lowered
	Output  media.Info   // probe result of a complete output

	Damage []damage.Spot // in the input; only a complete output has notes about it

	JoinedSounds int // audio tracks that were joined from [Task.Sounds]

	// Checking is the time spent on comparing output and input, without probing the output, which
	// every new file needs.
	Checking time.Duration

	SSIM       float64       // of the video; 0: not measured
	Score      float64       // likewise, in the metric of a target that is not SSIM
	Scoring    time.Duration // spent on measuring it; not part of Wall
	ScoringCPU time.Duration // likewise; part of CPU
	Scenes     []plan.Scene  // of a segment with a CRF for each
	Rungs      []int64       // bytes in each rung, for a sample of a ladder

	KeyBytes     int64               // size of the first frame, if the SSIM was measured
	hasDolby     bool                // each frame has an RPU, and malla must write the record
	copiedSounds []int               // stream indexes
	header       media.Header        // that the output was given
	made         ffmpeg.StreamTiming // of a segment
}

const partHeader = 750 // bytes of a segment's file that the joined file does not have

// Measurement returns the result of encoding a segment or a sample.
func (r Report) Measurement(asked spec.Request) plan.Measurement {
	m := plan.Measurement{CRF: asked.CRF(), SSIM: r.SSIM, Score: r.Score, Bytes: max(1, r.Bytes-partHeader), Frames: r.Frames, Seconds: r.Wall.Seconds()}
	if r.Scenes != nil {
		var parts []plan.Measurement
		for _, s := range r.Scenes {
			parts = append(parts, plan.Measurement{CRF: s.CRF, Frames: s.Frames})
		}
		m.CRF = plan.Total(parts).CRF
	}
	return m
}

// Typical is like [Report.Measurement], for what the frames of a scored sample would take within the
// whole video, where keyframes are rarer and FFmpeg is running already.
func (r Report) Typical(asked spec.Request) plan.Measurement {
	const usualKeySpacing = 200 // frames
	if r.Frames >= usualKeySpacing {
		return r.typical(asked, 0, usualKeySpacing)
	}
	return r.typical(asked, 1, usualKeySpacing)
}

// WithKeyframes is like [Report.Typical] for a video with a known [plan.Splitter.KeySpacing].
func (r Report) WithKeyframes(p plan.Plan, spacing float64) plan.Measurement {
	return r.typical(p.Request, math.Ceil(float64(r.Frames)/float64(p.Video.KeyInterval())), spacing)
}

// typical replaces a number of keyframes in the sample by one in every spacing frames.
func (r Report) typical(asked spec.Request, keys, spacing float64) plan.Measurement {
	m := r.Measurement(asked)
	n, key := float64(m.Frames), float64(r.KeyBytes)
	hasOthers := n > keys && keys*key < float64(m.Bytes)
	if asked.HasCRF() && keys > 0 && hasOthers {
		other := (float64(m.Bytes) - keys*key) / (n - keys)
		m.Bytes = int64(n * (other + max(0, key-other)/spacing))
	}
	if asked.SearchesCRF() {
		m.Seconds += r.Scoring.Seconds()
	}
	m.Seconds = max(m.Seconds/2, m.Seconds-plan.StartCost)
	return m
}

// A risingProgress forwards progress and keeps it from decreasing across attempts.
type risingProgress struct {
	to   func(ffmpeg.Progress) // may be nil
	last ffmpeg.Progress
}

func (r *risingProgress) report(p ffmpeg.Progress) {
	p.Fraction = max(p.Fraction, r.last.Fraction)
	r.last = p
	if r.to != nil {
		r.to(p)
	}
}
