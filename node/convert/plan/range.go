package plan

import (
	"cmp"
	"fmt"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Duration returns the expected duration of the output in seconds, or 0 if unknown.
func (p Plan) Duration() float64 {
	return p.Trimmed(ffmpeg.FullLength(withChosenAudio(p), p.Format.Kind))
}

// videoSeconds returns the duration of the output's video, which the audio may outlast.
func (p Plan) videoSeconds() float64 {
	film, _ := p.Input.Video()
	return p.Trimmed(cmp.Or(film.Duration, p.Input.Duration))
}

// frames returns the expected number of frames in the output.
func (p Plan) frames() float64 {
	return max(1, p.Video.rate()*p.videoSeconds())
}

// End returns the end of the output in seconds from where ffmpeg starts decoding, or 0 for the end
// of the input.
func (p Plan) End() float64 {
	if p.To == 0 || p.Input.Container.IsMPEG() {
		return p.To
	}
	return ffmpeg.Micro(p.To - p.From)
}

// RecordingEnd returns the second of the output at which subtitles and chapters that outlast the
// recording are cut off, or 0 if there are none.
func (p Plan) RecordingEnd() float64 {
	const slack = 0.25 // a measured duration lacks the last frames
	if !p.Input.Main().Outlasted {
		return 0
	}
	late := 0.0 // the file may begin with a subtitle
	if p.Input.Container != media.MPEGTS {
		late = max(0, p.Input.StartTime())
	}
	return ffmpeg.Micro(late + p.Input.Duration - p.From + slack)
}

// checkTrim rejects a range outside the file, unless the duration is only an estimate.
func checkTrim(p Plan) error {
	full := ffmpeg.FullLength(p.Input, p.Format.Kind)
	if full == 0 || p.Input.Estimated {
		return nil
	}
	why := fmt.Sprintf("the file is %.1f s long; choose an earlier time", full)
	switch {
	case p.From >= full:
		return &spec.OptionError{Field: "options.from", Reason: why}
	case p.To > full+ffmpeg.SlackSeconds:
		return &spec.OptionError{Field: "options.to", Reason: fmt.Sprintf("%s or leave it out", why)}
	}
	return nil
}
