package encode

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
)

// FindBars returns the request with a crop that removes the black bars which all samples have. The input may
// be a sparse file with only the bytes around [plan.Survey.BarSamples]. Errors are as for [Encoder.Convert].
func (e *Encoder) FindBars(ctx context.Context, t Task) (spec.Request, error) {
	a, err := e.begin(t)
	if err := errors.Join(err, a.CheckInput()); err != nil {
		return t.Request, err
	}
	film, _ := a.Info.Video()
	w, h := film.Size()
	w, h = w&^1, h&^1
	var samples []plan.Bars
	for _, at := range a.plan.Survey().BarSamples() {
		// Players of 3D and 360° video rely on the layout of the frame.
		if film.Projection != "" || film.Stereo != "" || len(samples) > 0 && samples[len(samples)-1].Black == (spec.Margins{}) {
			break
		}
		frame, err := e.greyFrame(ctx, a, at)
		if err != nil {
			return t.Request, err
		}
		if len(frame) == w*h {
			samples = append(samples, plan.BarsOf(frame, w, h))
		}
	}
	return a.plan.Survey().WithBars(plan.CommonBars(samples)), nil
}

// greyFrame returns the brightness of a frame near a time, or nothing if the file is damaged there.
func (e *Encoder) greyFrame(ctx context.Context, a attempt, at float64) ([]byte, error) {
	film, _ := a.Info.Video()
	w, h := film.Size()
	filter := fmt.Sprintf("setpts=0,%s,scale=%d:%d:out_range=pc,format=gray", a.plan.Video.UncroppedChain(), w&^1, h&^1)
	args := slices.Concat(ffmpeg.QuietArgs("error", 1), e.runner.PlainMatrixArgs(film),
		[]string{"-threads", "1", "-noaccurate_seek", "-ss", ffmpeg.Number(at)}, a.GuardArgs(),
		[]string{"-i", a.Source(), "-map", ffmpeg.StreamSpec(film), "-vf", filter, "-frames:v", "1", "-threads", "1", "-f", "rawvideo", "pipe:1"})
	out := &ffmpeg.CappedBuffer{Limit: w * h}
	_, err := e.runner.Exec(ctx, ffmpeg.Command{Args: args, Paths: a.Inputs(), Stdout: out, Limits: e.runner.ReadLimits(0, a.Urgency)})
	if told, ok := errors.AsType[*ffmpeg.Error](err); err != nil && (!ok || !causedByCutting[told.Kind]) {
		return nil, err
	}
	return out.Bytes(), nil
}
