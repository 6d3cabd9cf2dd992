package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"malla/node/media"
)

// BarSamples returns the seconds at which [Runner.FindBars] looks at the preceding keyframe, or nil
// if the conversion does not ask for that.
func (s Conversion) BarSamples(info media.Info) (times []float64) {
	const samples = 12
	for i := 0; i < samples && s.crop == cropAuto; i++ {
		times = append(times, micro(s.from+expected(info, s)*float64(i+1)/(samples+1)))
	}
	return times
}

// FindBars returns p.To with a crop that removes the black bars which all samples have. p.Input may
// be a sparse file with only the bytes around [Conversion.BarSamples]. Errors are as for [Runner.Convert].
func (r *Runner) FindBars(ctx context.Context, p Params) (Conversion, error) {
	p, err := r.checkPolicy(p)
	if err = errors.Join(err, p.checkInput()); err != nil {
		return p.To, err
	}
	film, _ := p.Info.Video()
	w, h := film.Size()
	w, h = w&^1, h&^1
	common := margins{h, h, w, w}
	if film.Projection != "" || film.Stereo != "" { // players rely on the layout of the frame
		common = margins{}
	}
	for _, at := range p.To.BarSamples(p.Info) {
		if common == (margins{}) {
			break
		}
		frame, err := r.greyFrame(ctx, p, at)
		if err != nil {
			return p.To, err
		}
		if len(frame) == w*h {
			for side, n := range barsOf(frame, w, h) {
				common[side] = min(common[side], n)
			}
		}
	}
	s := p.To
	s.crop = common.String()
	// An upright video in a wide frame fills nearly a third. Less than a quarter is a light in the dark.
	if common == (margins{}) || common[0]+common[1] > h*3/4 || common[2]+common[3] > w*3/4 || s.checkCrop(p.Info) != nil {
		s.crop = ""
	}
	s.options.Crop = s.crop
	return s, nil
}

// greyFrame returns the brightness of a frame near a time, or nothing if the file is damaged there.
func (r *Runner) greyFrame(ctx context.Context, p Params, at float64) ([]byte, error) {
	film, _ := p.Info.Video()
	w, h := film.Size()
	pad, _ := p.To.letterbox(film)
	filter := fmt.Sprintf("setpts=0,%s%sscale=%d:%d:out_range=pc,format=gray", evenSize, pad, w&^1, h&^1)
	args := slices.Concat(quietArgs("error", 1), []string{"-threads", "1", "-noaccurate_seek", "-ss", number(at)}, p.guardArgs(),
		[]string{"-i", p.source(), "-map", streamSpec(film), "-vf", filter, "-frames:v", "1", "-threads", "1", "-f", "rawvideo", "pipe:1"})
	out, limits := &cappedBuffer{limit: w * h}, r.readLimits(0, p.Urgency)
	res, err := runChild(ctx, child{path: r.tools.FFmpeg, launch: r.tools.launch(), args: args, stdout: out, limits: limits})
	log := logText(res.stderr, p.inputs()...)
	if err != nil {
		return nil, stopped(ctx, err, log)
	}
	if !res.ok {
		if told, ok := errors.AsType[*Error](failure(res, log, Progress{}, limits.cpu)); ok && !causedByCutting[told.Kind] {
			return nil, told
		}
	}
	return out.Bytes(), nil
}

// barsOf measures the black margins of a grey frame. Those of a black frame are as large as the frame.
func barsOf(frame []byte, w, h int) margins {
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
	return margins{count(0, w, h, 1, w), count((h-1)*w, -w, h, 1, w), count(0, 1, w, w, h), count(w-1, -1, w, w, h)}
}
