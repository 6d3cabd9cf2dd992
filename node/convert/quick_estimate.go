package convert

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
)

// Limits of the samples that one request encodes at once.
const (
	maxQuickSamples = 4
	maxQuickMemory  = 2 << 30 // bytes
)

// QuickEstimate encodes the next few samples after a cursor, and predicts a conversion from all samples so far.
func (p *Planner) QuickEstimate(ctx context.Context, item state.Media, ask state.Conversion, cursor string) (api.QuickEstimate, error) {
	t, err := parseTally(cursor)
	if err != nil {
		return api.QuickEstimate{}, err
	}
	d, leave, err := p.beginSamples(ctx, p.estimating, &item, ask)
	if err != nil {
		return api.QuickEstimate{}, err
	}
	defer leave()
	if d.plan.Format.IsLadder() {
		return api.QuickEstimate{}, errLadderEstimate
	}
	if err := d.plan.Sampler().Check(); err != nil {
		return api.QuickEstimate{}, UserError(err)
	}
	if cursor == "" {
		t.Audio = p.measureAudio(ctx, &item, d)
	}
	if d.plan.EncodesVideo() {
		if err := p.measureMore(ctx, &item, d, &t); err != nil {
			return api.QuickEstimate{}, sampleError(&item, err)
		}
	}

	c, sampler := p.crewFor(d), d.plan.Sampler()
	m, evidence := predict(d, t, c.speed*c.ownPace)
	wait := p.delay(d, c, ask, m.Seconds)
	size, duration := sampler.SizeRange(m.Bytes, evidence), sampler.TimeRange(m.Seconds, wait, evidence)
	return api.QuickEstimate{
		Expected:       api.Expected{Size: m.Bytes, Seconds: api.Round2(m.Seconds + wait), CRF: m.CRF, SSIM: m.SSIM, Score: m.Score},
		SizeRange:      [2]int64{int64(size[0]), int64(size[1])},
		DurationRange:  [2]float64{api.Round2(duration[0]), api.Round2(duration[1])},
		Wait:           api.Round2(wait),
		Machines:       c.working,
		PausedMachines: c.offDuty,
		Next:           t.next(d.plan),
	}, ctx.Err()
}

// predict returns the result of a conversion on idle machines that are as fast as a number of this node's slots.
func predict(d *draft, t sampleTally, slots float64) (plan.Measurement, plan.Evidence) {
	sampler := d.plan.Sampler()
	audio := sampler.GuessAudioSample(d.size())
	if t.Audio != nil {
		audio = *t.Audio
	}
	e := plan.Evidence{Bytes: t.Bytes, Seconds: t.Seconds, Audio: sampler.AudioBytes(audio), AudioMeasured: t.Audio != nil}
	if !d.plan.EncodesVideo() {
		return sampler.Estimate(nil, audio, slots), e
	}

	e.Covered, e.Frames = t.covered(d.plan), float64(t.Sum.Frames)/max(1, t.Bytes.Count)
	if !t.Sizing {
		rounds := append(slices.Clip(t.Rounds), t.round(d.plan))
		_, settled := sampler.NextCRF(rounds)
		e.Searching = d.plan.SearchesCRF() && !settled
		return sampler.Estimate(rounds, audio, slots), e
	}
	m := sampler.Estimate(t.Rounds, audio, slots)
	m.CRF, m.Bytes = t.Sum.CRF, sampler.VideoBytes(t.round(d.plan))+e.Audio
	return m, e
}

// measureAudio converts a sample of the audio of a small file. It returns nil if the audio must be guessed.
func (p *Planner) measureAudio(ctx context.Context, item *state.Media, d *draft) *plan.Measurement {
	if len(d.plan.Tracks.Sounds()) == 0 || d.plan.Input.Size > plan.SmallInput {
		return nil
	}
	var report encode.Report
	err := p.cfg.Inputs.With(ctx, item, input.Want{Spans: input.All()}, func(f *input.File) (err error) {
		files := ffmpeg.Params{Input: f.Paths[0], Output: filepath.Join(f.Dir(), "out"), Info: d.plan.Input, Urgency: ffmpeg.Background}
		report, err = p.cfg.Encoder.SampleAudio(ctx, encode.Task{Params: files, Request: d.plan.Request, Trial: true}, nil)
		return err
	})
	if err != nil {
		p.cfg.Logger.DebugContext(ctx, "cannot convert a sample of the audio", "media", item.ID, "err", err)
		return nil
	}
	return &plan.Measurement{Bytes: report.Bytes, Seconds: report.CPU.Seconds()}
}

