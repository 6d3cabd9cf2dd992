package convert

import (
	"context"
	"slices"

	"malla/cluster/state"
	"malla/node/convert/plan"
	"malla/node/media"
)

// planStages creates the tasks of a conversion, and before them those that measure what it must know.
func (p *Planner) planStages(ctx context.Context, item *state.Media, d *draft) error {
	before := *d
	if err := p.planSearch(ctx, item, d); err != nil {
		return err
	}
	if sampler := d.plan.Sampler(); d.tries && sampler.Check() == nil && sampler.AreCheap() {
		d.addTrials(p.samples(ctx, item, before))
	}
	return ctx.Err()
}

// addTrials puts a stage of samples before the tasks that make the video, if they can be encoded like segments.
func (d *draft) addTrials(samples []plan.Sample) {
	if len(samples) == 0 || samples[0].To == 0 {
		return
	}
	stage := d.plan.Sampler().TrialStage()
	for i, k := range d.tasks {
		if k.Kind == state.Segment || k.Kind.Completes() {
			d.tasks[i].Stage = stage + 1
		}
	}
	d.addSamples(samples, stage, stage+1, 1)
}

// planSearch creates the tasks that encode, and those that find their CRF.
func (p *Planner) planSearch(ctx context.Context, item *state.Media, d *draft) error {
	staged := p.cfg.State.View().Level() >= state.DurableLevel
	switch err := d.plan.Sampler().Check(); {
	case d.estimate && !staged:
		return state.InvalidField("estimate", "works once all nodes are upgraded: until then, leave it out")
	case d.plan.SearchesCRF() && !staged:
		return state.InvalidField("options.target_ssim", "works once all nodes are upgraded: until then, use crf")
	case d.plan.Format.IsLadder():
		return p.planLadder(ctx, item, d)
	case !d.estimate && !d.plan.SearchesCRF() && (!d.plan.SharesBits() || !staged || err != nil):
		return p.planEncode(ctx, item, d)
	case err != nil:
		return UserError(err)
	}
	encode := *d // the last stages
	if d.plan.SharesBits() {
		encode.plan = d.plan.With(d.plan.AtCRF(d.plan.FirstPass().CRF()))
	}
	before := encode
	if err := p.planEncode(ctx, item, &encode); err != nil {
		return err
	}
	d.whole = encode.whole
	switch {
	case d.estimate && !d.plan.FindsCRF() && p.cfg.State.View().Level() >= state.PreserveLevel: // older nodes would scale these samples wrongly
		p.planEstimate(d, p.samplesBy(ctx, item, before, d.plan.Sampler().ForEstimate()))
	case d.estimate:
		p.planEstimate(d, p.samples(ctx, item, before))
	case d.plan.Video.PerScene && d.whole == "": // each segment searches by itself
		d.addEncode(encode.tasks, 1)
	case d.plan.SearchesCRF():
		d.addSamples(p.samples(ctx, item, before), 0, plan.SearchRounds, 1)
		d.addEncode(encode.tasks, plan.SearchRounds)
	case d.whole == "":
		d.planBudget(encode, p.samples(ctx, item, before))
	default: // two passes in one piece
		class := d.plan.CostClass()
		d.tasks = []state.NewTask{d.task(state.Convert, class, d.plan.Cost(p.rate(class)))}
	}
	return ctx.Err()
}

// planLadder creates the tasks of a ladder, and before them the samples that choose its rungs.
func (p *Planner) planLadder(ctx context.Context, item *state.Media, d *draft) error {
	if d.estimate {
		return state.InvalidField("estimate", "does not work for the format %s: leave it out", d.plan.Format.Name)
	}
	before := *d
	if err := p.planEncode(ctx, item, d); err != nil || d.plan.Sampler().Check() != nil {
		return err
	}
	encode, cheaper := d.tasks, plan.ForRungSamples(d.plan).Cost(0)/d.plan.Cost(0)
	d.tasks = nil
	d.addSamples(p.samples(ctx, item, before), 0, 1, cheaper)
	d.addEncode(encode, 1)
	return ctx.Err()
}

// rate returns the learned nanoseconds per unit of work, or 0.
func (p *Planner) rate(class string) float64 {
	learned, _ := p.cfg.State.View().Rate(class)
	return float64(learned.CPU) / 1000
}

// samples chooses the samples of a conversion that is not planned yet.
func (p *Planner) samples(ctx context.Context, item *state.Media, d draft) []plan.Sample {
	return p.samplesBy(ctx, item, d, d.plan.Sampler())
}

func (p *Planner) samplesBy(ctx context.Context, item *state.Media, d draft, sampler plan.Sampler) []plan.Sample {
	if !d.plan.EncodesVideo() {
		return nil
	}
	var x media.Index
	var all media.Segment
	if d.whole == "" && !(d.hurried && isSlowToIndex(item)) {
		x, all = d.plan.Sampler().Cuttable(func() (media.Index, error) { return p.segmentIndex(ctx, item, &d) })
	}
	return sampler.Samples(x, all, p.rate(d.plan.CostClass()))
}

// planBudget plans a first pass over all segments, and samples that relate its sizes to the real ones.
func (d *draft) planBudget(encode draft, samples []plan.Sample) {
	cheaper := d.plan.With(d.plan.FirstPass()).Cost(0) / encode.plan.Cost(0)
	for _, segment := range encode.tasks {
		if segment.Kind == state.Segment {
			k := d.task(state.FirstPass, "", cheaper*segment.Cost)
			k.From, k.To = segment.From, segment.To
			d.tasks = append(d.tasks, k)
		}
	}
	d.addSamples(samples, 0, 1, cheaper)
	d.addSamples(samples, 1, plan.SearchRounds, 1)
	d.addEncode(encode.tasks, plan.SearchRounds)
}

func (p *Planner) planEstimate(d *draft, samples []plan.Sample) {
	last := d.task(state.Estimate, "", 1)
	switch {
	case d.plan.FindsCRF():
		last.Stage = plan.SearchRounds
	case len(samples) > 0:
		last.Stage = 1
	}
	last.Slots = p.crewFor(d).slots()
	d.addSamples(samples, 0, last.Stage, 1)
	for i := range d.tasks {
		d.tasks[i].Slots = last.Slots
	}
	d.tasks = append(d.tasks, last)
	d.recipe += " estimate" // it neither reuses nor resumes a conversion
}

// addSamples adds a round of the samples to each stage from first until before end. weight scales their cost.
func (d *draft) addSamples(samples []plan.Sample, first, end int, weight float64) {
	for stage := first; stage < end; stage++ {
		for _, s := range samples {
			k := d.task(state.Sample, "", weight*s.Cost)
			k.Stage, k.From, k.To, k.Start, k.Seconds = stage, s.From, s.To, s.Start, s.Seconds
			d.tasks = append(d.tasks, k)
		}
	}
}

// addEncode adds the tasks that make the output. They come first in the list, so that segments have the
// same numbers as without stages. The audio need not wait.
func (d *draft) addEncode(tasks []state.NewTask, stage int) {
	for i := range tasks {
		if kind := tasks[i].Kind; kind != state.Audio && !kind.PreparesAudio() {
			tasks[i].Stage = stage
		}
	}
	d.tasks = slices.Concat(tasks, d.tasks)
}
