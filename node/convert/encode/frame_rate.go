package encode

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"malla/node/media"
	"malla/node/media/mediafile"
)

// evenOutFrames gives a finished MP4 a constant frame rate if the input has one, but a clock too coarse for it.
// Video editors would take it for variable. No option of FFmpeg does that for copied video.
func (e *Encoder) evenOutFrames(a attempt, size int64) (err error) {
	defer e.runner.FailOnPanic(&err)
	if a.tracks.Film() == nil || a.plan.Format.Container != media.MOV || a.Info.Container == media.MOV || a.plan.Video.FPS != 0 {
		return nil
	}
	f, err := os.OpenFile(a.Output, os.O_RDWR, 0)
	if err == nil {
		err = errors.Join(mediafile.EvenOutFrames(f, size, media.FrameRates(a.plan.Video.Out.FPS)), f.Close())
	}
	if err != nil {
		return fmt.Errorf("write the frame rate: %w", err)
	}
	return nil
}

// joinedRateArgs returns the arguments that declare the frame rate of a joined file. FFmpeg would take the mean of the first segment.
func joinedRateArgs(a attempt, x media.Index, j Join) []string {
	rates := media.FrameRates(a.plan.Video.Out.FPS)
	switch {
	case a.plan.Format.Container == media.AVI:
		return []string{"-r", x.Rate.String()}
	case a.plan.Format.Container == media.MOV || rates == nil:
		return nil
	}
	times := x.Pictures[j.Segments[0].From:j.Segments[len(j.Segments)-1].To]
	fitting := slices.IndexFunc(rates, func(rate media.Rational) bool { return media.FitsRate(times, x.TimeBase, rate) })
	return []string{"-r:v:0", rates[max(0, fitting)].String()}
}
