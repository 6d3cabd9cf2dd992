package convert

import (
	"context"

	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/ingest"
)

// resolveOptions makes the choices that the user left to malla. They are stored with the job, so
// that all its tasks agree.
func (p *Planner) resolveOptions(ctx context.Context, item *state.Media, d *draft) error {
	if err := checkLevel(p.cfg.State.View().Level(), d.plan.Request); err != nil {
		return err
	}
	asked := d.plan.Options
	if err := p.findBars(ctx, item, d); err != nil {
		return ingest.UserError(err)
	}
	var nodes []uint64
	if p.cfg.Encoders != nil {
		nodes = p.cfg.Encoders()
	}
	d.plan = d.plan.With(d.plan.ForEncoders(nodes))
	if d.plan.Options == asked {
		return nil
	}
	return ingest.UserError(d.describe(*item))
}

// checkLevel refuses options that some nodes of the mesh may not know.
func checkLevel(level int, r spec.Request) error {
	if field, needs := r.FieldAbove(level); field != "" {
		return state.InvalidField(field, "this choice needs format level %d: finish the upgrade of all nodes first", needs)
	}
	return nil
}

// findBars replaces an automatic crop with numbers.
func (p *Planner) findBars(ctx context.Context, item *state.Media, d *draft) error {
	times := d.plan.BarSamples()
	if times == nil {
		return nil
	}
	return p.cfg.Inputs.WithFramesAt(ctx, item, times, func(path string) error {
		cropped, err := p.cfg.Encoder.FindBars(ctx,
			encode.Task{Params: ffmpeg.Params{Input: path, Info: d.plan.Input, Urgency: ffmpeg.Watched}, Request: d.plan.Request})
		d.plan = d.plan.With(cropped)
		return err
	})
}
