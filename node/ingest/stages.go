package ingest

import (
	"context"
	"slices"

	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// planStages creates the tasks of a conversion, and before them those that measure what it must know.
func (l *Importer) planStages(ctx context.Context, item *state.Media, c *conversion) error {
	staged := l.cfg.State.View().Level() >= state.DurableLevel
	switch err := c.to.CheckSamples(c.info); {
	case c.estimate && !staged:
		return state.InvalidField("estimate", "works once all nodes are upgraded: until then, leave it out")
	case c.to.SearchesCRF() && !staged:
		return state.InvalidField("options.target_ssim", "works once all nodes are upgraded: until then, use crf")
	case !c.estimate && !c.to.SearchesCRF() && (!c.to.SharesBits() || !staged || err != nil):
		return l.plan(ctx, item, c)
	case err != nil:
		return userError(err)
	}
	encode := *c // the last stages
	if c.to.SharesBits() {
		encode.to = c.to.AtCRF(c.to.FirstPass(c.info).CRF())
	}
	before := encode
	if err := l.plan(ctx, item, &encode); err != nil {
		return err
	}
	switch c.whole = encode.whole; {
	case c.estimate:
		l.planEstimate(c, l.samples(ctx, item, before))
	case c.to.SearchesCRF():
		c.addSamples(l.samples(ctx, item, before), 0, ffmpeg.SearchRounds, 1)
		c.addEncode(encode.tasks, ffmpeg.SearchRounds)
	case c.whole == "":
		c.planBudget(encode, l.samples(ctx, item, before))
	default: // two passes in one piece
		class := c.to.CostClass()
		c.tasks = []state.NewTask{c.task(state.Convert, class, c.to.Cost(c.info, l.rate(class)))}
	}
	return ctx.Err()
}

// rate returns the learned nanoseconds per unit of work, or 0.
func (l *Importer) rate(class string) float64 {
	learned, _ := l.cfg.State.View().Rate(class)
	return float64(learned.CPU) / 1000
}

// samples chooses the samples of a conversion that is not planned yet.
func (l *Importer) samples(ctx context.Context, item *state.Media, c conversion) []ffmpeg.Sample {
	if !c.to.EncodesVideo(c.info) {
		return nil
	}
	var x media.Index
	var all media.Segment
	if c.whole == "" {
		x, all = c.to.Cuttable(c.info, func() (media.Index, error) { return l.segmentIndex(ctx, item) })
	}
	return c.to.Samples(c.info, x, all, l.rate(c.to.CostClass()))
}

// planBudget plans a first pass over all segments, and samples that relate its sizes to the real ones.
func (c *conversion) planBudget(encode conversion, samples []ffmpeg.Sample) {
	cheaper := c.to.FirstPass(c.info).Cost(c.info, 0) / encode.to.Cost(c.info, 0)
	for _, segment := range encode.tasks {
		if segment.Kind == state.Segment {
			k := c.task(state.FirstPass, "", cheaper*segment.Cost)
			k.From, k.To = segment.From, segment.To
			c.tasks = append(c.tasks, k)
		}
	}
	c.addSamples(samples, 0, 1, cheaper)
	c.addSamples(samples, 1, ffmpeg.SearchRounds, 1)
	c.addEncode(encode.tasks, ffmpeg.SearchRounds)
}

func (l *Importer) planEstimate(c *conversion, samples []ffmpeg.Sample) {
	last := c.task(state.Estimate, "", 1)
	switch {
	case c.to.SearchesCRF() || c.to.SharesBits():
		last.Stage = ffmpeg.SearchRounds
	case len(samples) > 0:
		last.Stage = 1
	}
	if l.cfg.Slots != nil && !c.to.UsesHardware() {
		for _, n := range l.cfg.Slots() {
			if c.whole == "" {
				last.Slots += n
			}
			last.Slots = max(last.Slots, n)
		}
	}
	c.addSamples(samples, 0, last.Stage, 1)
	c.tasks = append(c.tasks, last)
	c.recipe += " estimate" // it neither reuses nor resumes a conversion
}

// addSamples adds a round of the samples to each stage from first until before end. weight scales their cost.
func (c *conversion) addSamples(samples []ffmpeg.Sample, first, end int, weight float64) {
	for stage := first; stage < end; stage++ {
		for _, s := range samples {
			k := c.task(state.Sample, "", weight*s.Cost)
			k.Stage, k.From, k.To, k.Start, k.Seconds = stage, s.From, s.To, s.Start, s.Seconds
			c.tasks = append(c.tasks, k)
		}
	}
}

// addEncode adds the tasks that make the output. They come first in the list, so that segments have the
// same numbers as without stages. The audio need not wait.
func (c *conversion) addEncode(tasks []state.NewTask, stage int) {
	for i := range tasks {
		if tasks[i].Kind != state.Audio {
			tasks[i].Stage = stage
		}
	}
	c.tasks = slices.Concat(tasks, c.tasks)
}
