package convert

import (
	"context"
	"encoding/json"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert/plan"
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
		shown.Tracks = append(shown.Tracks, shownTrack(d.plan, track))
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
	}
	return shown
}
