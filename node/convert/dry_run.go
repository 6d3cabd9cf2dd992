package convert

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert/plan"
	"malla/node/media"
)

// DryRun returns what [Planner.Convert] would do, or its error, without adding a job. It may record the item's index.
// With ask.Estimate, it does not count the segments if that means reading a large file.
func (p *Planner) DryRun(ctx context.Context, item state.Media, ask state.Conversion) (api.ConversionPlan, error) {
	d, err := p.prepare(ctx, &item, ask, true)
	if err != nil {
		return api.ConversionPlan{}, err
	}
	shown := api.ConversionPlan{OutputFormat: d.plan.Format.Name, Whole: d.whole, InputSize: item.Size(), InputSeconds: d.plan.Input.Duration}
	shown.FindsCRF = d.plan.EncodesVideo() && d.plan.FindsCRF()
	for _, track := range d.plan.Tracks {
		one := shownTrack(d.plan, track)
		if track.IsFile() {
			one.File = d.subtitles.names[track.Index-media.FirstFileTrack]
		}
		shown.Tracks = append(shown.Tracks, one)
	}
	for _, n := range append(d.notes, d.plan.ChannelNotes()...) {
		shown.Notes = append(shown.Notes, api.JobNote(n))
	}
	shown.Segments = d.count(state.Segment)
	if !ask.Estimate {
		need := p.demand(&item, d, d.size().LikelyParts())
		shown.Disk, shown.OtherDisks = need.Peak(1), need.Others
	}
	shown.Options, err = json.Marshal(d.plan.Options)
	return shown, err
}

// Outcomes returns for each conversion of an item what it is sure to lose, or why it is refused. They must have the same subtitle files.
// It reads no media, so a conversion can still be refused for what only samples show. Without an item, it checks only the options.
func (p *Planner) Outcomes(item *state.Media, asks []state.Conversion) (losses [][]api.JobNote, refusals []error) {
	losses, refusals = make([][]api.JobNote, len(asks)), make([]error, len(asks))
	if item == nil {
		for i, ask := range asks {
			refusals[i] = p.checkOptions(ask)
		}
		return losses, refusals
	}
	files := sync.OnceValues(func() (subtitleFiles, error) { return readSubtitleFiles(*item, asks[0]) })
	for i, ask := range asks {
		d, err := draftWithFiles(*item, ask, files)
		if err == nil {
			err = p.fitMesh(*item, d)
		}
		if err != nil {
			refusals[i] = UserError(err)
			continue
		}
		for _, n := range slices.Concat(d.notes, d.plan.ChannelNotes(), d.plan.ChosenDownmixNotes()) {
			if n.Lost {
				losses[i] = append(losses[i], api.JobNote(n))
			}
		}
	}
	return losses, refusals
}

// checkOptions returns why the mesh could convert no typical file as requested.
func (p *Planner) checkOptions(ask state.Conversion) error {
	r, err := parseRequest(ask)
	if err != nil {
		return UserError(err)
	}
	if _, err := p.AsPreset(ask); err != nil {
		return err
	}
	return p.checkEncoders(r)
}

// fitMesh is the part of [Planner.prepare] that depends on the nodes, and waits for nothing.
func (p *Planner) fitMesh(item state.Media, d *draft) error {
	if err := p.fitLevel(d); err != nil || p.cfg.Encoders == nil {
		return err
	}
	d.plan = d.plan.With(d.plan.ForEncoders(p.cfg.Encoders()))
	if err := d.describe(item); err != nil {
		return err
	}
	return p.fitEncoders(d)
}

func shownTrack(p plan.Plan, t plan.Track) api.PlannedTrack {
	shown := api.PlannedTrack{
		Type: t.Kind(), Number: plan.TrackNumber(p.Input, t), Default: t.Default, Forced: t.Forced,
		Language: t.Language, Title: t.Title, Source: api.TrackFormat{Codec: t.Codec, FPS: t.FPS, Channels: t.Channels},
		Action: string(t.Action), Reason: t.Reason.Code, ReasonText: t.Reason.Text,
	}
	shown.Source.Width, shown.Source.Height = t.Size()
	switch out := p.Video.Out; {
	case t.Action != plan.Encode:
	case t.Type == "video":
		shown.Output, shown.Filters = api.TrackFormat{Codec: p.Video.Codec.ID, Width: out.Width, Height: out.Height, FPS: out.FPS}, p.Video.Filters()
	case t.Type == "audio":
		shown.Output = api.TrackFormat{Codec: p.Audio.For(t.Stream).Codec.ID, Channels: p.Audio.ChannelsOf(t.Stream)}
	default:
		shown.Output.Codec = t.Encoder
		if p.Format.IsLadder() { // its MP4 is only a step
			shown.Output.Codec = "webvtt"
		}
	}
	return shown
}
