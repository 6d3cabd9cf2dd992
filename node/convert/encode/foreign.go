package encode

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"

	"malla/node/convert/check"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// These methods check an output that a machine has made which is not trusted. They complete the report with what they
// find themselves. Like all checks they find faults, but not a forgery that was made to pass them.

// CheckSegment checks the output of [Encoder.Segment]: its codec, its size, every timestamp, and some pictures.
func (e *Encoder) CheckSegment(ctx context.Context, t Task, x media.Index, s media.Segment, report *Report) error {
	a, err := e.begin(t)
	if err != nil {
		return err
	}
	if partOf(a).container == media.MOV {
		made, err := e.runner.ProbeOutput(ctx, a.Params)
		if err = cmp.Or(err, check.SegmentStream(a.plan, made)); err != nil {
			return err
		}
	}
	made, err := e.checkTimes(ctx, a, x, s)
	if err = cmp.Or(err, e.checkRungs(a)); err != nil {
		return err
	}
	report.Frames = int64(len(made.Times))
	if report.Complained || ffmpeg.Complains(report.Log, a.Info) { // older releases send only the log
		if err := e.check(a, report).findSegmentDamage(ctx, x, s); err != nil {
			return err
		}
	}
	defer os.Remove(a.extractFile())
	if a, err = a.withExtract(ctx, x, s); err != nil {
		return err
	}
	dir, err := makeWorkDir(a)
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	return pictureCheck{encoder: e, attempt: a, index: x, part: s, made: made}.run(ctx, dir, report)
}

// CheckConverted checks the output of [Encoder.Convert]: its format, its tracks and their times, and some pictures.
// Unlike Convert it takes no excuse for an output that ends early, because only reading the input could confirm one.
func (e *Encoder) CheckConverted(ctx context.Context, t Task, report *Report) error {
	a, err := e.begin(t)
	if err != nil {
		return err
	}
	if report.Output, err = e.runner.ProbeOutput(ctx, a.Params); err != nil {
		return err
	}
	if err := e.checkRungs(a); err != nil {
		return err
	}
	if a.Info.IsSpliced() { // its times are known only after joining
		a.Request = a.Request.WithoutCopying()
		return check.Output(a.planned().plan, report.Output)
	}
	c := check.Comparison{}
	if c.In, err = check.Describe(ctx, e.runner, a.Info, a.Paths()...); err != nil {
		return err
	}
	if c.Out, err = check.Describe(ctx, e.runner, report.Output, a.Output); err != nil {
		return err
	}
	a.Info, _ = withAudioTimes(a.plan, c.In)
	a, c.In.Info, c.Run.Frames = a.planned(), a.Info, report.Frames
	if c.Damage, err = e.check(a, report).findForeignDamage(ctx, c); err != nil {
		return err
	}
	notes, err := a.judgeForeign(c)
	if err != nil { // it may have fallen back to encoding
		a.Request = a.Request.WithoutCopying()
		a = a.planned()
		if notes, err = a.judgeForeign(c); err != nil {
			return err
		}
	}
	report.Notes = note.Add(report.Notes, append(notes, a.plan.Notes()...)...)
	return e.checkSpots(ctx, a)
}

func (a attempt) judgeForeign(c check.Comparison) ([]note.Note, error) {
	c.Plan, c.Kept = a.plan, a.tracks.AsEncoded("audio") // any track may have been mended
	notes, err := c.Judge()
	if short := check.Length(c.Plan, c.Out.Info); err == nil && short != nil {
		return nil, &ffmpeg.Error{Kind: ffmpeg.BadOutput, Msg: short.Error()}
	}
	// The input may have more channels after its start, which only the encoder has seen.
	return slices.DeleteFunc(notes, func(n note.Note) bool { return n.Code == note.ChannelsAdded.With().Code }), err
}

// checkSpots compares a few frames of a whole output with the frames of the input around their times. One of three may
// differ, because seeking is not exact in every file.
func (e *Encoder) checkSpots(ctx context.Context, a attempt) error {
	if a.tracks.Film() == nil {
		return nil
	}
	burns := a.plan.Video.Burned.Codec != ""
	a.Request.BurnSubtitles = ""
	a = a.planned()
	dir, err := makeWorkDir(a)
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	votes := 0
	for _, at := range a.spots() {
		pictures, _, err := e.thumbnails(ctx, a, dir, func(source, result string) []string { return a.spotArgs(at, source, result) })
		switch {
		case err != nil:
			return err
		case len(pictures.Source) == 0: // the video pauses there
		case check.ShowsOneOf(a.plan, pictures.Result, pictures.Source, burns):
			votes++
		default:
			votes--
		}
	}
	if votes < 0 {
		return check.WrongPictures("the frames that were compared are not in the input")
	}
	return nil
}

// spots returns the seconds of the output at which pictures are compared.
func (a attempt) spots() []float64 {
	film := a.tracks.Film()
	seconds := min(a.plan.Duration(), a.plan.Trimmed(cmp.Or(film.Duration, a.Info.Duration)))
	switch {
	case a.Info.Container.Uncuttable() == "":
	case a.plan.From != 0:
		return nil
	default: // it is decoded from its start
		seconds = min(seconds, 5)
	}
	return []float64{0.15 * seconds, 0.5 * seconds, 0.8 * seconds}
}

// spotArgs returns the arguments that write a thumbnail of the output at a second to result, and those of the input around it to source.
func (a attempt) spotArgs(at float64, source, result string) []string {
	margin := 0.3 + 1/cmp.Or(a.plan.Video.Out.FPS, media.DefaultFPS)
	from, seek := max(0, a.plan.From+at-margin), 0.0
	if a.Info.Container.Uncuttable() == "" {
		from, seek = 0, from
	} else {
		margin += 2 // its first frames may be missing
		from = max(0, at-margin)
	}
	part := plan.Part{Cut: fmt.Sprintf("trim=start=%s:end=%s,", ffmpeg.Number(from), ffmpeg.Number(from+2*margin))}
	raw := []string{ffmpeg.FPSModeFlag, "passthrough", "-threads", "1", "-f", "rawvideo"}
	return slices.Concat(ffmpeg.GlobalArgs(1),
		[]string{"-threads", "1", "-ss", ffmpeg.Number(seek), "-t", ffmpeg.Number(from + 2*margin)}, a.GuardArgs(), []string{"-i", a.Source()},
		[]string{"-threads", "1", "-ss", ffmpeg.Number(at)}, ffmpeg.OwnGuardArgs(a.plan.Format.Container, ffmpeg.DemuxerList),
		[]string{"-codec_whitelist", ffmpeg.MediaAndTextDecoders, "-i", "file:" + a.Output},
		[]string{"-map", ffmpeg.StreamSpec(a.Info.Main()), "-filter:v:0", a.plan.Video.Chain(part) + a.thumbnailFilter()}, raw, []string{"file:" + source},
		[]string{"-map", "1:V:0", "-vf", "null" + a.thumbnailFilter(), "-frames:v", "1"}, raw, []string{"file:" + result})
}
