package convert

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/note"
	"malla/node/convert/replace"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
	"malla/node/probe"
)

// resolveOptions makes the choices that the user left to malla. They are stored with the job, so
// that all its tasks agree.
func (p *Planner) resolveOptions(ctx context.Context, item *state.Media, d *draft) error {
	asked := d.plan.Options
	if err := p.fitLevel(d); err != nil {
		return err
	}
	if err := p.findBars(ctx, item, d); err != nil {
		return UserError(err)
	}
	seen, err := p.findScanType(ctx, item, d)
	if err != nil {
		return UserError(err)
	}
	var nodes []uint64
	if p.cfg.Encoders != nil {
		nodes = p.cfg.Encoders()
	}
	d.plan = d.plan.With(d.plan.ForEncoders(nodes))
	if p.cfg.Encoder != nil {
		ignored, err := p.cfg.Encoder.TrySettings(ctx, d.plan)
		if seen = append(seen, ignored...); err != nil {
			return UserError(err)
		}
	}
	if d.plan.Options != asked {
		if err = d.describe(*item); asked.Crop == spec.CropAuto {
			seen = append(seen, d.plan.Survey().BarsNote())
		}
	}
	d.notes = append(d.notes, seen...)
	return UserError(err)
}

// fitLevel adapts a conversion to the format level of the mesh, or refuses it.
func (p *Planner) fitLevel(d *draft) error {
	level := p.cfg.State.View().Level()
	if level < state.PreserveLevel {
		d.plan = d.plan.With(d.plan.WithoutPreserve(level))
	}
	if err := checkLevel(level, d.plan.Request); err != nil {
		return err
	}
	if d.subtitles.tracks != nil && level < state.FilmLevel {
		return state.InvalidField("subtitles", "need format level %d: finish the upgrade of all nodes first", state.FilmLevel)
	}
	return nil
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
	times := d.plan.Survey().BarSamples()
	if times == nil {
		return nil
	}
	found, err := p.inspect("crop", item, d, func(u ffmpeg.Urgency) (found inspection, err error) {
		err = p.cfg.Inputs.WithFramesAt(ctx, item, times, func(f *input.File) error {
			files := ffmpeg.Params{Input: f.Paths[0], Info: d.plan.Input, Urgency: u}
			cropped, err := p.cfg.Encoder.FindBars(ctx, encode.Task{Params: files, Request: d.plan.Request})
			found.choice = cropped.Options.Crop
			return err
		})
		return found, err
	})
	if r := d.plan.Request; err == nil {
		r.Options.Crop, r.Video.Crop = found.choice, found.choice
		d.plan = d.plan.With(r)
	}
	return err
}

// findScanType records whether a video is interlaced or telecined, if samples show that. A job that begins during
// the upload goes without, and is replaced afterwards if it was wrong.
func (p *Planner) findScanType(ctx context.Context, item *state.Media, d *draft) ([]note.Note, error) {
	if !d.plan.Survey().NeedsScanType() || d.arriving || p.cfg.Encoder == nil || p.cfg.State.View().Level() < state.FilmLevel {
		return nil, nil
	}
	found, err := p.inspect("scan_type", item, d, func(u ffmpeg.Urgency) (found inspection, err error) {
		err = p.cfg.Inputs.WithFrames(ctx, item, d.plan.Survey().ScanSpans, func(f *input.File, x media.Index) error {
			files := ffmpeg.Params{Input: f.Paths[0], Output: filepath.Join(f.Dir(), "scan"), Info: d.plan.Input, Urgency: u}
			scanned, seen, err := p.cfg.Encoder.FindScanType(ctx, encode.Task{Params: files, Request: d.plan.Request}, x)
			found = inspection{scanned.Video.ScanType, seen}
			return err
		})
		return found, err
	})
	if r := d.plan.Request; err == nil && found.choice != r.Video.ScanType {
		r.Options.ScanType, r.Video.ScanType = found.choice, found.choice
		d.plan = d.plan.With(r)
	}
	return slices.Clip(found.notes), err
}

// An inspection is the value of an option that samples of the input have shown.
type inspection struct {
	choice string
	notes  []note.Note
}

// An inspectionKey has all that an inspection depends on.
type inspectionKey struct {
	option, crop  string
	input         blobs.Ref
	from, to, fps float64
	lossless      bool
}

const maxInspections = 64

// inspect calls look. Dry runs, which a form repeats after every change, reuse its result and give way to playback.
func (p *Planner) inspect(option string, item *state.Media, d *draft, look func(ffmpeg.Urgency) (inspection, error)) (inspection, error) {
	if !d.dry {
		return look(ffmpeg.Watched)
	}
	v := d.plan.Video
	key := inspectionKey{option, v.Crop, item.Content.Blob.Ref, d.plan.From, d.plan.To, v.FPS, v.Codec.Lossless}
	if found, ok := p.inspected.Get(key); ok {
		return found, nil
	}
	found, err := look(ffmpeg.Film)
	if err == nil {
		p.inspected.Add(key, found)
	}
	return found, err
}

// UserError converts an error from package ffmpeg or spec to an error for users.
func UserError(err error) error {
	if option, ok := errors.AsType[*spec.OptionError](err); ok {
		return state.InvalidField(option.Field, "%s", option.Reason)
	}
	if why, ok := errors.AsType[replace.Objection](err); ok {
		return &state.Error{Kind: state.Conflict, Field: "replace", Msg: state.OriginalKept + string(why) + "."}
	}
	return probe.UserError(err)
}
