package encode

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"os"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// passes runs one attempt in one piece: one or more children in sequence, with shared limits.
type passes struct {
	encoder  *Encoder
	asked    func(ffmpeg.Progress) // by the caller; see [passes.runChecked]
	progress func(ffmpeg.Progress)
	scoring  func(ffmpeg.Progress) // from [whileScoring]

	dir      string          // the children's working directory; may be empty
	report   Report          // of all children so far
	last     ffmpeg.Progress // as last reported
	surveyed surveyedTimes   // from the last survey
}

// write writes the output, after an analysis pass if needed, and encodes again if it misses the
// requested size.
func (p *passes) write(ctx context.Context, a attempt) error {
	defer os.Remove(a.tagsFile())
	if err := a.writeTags(); err != nil {
		return err
	}
	defer os.Remove(a.cameraFile())
	if err := a.writeCameraData(); err != nil {
		return err
	}
	defer os.Remove(a.coverFile())
	if err := p.encoder.extractCover(ctx, a); err != nil {
		return err
	}
	encodesVideo := a.tracks.Film() != nil && !a.tracks.Copied().Film
	if encodesVideo && (a.plan.Video.NeedsToneTable() || a.BurnText != nil || a.twoPass()) {
		dir, err := makeWorkDir(a)
		if err != nil {
			return err
		}
		defer os.RemoveAll(dir)
		p.dir = dir
	}
	if err := p.encoder.check(a, &p.report).fonts(ctx, p.dir, media.Period{From: a.plan.From, To: cmp.Or(a.plan.To, math.Inf(1))}); err != nil {
		return err
	}
	if a.scores() && p.scoring == nil {
		p.progress, p.scoring = whileScoring(p.progress)
	}
	begin := 0.0
	if look := analysisArgs(a.offCard()); look != nil {
		if a.twoPass() {
			a.pass = 2
		}
		begin = a.analysisShare()
		m := p.encoder.invocation(a, look)
		m.Output = ""
		stderr, err := p.pass(ctx, a, m, func(now ffmpeg.Progress) ffmpeg.Progress {
			return ffmpeg.Progress{Fraction: begin * now.Fraction, Speed: now.Speed}
		})
		if err != nil {
			return err
		}
		a.measured, a.excess = map[int]loudness{}, map[int]float64{}
		for _, sound := range a.tracks.Sounds() {
			if heard, ok := parseLoudness(stderr, sound); ok && a.plan.Audio.Loudness != 0 { // silence stays silence
				a.measured[soundKey(sound)] = heard
			}
			if excess, ok := parseExcess(stderr, sound); ok && a.plan.Audio.MeasuresPeak(sound) {
				a.excess[soundKey(sound)] = excess
				p.report.Lowered = max(p.report.Lowered, excess)
			}
		}
	}
	if err := p.encode(ctx, a, begin); err != nil {
		return err
	}
	if a.scores() {
		if err := p.score(ctx, a.offCard()); err != nil {
			return err
		}
	}
	if a.plan.SizeMB == 0 || a.sample {
		return nil
	}
	return p.fitSize(ctx, a, begin)
}

// fitSize encodes again until the output has the requested size.
func (p *passes) fitSize(ctx context.Context, a attempt, begin float64) error {
	if more, ok := a.plan.Size().Larger(p.report.Bytes); ok {
		a.plan = more
		if err := p.encode(ctx, a, begin); err != nil {
			return err
		}
	}
	for range shrinkTries {
		if p.report.Bytes <= a.plan.SizeLimit() {
			return nil
		}
		less, ok := a.plan.Size().Smaller(p.report.Bytes)
		if !ok {
			break
		}
		a.plan = less
		if err := p.encode(ctx, a, begin); err != nil {
			return err
		}
	}
	if p.report.Bytes > a.plan.SizeLimit() {
		return tooLarge(a.plan, p.report.Bytes)
	}
	return nil
}

// encode writes the output. Its progress starts at the fraction begin.
func (p *passes) encode(ctx context.Context, a attempt, begin float64) error {
	defer os.Remove(a.firstFrameFile())
	defer a.frameData().Discard(p.encoder.runner)
	listing := a.wholeDataArgs()
	err := p.produce(ctx, a, begin, listing)
	if err == nil && listing != nil && a.hasOtherInputs() && a.frameData().IsEmpty() {
		listing, err = nil, p.produce(ctx, a, begin, nil)
	}

	edit := p.encoder.edit(a, &p.report)
	if err == nil {
		err = edit.addLight(a.plan.Format.Container)
	}
	switch p.report.hasDolby = false; {
	case err != nil:
	case listing != nil:
		err = edit.addWholeData()
	case a.tracks.Copied().Film:
		err = edit.settleCopiedDolby()
	}
	if err != nil {
		return err
	}
	return edit.completeHeader(ctx)
}

// produce is the run of [passes.encode]. extra has the arguments of further outputs.
func (p *passes) produce(ctx context.Context, a attempt, begin float64, extra []string) error {
	m := p.encoder.encoding(a, outputArgs(a))
	m.Args = append(m.Args, extra...)
	for _, joined := range a.joined {
		m.Inputs = append(m.Inputs, joined.path)
	}
	p.report.JoinedSounds = len(a.joined)
	_, err := p.pass(ctx, a, m, func(now ffmpeg.Progress) ffmpeg.Progress {
		now.Fraction = begin + (1-begin)*now.Fraction
		return now
	})
	if err == nil {
		p.report.Bytes, err = ffmpeg.OutputSize(m, p.report.Result)
	}
	return err
}

// pass runs one child, which must succeed. place maps the child's progress to the overall progress.
func (p *passes) pass(ctx context.Context, a attempt, m ffmpeg.Invocation, place func(ffmpeg.Progress) ffmpeg.Progress) (stderr string, err error) {
	m.Dir, m.Duration, m.Spent = p.dir, a.plan.Duration(), p.report.Wall
	report, stderr, err := p.encoder.runner.Run(ctx, p.withAudioSource(m, a), func(now ffmpeg.Progress) {
		now = place(now)
		now.Fraction = max(now.Fraction, p.last.Fraction)
		p.last = now
		p.progress(now)
	})
	p.report.Wall += report.Wall
	p.report.CPU += report.CPU
	p.report.PeakRSS = max(p.report.PeakRSS, report.PeakRSS)
	p.report.OutTime, p.report.Frames, p.report.Log = report.OutTime, report.Frames, report.Log
	p.report.Complained = report.Complained
	return stderr, err
}

// tooLarge returns the error for an output that stayed too large in every attempt.
func tooLarge(p plan.Plan, bytes int64) error {
	size := math.Ceil(float64(bytes)/spec.Megabyte*100) / 100
	return &ffmpeg.Error{
		Kind: ffmpeg.TooLarge,
		Msg: fmt.Sprintf("The output does not fit in %s MB: the smallest result was %s MB. Choose a larger size, a lower resolution or a shorter part.",
			ffmpeg.Number(p.SizeMB), ffmpeg.Number(size)),
	}
}

// shrinkTries is how often an oversized output is encoded again.
const shrinkTries = 3
