package encode

import (
	"context"
	"errors"
	"fmt"
	"image"
	"os"
	"slices"
	"strconv"

	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/tonemap"
	"malla/node/media"
)

// Original returns a still as it enters the encoder, but without crop, scaling, noise reduction and subtitles. It is at most
// widest pixels wide, unless that is 0. If the still has frames, the input needs only their [plan.Timeline.SegmentSpans].
func (e *Encoder) Original(ctx context.Context, t Task, x media.Index, at plan.Still, widest int) (*image.RGBA, error) {
	a, done, err := e.beginStill(ctx, t, x, at)
	defer done()
	if err != nil {
		return nil, err
	}
	a.plan.Video, a.Bitmaps, a.BurnText = a.plan.Video.Unaltered(), "", nil
	a.plan.Video.Encoder = ""
	m, err := e.stillInvocation(a, x, at)
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(m.Dir)
	frames := referenceArgs(m.Args)
	m.Feeder = slices.Insert(frames, len(frames)-1, "-frames:v", strconv.Itoa(at.Frame+1))
	m.Args = []string{"-protocol_whitelist", "pipe", "-format_whitelist", string(ffmpeg.NUT), "-codec_whitelist", "rawvideo",
		"-f", string(ffmpeg.NUT), "-i", "pipe:0"}
	return e.pickFrame(ctx, a, m, at.Frame, widest)
}

// Result encodes the sample of a still, and returns the frame that [Encoder.Original] returns for it.
func (e *Encoder) Result(ctx context.Context, t Task, x media.Index, at plan.Still) (*image.RGBA, error) {
	a, done, err := e.beginStill(ctx, t, x, at)
	defer done()
	if err == nil {
		err = e.runner.CheckEncoders(besidesCard(a.plan, a.plan.Encoders()))
	}
	if err == nil {
		a, err = e.withBurnText(ctx, a)
	}
	if err != nil {
		return nil, err
	}
	var m ffmpeg.Invocation
	defer func() { os.RemoveAll(m.Dir) }()
	if a.needsCard() { // it needs neither light levels nor a score
		a.sample, a.Score, a.plan.Request.Video.Target = true, false, 0
	}
	err = e.onCard(ctx, a, ffmpeg.VideoSegment, func(a attempt) (err error) {
		os.RemoveAll(m.Dir)
		if m, err = e.stillInvocation(a, x, at); err == nil {
			_, err = e.produceSegment(ctx, a, m, nil, nil)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	m.Card = ffmpeg.CardUse{}
	container := media.Matroska
	if plan.HasSegment(x, at.Segment) {
		container = partOf(a).container
	}
	sample := a.Output + ".sample"
	defer os.Remove(sample)
	if err := os.Rename(a.Output, sample); err != nil {
		return nil, err
	}
	m.Inputs = append(m.Inputs, sample)
	m.Args = append(ffmpeg.OwnGuardArgs(container, ffmpeg.DemuxerList, string(ffmpeg.NUT)),
		"-codec_whitelist", ffmpeg.MediaAndTextDecoders, "-i", "file:"+sample)
	return e.pickFrame(ctx, a, m, at.Frame, 0)
}

// beginStill returns the attempt that encodes the video of a still's sample. Call done also after an error.
func (e *Encoder) beginStill(ctx context.Context, t Task, x media.Index, at plan.Still) (a attempt, done func(), err error) {
	a, err = e.begin(t)
	done = func() { _ = errors.Join(os.Remove(a.extractFile()), os.Remove(a.Output)) }
	if err == nil && plan.HasSegment(x, at.Segment) {
		a, err = a.withExtract(ctx, x, at.Segment)
	}
	return a, done, err
}

// stillInvocation returns the run that encodes the sample of a still. The caller removes its Dir.
func (e *Encoder) stillInvocation(a attempt, x media.Index, at plan.Still) (m ffmpeg.Invocation, err error) {
	var args []string
	if plan.HasSegment(x, at.Segment) {
		args, err = segmentArgs(a, x, at.Segment)
	} else if err = a.validate(); err == nil {
		a = a.onlyVideo().within(at.Sample)
		args = slices.Concat(inputArgs(ffmpeg.GlobalArgs(a.Threads), a), videoStreamArgs(a),
			[]string{"-an", "-sn", "-dn", "-map_chapters", "-1", "-threads", a.segmentThreads()}, boundArgs(a),
			[]string{"-f", "matroska", "file:" + a.Output})
	}
	if err != nil {
		return m, err
	}
	m = e.encoding(a, args)
	if m.Dir, err = makeWorkDir(a); err == nil && a.plan.Video.Color().HDR() {
		if err = tonemap.WriteTable(m.Dir, a.plan.Video.Color()); err != nil {
			err = errors.Join(err, os.RemoveAll(m.Dir))
		}
	}
	return m, err
}

// pickFrame returns a frame of the video that m.Args open, or its last one if it is shorter.
func (e *Encoder) pickFrame(ctx context.Context, a attempt, m ffmpeg.Invocation, frame, widest int) (*image.RGBA, error) {
	w, h := a.plan.Video.ScreenSize()
	if widest != 0 && w > widest {
		w, h = widest, max(1, h*widest/w)
	}
	filter := fmt.Sprintf(`settb=1/25,setpts=N,tpad=stop=%d:stop_mode=clone,select=eq(n\,%[1]d),%s`, frame, a.plan.Video.ScreenFilter(w, h))
	m.Args = slices.Concat(ffmpeg.GlobalArgs(a.Threads), []string{"-threads", strconv.Itoa(min(a.Threads, 4))}, m.Args,
		[]string{"-map", "0:V:0", "-vf", filter, ffmpeg.FPSModeFlag, "passthrough", "-c:v", "rawvideo", "-f", "rawvideo", "file:" + a.Output})
	if _, err := e.runner.Produce(ctx, m, nil); err != nil {
		return nil, err
	}
	pixels, err := os.ReadFile(a.Output)
	if err == nil && len(pixels) != 4*w*h {
		err = &ffmpeg.Error{Kind: ffmpeg.Damaged, Msg: "This part of the video cannot be decoded."}
	}
	return &image.RGBA{Pix: pixels, Stride: 4 * w, Rect: image.Rect(0, 0, w, h)}, err
}
