package encode

import (
	"context"
	"errors"
	"slices"

	"malla/node/convert/check"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// An outputCheck compares what an attempt has written with its input, and adds what it finds to the report.
type outputCheck struct {
	encoder *Encoder
	attempt attempt
	report  *Report
}

func (e *Encoder) check(a attempt, report *Report) outputCheck {
	return outputCheck{encoder: e, attempt: a, report: report}
}

// compare compares the output with the input, and adds the differences to the report's notes. It
// returns [ffmpeg.ErrBadOutput] if the output is of no use, or if encoding what was copied may mend it.
func (o outputCheck) compare(ctx context.Context, c check.Comparison) (err error) {
	a, report := o.attempt, o.report
	c.NonVideo, c.Run, c.Lowered = a.skipVideo, report.Result, report.Lowered
	c.Cuts = max(c.Cuts, a.Scan.Skipped)
	c.ShownChapters = report.header.Chapters
	info := nonVideoInfo(a)
	switch {
	case a.skipVideo && info.Container == tagsOnly:
		_, err = o.findDamage(ctx, c)
		return err
	case a.skipVideo:
		c.Shift = float64(nonVideoTarget(a).shift) / 1e6
	default:
		if info, err = o.encoder.runner.ProbeOutput(ctx, a.Params); err != nil {
			return err
		}
		report.Output = info
	}
	if c.Out, err = check.Describe(ctx, o.encoder.runner, info, a.Output); err != nil {
		return err
	}
	report.Checking = c.In.Took + c.Out.Took
	if c.Damage, err = o.findDamage(ctx, c); err != nil {
		return err
	}
	if c, err = o.withTrueLength(ctx, c); err != nil {
		return err
	}
	notes, err := c.Judge()
	report.Notes = note.Add(report.Notes, append(notes, c.TagNotes(a.Retag)...)...)
	if err != nil {
		return err
	}
	return o.ceiling(ctx)
}

// withTrueLength measures the input if the output is not as long as its header says, and nothing else is amiss. The
// output is then judged by the packets.
func (o outputCheck) withTrueLength(ctx context.Context, c check.Comparison) (check.Comparison, error) {
	mismatch := check.Length(c.Plan, c.Out.Info)
	damaged := c.Damage.EndsBadly || len(c.Damage.Spots) > 0 || c.Cuts > 0
	explained := errors.Is(mismatch, ffmpeg.ErrShort) && damaged
	split := c.Joined || c.NonVideo
	if mismatch == nil || explained || split {
		return c, nil
	}
	measured, clean, err := o.encoder.runner.Remeasure(ctx, o.attempt.Params)
	p := plan.Revised(c.Plan.Request, o.attempt.read.withCover(measured), c.Plan.Findings)
	if err != nil || !clean || check.Length(p, c.Out.Info) != nil {
		return c, err
	}
	if errors.Is(mismatch, ffmpeg.ErrShort) {
		o.report.Notes = append(o.report.Notes, c.HeaderNotes()...)
	}
	c.Plan, c.In.Info = p, measured
	return c, nil
}

// compareJoined is [outputCheck.compare] for the output of [Encoder.Assemble], which has no input to read.
// [Encoder.Audio] has compared the times and the tags of its output with the input.
func (o outputCheck) compareJoined(ctx context.Context, x media.Index, j Join) error {
	o.attempt.tracks = o.attempt.tracks.AsEncoded("audio") // any track may have been mended
	a := o.attempt
	tags, err := check.TagNames(ctx, o.encoder.runner, nonVideoInfo(a), j.file(j.Rest))
	if err != nil {
		return err
	}
	c := check.Comparison{Plan: a.plan, Kept: a.tracks, In: check.Description{Info: a.Info, TagNames: tags}, Joined: true}
	c.Damage.Spots = j.Damage
	if jumps := x.MPEG.Jumps; len(jumps) > 0 {
		c.Cuts = -float64(jumps[len(jumps)-1].Shift) * x.TimeBase.Float()
	}
	return o.compare(ctx, c)
}

// assembly describes the joined output for the check of its timestamps.
func (a attempt) assembly(x media.Index, j Join) check.Assembly {
	joined := check.Assembly{
		Output: check.File{Paths: ffmpeg.OwnFile{a.Output}, Container: a.plan.Format.Container}, Tracks: a.tracks,
		Index: x, Frames: media.Segment{From: j.Segments[0].From, To: j.Segments[len(j.Segments)-1].To},
	}
	if rest := nonVideoTarget(a); rest.container != tagsOnly {
		joined.Rest, joined.Shift = check.File{Paths: j.file(j.Rest), Container: rest.container}, float64(rest.shift)/1e6
	}
	return joined
}

// beginJoinedCheck announces the passes of [check.Assembly.Verify] and [outputCheck.compareJoined].
func (a attempt) beginJoinedCheck(ctx context.Context, j Join) {
	paths := slices.Concat([]string{a.Output, a.Output}, j.file(j.Rest))
	if a.tracks.CopiesTrueHD() {
		paths = append(paths, a.Output)
	}
	beginPhaseOf(ctx, ffmpeg.Checking, paths...)
}

// nonVideoInfo returns what is known about the output of [Encoder.Audio] without probing it.
func nonVideoInfo(a attempt) media.Info {
	info := media.Info{Container: nonVideoTarget(a).container, Tags: a.Info.Tags}
	info.Duration = a.plan.Duration() + float64(nonVideoTarget(a).shift)/1e6 // or a gap would look like a damaged timestamp
	for i, sound := range a.tracks.Sounds() {
		if !a.tracks.Copies(sound) {
			sound = media.Stream{Type: sound.Type}
		}
		sound.Index, sound.Start, sound.Duration = i, 0, 0
		info.Streams = append(info.Streams, sound)
	}
	for _, sub := range a.tracks.Subtitles() {
		info.Streams = append(info.Streams, media.Stream{Index: len(info.Streams), Type: sub.Type})
	}
	return info
}
