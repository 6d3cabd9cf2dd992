package convert

import (
	"context"
	"errors"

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

// keepAudio makes the job of a rule copy the audio if its result may replace a film.
func (p *Planner) keepAudio(item state.Media, rule state.RuleID, d *draft) error {
	v := p.cfg.State.View()
	if r, _ := v.Rule(rule); !r.Replace || !d.plan.MayEncodeSoundtrack() {
		return nil
	}
	if v.Level() < state.FilmLevel {
		return state.Errorf(state.Busy, "films are replaced once all nodes are upgraded")
	}
	copying, err := d.plan.WithCopiedAudio()
	if err == nil {
		d.plan = d.plan.With(copying)
		err = d.describe(item)
	}
	if refusal, ok := errors.AsType[*spec.OptionError](err); ok {
		return state.Errorf(state.Invalid, "The original was kept: %s.", refusal.Reason)
	}
	return ingest.UserError(err)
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
