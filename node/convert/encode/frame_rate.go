package encode

import (
	"errors"
	"fmt"
	"os"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/media"
	"malla/node/media/mediafile"
)

// fixFrameRate corrects what FFmpeg has made of the frame rate in a finished output. No option of it does that for copied
// or joined video.
//
// An MP4 gets a constant rate if the input has one, but a clock too coarse for it. Video editors would take it for
// variable. Joined Matroska would declare the mean rate of its first segment.
func (o outputEditor) fixFrameRate(joined bool) (err error) {
	a := o.attempt
	defer o.runner.FailOnPanic(&err)
	v, rates := a.plan.Video, media.FrameRates(a.plan.Video.Out.FPS)
	wrong := joined || v.Source.WrongRate
	if a.plan.Format.Container == media.MOV {
		wrong = a.Info.Container != media.MOV && v.FPS == 0
	}
	if a.tracks.Film() == nil || rates == nil || !wrong {
		return nil
	}
	f, err := os.OpenFile(a.Output, os.O_RDWR, 0)
	if err == nil {
		err = errors.Join(mediafile.WriteFrameRate(f, o.report.Bytes, a.plan.Format.Container, rates), f.Close())
	}
	if err != nil {
		return fmt.Errorf("write the frame rate: %w", err)
	}
	return nil
}

// rateParams returns the parameters that tell an encoder the frame rate, if FFmpeg would take it from a wrong header.
// With 1,000 frames per second, it would save bits on each. They begin with a colon.
func rateParams(v plan.Video) string {
	rates := media.FrameRates(v.Source.FPS)
	switch {
	case !v.Source.WrongRate || v.FPS != 0 || rates == nil:
		return ""
	case v.Codec.Name == spec.SVTAV1.Name:
		return fmt.Sprintf(":fps-num=%d:fps-denom=%d", rates[0].Num, rates[0].Den)
	}
	return ":fps=" + rates[0].String()
}
