package check

import (
	"fmt"
	"math"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// copySlack is how many seconds longer than its input a copy may be. It allows for a frame of
// padding that the old container marked to be skipped.
const copySlack = 0.12

// checkEditList finds a copy that shows frames which were meant to be hidden, because the new container ignores the old one's
// edit list. Such a video has more frames than its duration accounts for.
func checkEditList(p plan.Plan, out media.Info, copied spec.Copying, frames int64) error {
	film, _ := p.Input.Video()
	miscounted := film.Duration > 0 && math.Abs(film.FPS*film.Duration-float64(frames)) > 1.5
	if copied.Film && p.Input.Container == media.MOV && out.Container != media.MOV && miscounted {
		if p.MustCopyVideo() {
			return &ffmpeg.Error{Kind: ffmpeg.Unfit, Msg: "A copy would show frames that this file hides. Choose MP4 or MOV, or convert it without copying the video."}
		}
		return badOutput("it shows what the input's edit list hides")
	}
	return nil
}

// checkCopy is stricter than [Output].
func checkCopy(p plan.Plan, out media.Info, copied spec.Copying, frames int64) error {
	if err := Output(p, out); err != nil {
		return err
	}
	if err := checkEditList(p, out, copied, frames); err != nil {
		return err
	}
	film, _ := p.Input.Video()
	slack := copySlack
	if copied.Film {
		slack += frameDuration(film)
	}
	want := p.Duration()
	if len(p.Tracks.Subtitles()) > 0 { // the last one may end after the video
		want = max(want, p.Input.Duration, p.RecordingEnd())
	}
	for _, sound := range p.Tracks.Sounds() { // another language may last longer
		if p.Format.Kind == media.Video {
			want = max(want, sound.Start+sound.Duration-p.Input.StartTime())
		}
	}
	if out.Duration > want+slack {
		return badOutput(fmt.Sprintf("it is %.2f s long instead of %.2f s", out.Duration, want))
	}
	return nil
}

// A CopiedAudioError is an [ffmpeg.ErrBadOutput] that encoding a copied audio track may mend.
type CopiedAudioError struct {
	error
	Index int // of the stream in the input
}

func (e *CopiedAudioError) Unwrap() error { return e.error }
