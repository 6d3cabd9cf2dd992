package encode

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
)

// FindBars returns the request with a crop that removes the black bars which all samples have. The input may
// be a sparse file with only the bytes around [plan.Plan.BarSamples]. Errors are as for [Encoder.Convert].
func (e *Encoder) FindBars(ctx context.Context, t Task) (spec.Request, error) {
	a, err := e.begin(t)
	if err := errors.Join(err, a.CheckInput()); err != nil {
		return t.Request, err
	}
	film, _ := a.Info.Video()
	w, h := film.Size()
	w, h = w&^1, h&^1
	common := spec.Margins{h, h, w, w}
	if film.Projection != "" || film.Stereo != "" { // players rely on the layout of the frame
		common = spec.Margins{}
	}
	for _, at := range a.plan.BarSamples() {
		if common == (spec.Margins{}) {
			break
		}
		frame, err := e.greyFrame(ctx, a, at)
		if err != nil {
			return t.Request, err
		}
		if len(frame) == w*h {
			for side, n := range barsOf(frame, w, h) {
				common[side] = min(common[side], n)
			}
		}
	}
	return a.plan.WithBars(common), nil
}

// greyFrame returns the brightness of a frame near a time, or nothing if the file is damaged there.
func (e *Encoder) greyFrame(ctx context.Context, a attempt, at float64) ([]byte, error) {
	film, _ := a.Info.Video()
	w, h := film.Size()
	filter := fmt.Sprintf("setpts=0,%s,scale=%d:%d:out_range=pc,format=gray", a.plan.Video.UncroppedChain(), w&^1, h&^1)
	args := slices.Concat(ffmpeg.QuietArgs("error", 1), []string{"-threads", "1", "-noaccurate_seek", "-ss", ffmpeg.Number(at)}, a.GuardArgs(),
		[]string{"-i", a.Source(), "-map", ffmpeg.StreamSpec(film), "-vf", filter, "-frames:v", "1", "-threads", "1", "-f", "rawvideo", "pipe:1"})
	out := &ffmpeg.CappedBuffer{Limit: w * h}
	_, err := e.runner.Exec(ctx, ffmpeg.Command{Args: args, Paths: a.Inputs(), Stdout: out, Limits: e.runner.ReadLimits(0, a.Urgency)})
	if told, ok := errors.AsType[*ffmpeg.Error](err); err != nil && (!ok || !causedByCutting[told.Kind]) {
		return nil, err
	}
	return out.Bytes(), nil
}

// barsOf measures the black margins of a grey frame. Those of a black frame are as large as the frame.
func barsOf(frame []byte, w, h int) spec.Margins {
	const noise, bright = 6, 64 // the highest mean and the highest pixel of a black line
	count := func(first, next, lines, step, length int) int {
		for n := range lines {
			sum, peak := 0, 0
			for i := range length {
				v := int(frame[first+n*next+i*step])
				sum, peak = sum+v, max(peak, v)
			}
			if sum > noise*length || peak > bright {
				return n &^ 1
			}
		}
		return lines
	}
	return spec.Margins{count(0, w, h, 1, w), count((h-1)*w, -w, h, 1, w), count(0, 1, w, w, h), count(w-1, -1, w, w, h)}
}
