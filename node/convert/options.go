package convert

import (
	"context"

	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/ingest"
	"malla/node/media"
)

// resolveOptions makes the choices that the user left to malla. They are stored with the job, so
// that all its tasks agree.
func (p *Planner) resolveOptions(ctx context.Context, item *state.Media, d *draft) error {
	if err := checkLevel(p.cfg.State.View().Level(), d.plan.Request); err != nil {
		return err
	}
	if d.subtitles.tracks != nil && p.cfg.State.View().Level() < state.FilmLevel {
		return state.InvalidField("subtitles", "need format level %d: finish the upgrade of all nodes first", state.FilmLevel)
	}
	asked := d.plan.Options
	if err := p.findBars(ctx, item, d); err != nil {
		return ingest.UserError(err)
	}
	seen, err := p.findScanType(ctx, item, d)
	if err != nil {
		return ingest.UserError(err)
	}
	var nodes []uint64
	if p.cfg.Encoders != nil {
		nodes = p.cfg.Encoders()
	}
	d.plan = d.plan.With(d.plan.ForEncoders(nodes))
	if p.cfg.Encoder != nil {
		ignored, err := p.cfg.Encoder.TrySettings(ctx, d.plan)
		if seen = append(seen, ignored...); err != nil {
			return ingest.UserError(err)
		}
	}
	if d.plan.Options != asked {
		if err = d.describe(*item); asked.Crop == spec.CropAuto {
			seen = append(seen, d.plan.BarsNote())
		}
	}
	d.notes = append(d.notes, seen...)
	return ingest.UserError(err)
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
			encode.Task{Params: ffmpeg.Params{Input: path, Info: d.plan.Input, Urgency: d.urgency}, Request: d.plan.Request})
		d.plan = d.plan.With(cropped)
		return err
	})
}

// findScanType records whether a video is interlaced or telecined, if samples show that. A job that begins during
// the upload goes without, and is replaced afterwards if it was wrong.
func (p *Planner) findScanType(ctx context.Context, item *state.Media, d *draft) (notes []note.Note, err error) {
	if !d.plan.NeedsScanType() || d.arriving || p.cfg.Encoder == nil || p.cfg.State.View().Level() < state.FilmLevel {
		return nil, nil
	}
	err = p.cfg.Inputs.WithFrames(ctx, item, d.plan.ScanSpans, func(path string, x media.Index) error {
		files := ffmpeg.Params{Input: path, Output: path + ".scan", Info: d.plan.Input, Urgency: d.urgency}
		found, seen, err := p.cfg.Encoder.FindScanType(ctx, encode.Task{Params: files, Request: d.plan.Request}, x)
		d.plan, notes = d.plan.With(found), seen
		return err
	})
	return notes, err
}