// measureMore adds the next samples to a tally.
func (p *Planner) measureMore(ctx context.Context, item *state.Media, d *draft, t *sampleTally) error {
	to := d.plan
	if to.FindsCRF() {
		crf, _ := to.Sampler().NextCRF(t.Rounds)
		if t.Sizing && to.Video.PerScene {
			crf = plan.NewSceneSearch(to).MeanCRF(crf)
		}
		to = to.With(to.AtCRF(crf))
	}
	to, _ = withoutSlowSubtitles(to)
	x, all := to.Sampler().Cuttable(func() (media.Index, error) { return p.indexAtHand(ctx, item) })
	samples := t.sampler(d.plan).Shuffled(x, all)
	if t.Taken >= len(samples) {
		return errBadCursor
	}

	batch := max(1, min(maxQuickSamples, p.cfg.Threads, int(maxQuickMemory/max(1, to.TaskMemory()))))
	for first := true; t.Taken < len(samples) && (first || t.Sum.Frames == 0); first = false { // a sample may fall into a gap of the video
		parts, err := p.measure(ctx, item, d, to, x, samples[t.Taken:min(len(samples), t.Taken+batch)])
		if err != nil {
			return err
		}
		t.add(to.Video.Quality(), parts)
	}
	if t.Sum.Frames == 0 {
		return &ffmpeg.Error{Kind: ffmpeg.Unfit, Msg: "The samples have no frames. Convert the file without an estimate."}
	}
	if d.plan.SearchesCRF() && t.Sum.ScoreIn(to.Video.Metric) == 0 {
		return encode.UnscoredError(to.Video.Metric)
	}
	return nil
}

// measure encodes samples at the same time, with only the processor time that nothing else wants.
func (p *Planner) measure(ctx context.Context, item *state.Media, d *draft, to plan.Plan, x media.Index, some []plan.Sample) ([]plan.Measurement, error) {
	parts, failed := make([]plan.Measurement, len(some)), make([]error, len(some))
	keySpacing := d.plan.Splitter(p.rate(d.plan.CostClass()), p.slotsFor(d)).KeySpacing(d.whole != "")
	err := p.withSamples(ctx, item, d, to, x, some, func(t encode.Task) error {
		var all sync.WaitGroup
		for i, s := range some {
			one := t
			one.Output, one.Threads, one.Urgency, one.Score = t.Output+strconv.Itoa(i), 1, ffmpeg.Background, true
			all.Go(func() { parts[i], failed[i] = p.measureOne(ctx, one, x, s, keySpacing) })
		}
		all.Wait()
		return errors.Join(failed...)
	})
	return parts, err
}

func (p *Planner) measureOne(ctx context.Context, t encode.Task, x media.Index, s plan.Sample, keySpacing float64) (_ plan.Measurement, err error) {
	defer os.Remove(t.Output)
	var report encode.Report
	if plan.HasSegment(x, s.Segment) {
		report, err = p.cfg.Encoder.Segment(ctx, t, x, s.Segment, nil)
	} else {
		report, err = p.cfg.Encoder.Sample(ctx, t, s, nil)
	}
	// The damage in a sample need not hinder the conversion.
	if err != nil && (report.Frames == 0 || !errors.Is(err, ffmpeg.ErrStarved) && !errors.Is(err, ffmpeg.ErrMismatch)) || report.Frames == 0 {
		return plan.Measurement{}, err
	}
	if !t.Request.UsesHardware() { // the clock also counts the waiting for a processor
		report.Wall, report.Scoring = report.CPU-report.ScoringCPU, report.ScoringCPU
	}
	return report.WithKeyframes(plan.New(t.Request, t.Info), keySpacing), nil
}
