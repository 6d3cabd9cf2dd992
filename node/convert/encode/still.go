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

var errUndecodable = &ffmpeg.Error{Kind: ffmpeg.Damaged, Msg: "This part of the video cannot be decoded."}

// A Viewer makes the pictures and clips with which users compare a video before and after a conversion.
type Viewer struct{ encoder *Encoder }

// NewViewer returns a Viewer that uses the encoder.
func NewViewer(e *Encoder) Viewer { return Viewer{e} }

// A frameUse does something with the video that m.Args open. It is that of the attempt's plan.
type frameUse func(a attempt, m ffmpeg.Invocation) error

// A Side is one of the two videos that a user compares. If its still has frames, the input needs only their [plan.Timeline.SegmentSpans].
type Side struct {
	Task
	Index media.Index
	Still plan.Still

	// Encodes says that the sample of the still is encoded. Otherwise its frames are shown as they enter the encoder, but
	// without crop, scaling, noise reduction and subtitles. The frame with the same number is the same picture.
	Encodes bool
}

// Picture returns the still of a side. It is at most widest pixels wide, unless that is 0.
func (v Viewer) Picture(ctx context.Context, s Side, widest int) (picture *image.RGBA, err error) {
	err = v.withFrames(ctx, s, 1, func(a attempt, m ffmpeg.Invocation) error {
		picture, err = v.pickFrame(ctx, a, m, s.Still.Frame, widest)
		return err
	})
	return picture, err
}

// withFrames calls use with a video that has the still of a side, and that many frames from it on.
func (v Viewer) withFrames(ctx context.Context, s Side, count int, use frameUse) error {
	if s.Encodes {
		return v.withResult(ctx, s.Task, s.Index, s.Still.Sample, use)
	}
	return v.withOriginal(ctx, s.Task, s.Index, s.Still.Sample, s.Still.Frame+count, use)
}

// withOriginal calls use with the first frames of a sample, as they enter the encoder.
func (v Viewer) withOriginal(ctx context.Context, t Task, x media.Index, at plan.Sample, count int, use frameUse) error {
	a, done, err := v.beginStill(ctx, t, x, at)
	defer done()
	if err != nil {
		return err
	}
	a.plan.Video, a.Bitmaps, a.BurnText = a.plan.Video.Unaltered(), "", nil
	a.plan.Video.Encoder = ""
	m, err := v.stillInvocation(a, x, at)
	if err != nil {
		return err
	}
	defer os.RemoveAll(m.Dir)
	frames := referenceArgs(m.Args)
	m.Feeder = slices.Insert(frames, len(frames)-1, "-frames:v", strconv.Itoa(count))
	m.Args = []string{"-protocol_whitelist", "pipe", "-format_whitelist", string(ffmpeg.NUT), "-codec_whitelist", "rawvideo",
		"-f", string(ffmpeg.NUT), "-i", "pipe:0"}
	return use(a, m)
}

// withResult encodes a sample, and calls use with it.
func (v Viewer) withResult(ctx context.Context, t Task, x media.Index, at plan.Sample, use frameUse) error {
	a, done, err := v.beginStill(ctx, t, x, at)
	defer done()
	if err == nil {
		err = v.encoder.runner.CheckEncoders(besidesCard(a.plan, a.plan.Encoders()))
	}
	if err == nil {
		a, err = v.encoder.withBurnText(ctx, a)
	}
	if err != nil {
		return err
	}
	var m ffmpeg.Invocation
	defer func() { os.RemoveAll(m.Dir) }()
	if a.needsCard() { // it needs neither light levels nor a score
		a.sample, a.Score, a.plan.Request.Video.Target = true, false, 0
	}
	err = v.encoder.onCard(ctx, a, ffmpeg.VideoSegment, func(a attempt) (err error) {
		os.RemoveAll(m.Dir)
		if m, err = v.stillInvocation(a, x, at); err == nil {
			_, err = v.encoder.produceSegment(ctx, a, m, nil, nil)
		}
		return err
	})
	if err != nil {
		return err
	}
	m.Card = ffmpeg.CardUse{}
	container := media.Matroska
	if plan.HasSegment(x, at.Segment) {
		container = partOf(a).container
	}
	sample := a.Output + ".sample"
	defer os.Remove(sample)
	if err := os.Rename(a.Output, sample); err != nil {
		return err
	}
	m.Inputs = append(m.Inputs, sample)
	m.Args = append(ffmpeg.OwnGuardArgs(container, ffmpeg.DemuxerList, string(ffmpeg.NUT)),
		"-codec_whitelist", ffmpeg.MediaAndTextDecoders, "-i", "file:"+sample)
	return use(a, m)
}

// beginStill returns the attempt that encodes the video of a still's sample. Call done also after an error.
func (v Viewer) beginStill(ctx context.Context, t Task, x media.Index, at plan.Sample) (a attempt, done func(), err error) {
	a, err = v.encoder.begin(t)
	done = func() { _ = errors.Join(os.Remove(a.extractFile()), os.Remove(a.Output)) }
	if err == nil && plan.HasSegment(x, at.Segment) {
		a, err = a.withExtract(ctx, x, at.Segment)
	}
	return a, done, err
}

// stillInvocation returns the run that encodes the sample of a still. The caller removes its Dir.
func (v Viewer) stillInvocation(a attempt, x media.Index, at plan.Sample) (m ffmpeg.Invocation, err error) {
	var args []string
	if plan.HasSegment(x, at.Segment) {
		args, err = segmentArgs(a, x, at.Segment)
	} else if err = a.validate(); err == nil {
		a = fromVideoStart(a.onlyVideo().within(at))
		args = slices.Concat(inputArgs(ffmpeg.GlobalArgs(a.Threads), a), videoStreamArgs(a),
			[]string{"-an", "-sn", "-dn", "-map_chapters", "-1", "-threads", a.segmentThreads()}, boundArgs(a))
		if a.plan.Video.FPS != 0 { // a late first frame is repeated, so a frame's number tells its time
			args = append(args, ffmpeg.FPSModeFlag, "cfr")
		}
		args = append(args, "-f", "matroska", "file:"+a.Output)
	}
	if err != nil {
		return m, err
	}
	m = v.encoder.encoding(a, args)
	if m.Dir, err = makeWorkDir(a); err == nil && a.plan.Video.Color().HDR() {
		if err = tonemap.WriteTable(m.Dir, a.plan.Video.Color()); err != nil {
			err = errors.Join(err, os.RemoveAll(m.Dir))
		}
	}
	return m, err
}

// fromVideoStart returns the attempt with its range counted as FFmpeg does if it reads only the video of an MPEG stream,
// without seeking: from the first frame, instead of the start of the file.
func fromVideoStart(a attempt) attempt {
	if a.Info.Container.IsMPEG() && a.roughStart == 0 {
		late := a.plan.Video.Source.Start - a.Info.StartTime()
		a.plan.From = max(0, ffmpeg.Micro(a.plan.From-late))
	}
	return a
}

// pickFrame returns a frame of the video that m.Args open, or its last one if it is shorter.
func (v Viewer) pickFrame(ctx context.Context, a attempt, m ffmpeg.Invocation, frame, widest int) (*image.RGBA, error) {
	w, h := a.plan.Video.ScreenSize()
	if widest != 0 && w > widest {
		w, h = widest, max(1, h*widest/w)
	}
	filter := fmt.Sprintf(`settb=1/25,setpts=N,tpad=stop=%d:stop_mode=clone,select=eq(n\,%[1]d),%s`, frame, a.plan.Video.ScreenFilter(w, h))
	m.Args = append(filteringArgs(a, m.Args, filter), "-c:v", "rawvideo", "-f", "rawvideo", "file:"+a.Output)
	if _, err := v.encoder.runner.Produce(ctx, m, nil); err != nil {
		return nil, err
	}
	pixels, err := os.ReadFile(a.Output)
	if err == nil && len(pixels) != 4*w*h {
		err = errUndecodable
	}
	return &image.RGBA{Pix: pixels, Stride: 4 * w, Rect: image.Rect(0, 0, w, h)}, err
}

// filteringArgs returns the arguments that filter the video which input opens, without those of the output.
func filteringArgs(a attempt, input []string, filter string) []string {
	return slices.Concat(ffmpeg.GlobalArgs(a.Threads), []string{"-threads", strconv.Itoa(min(a.Threads, 4))}, input,
		[]string{"-map", "0:V:0", "-vf", filter, ffmpeg.FPSModeFlag, "passthrough"})
}
