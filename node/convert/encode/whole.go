package encode

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"

	"malla/node/convert/check"
	"malla/node/convert/note"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Convert converts the input to the output, after checking the policy again. If progress is not nil, it
// is called about twice a second from one goroutine. Fraction is 1 only in the last call, after
// success.
//
// Convert checks the output against the input. It falls back from copying to encoding, from hardware
// to software, and to dropping subtitles, fonts and the cover; the report says so. It blocks until
// ffmpeg has exited, at most a second after ctx ends. After an error, which is an [*ffmpeg.Error], an
// [*spec.OptionError] or the context's, no output is left.
func (e *Encoder) Convert(ctx context.Context, t Task, progress func(ffmpeg.Progress)) (Report, error) {
	a, err := e.begin(t)
	if err != nil {
		return Report{}, err
	}
	if err := e.runner.CheckEncoders(besidesCard(a.plan, a.plan.Needs().Least)); err != nil {
		return Report{}, err
	}
	notes, err := e.TrySettings(ctx, a.plan)
	if err != nil {
		return Report{}, err
	}
	if a.plan.Video.PerScene {
		notes = note.Add(slices.Clip(notes), note.OneCRF.With())
	}
	defer rungsOf(a).remove()
	report, err := e.encode(ctx, a, progress)
	report.Notes = note.Add(report.Notes, notes...)
	if err != nil {
		return report, err
	}
	if err = e.collectRungs(a, &report); err != nil {
		e.runner.Discard(a.Output)
	}
	return report, err
}

// encode writes the output, with all streams or with everything but the video.
func (e *Encoder) encode(ctx context.Context, a attempt, progress func(ffmpeg.Progress)) (Report, error) {
	a, removeJoined, err := e.withOrdinaryInput(ctx, a)
	defer removeJoined()
	if err != nil {
		return Report{}, err
	}
	if a, err = e.withSourceData(ctx, a); err != nil {
		return Report{}, err
	}
	if a, err = e.withChapters(ctx, a); err != nil {
		return Report{}, err
	}
	if a, err = e.withBurnText(ctx, a); err != nil {
		return Report{}, err
	}
	a.damage, a.input = &damageSearch{}, &inputTimes{}
	rising := &risingProgress{to: progress}
	report, err := e.convertWithFallback(ctx, a, rising.report)
	if errors.Is(err, errTimesMatter) {
		e.runner.Logger().InfoContext(ctx, "starting a copy again", "why", err)
		rising = &risingProgress{to: progress}
		report, err = e.convertWithFallback(ctx, a, rising.report)
	}
	if err != nil {
		e.runner.Discard(a.Output)
		return report, err
	}
	done := rising.last
	done.Fraction, done.Bytes = 1, report.Bytes
	rising.report(done)
	return report, nil
}

// convertWithFallback tries one fallback after another until the conversion succeeds or none is left.
func (e *Encoder) convertWithFallback(ctx context.Context, a attempt, progress func(ffmpeg.Progress)) (Report, error) {
	if err := a.validate(); err != nil {
		return Report{}, err
	}
	in, follows, err := e.describeInput(ctx, a)
	if err != nil {
		return Report{}, err
	}
	if err := e.runner.ScanInput(ctx, &a.Params); err != nil {
		return Report{}, err
	}
	if err := e.checkCopiedTimes(ctx, a); err != nil {
		return Report{}, err
	}
	if a.Scan.AACChanges && len(a.plan.Audio.ForcedCopies(a.plan.Tracks)) > 0 && a.plan.Format.Container != media.AAC {
		return Report{}, &ffmpeg.Error{Kind: ffmpeg.Unfit, Msg: "The AAC audio changes its format midway, so it cannot be copied. Convert it without the audio_codec copy."}
	}
	if a.Scan.AACChanges {
		a.Findings.Mended = a.plan.Mendable(a.plan.Tracks)
	}
	defer os.RemoveAll(a.subtitleDir())
	var retreats []note.Note
	first := a.planned()
	a.Info, retreats = withAudioTimes(a.plan, in)
	in.Info, a.times = a.Info, in.Times
	if uneven := e.tracksToMend(ctx, a.planned(), in); len(uneven) > 0 {
		a.Findings.Mended, retreats = uneven, append(retreats, note.AudioMended.With())
	}
	for roomy := true; ; {
		if a = a.planned(); roomy {
			a.room = a.indexRoom()
		}
		if err := a.validate(); err != nil {
			return Report{}, err
		}
		tried, styles, err := e.rewriteSubtitles(ctx, a, in)
		work := passes{encoder: e}
		run := func(ctx context.Context, ahead *leader) error {
			work.asked = ahead.watch(progress)
			return work.runJoined(ctx, &tried)
		}
		switch {
		case err != nil:
		case follows:
			in, err = e.whileFollowing(ctx, first, in, run)
			a.times, tried.times, follows = in.Times, in.Times, false
		default:
			err = run(ctx, nil)
		}
		if errors.Is(err, errTimesMatter) {
			return Report{}, err
		}
		report := work.report
		report.Copied, report.copiedSounds = a.tracks.Copied(), a.plan.Audio.OptionalCopies(a.tracks)
		report.Notes = note.Add(slices.Concat(a.plan.Notes(), a.plan.Tracks.CopyNotes(), styles, retreats), report.Notes...)
		if err == nil {
			beginPhaseOf(ctx, ffmpeg.Checking, a.Output)
			err = e.edit(a, &report).fixFrameRate(false)
		}
		if err == nil {
			err = e.edit(a, &report).completeTags()
		}
		if err == nil {
			err = e.check(tried, &report).compare(ctx, check.Comparison{Plan: a.plan, Kept: tried.tracks, In: in})
		}
		if err == nil {
			err = e.check(tried, &report).silence(ctx)
		}
		mayLackRoom := (err != nil && !errors.Is(err, ffmpeg.ErrCardFailed)) || strings.Contains(report.Log, roomTooSmall) // FFmpeg may only log it
		if a.room > 0 && mayLackRoom && ctx.Err() == nil {
			a.room, roomy = 0, false
			continue
		}
		if err != nil && ctx.Err() == nil && len(tried.joined) > 0 {
			e.runner.Logger().InfoContext(ctx, "encoding the audio without its pieces", "err", err)
			a.Sounds = nil
			continue
		}
		if bad, ok := errors.AsType[*silenceError](err); ok && ctx.Err() == nil {
			e.runner.Logger().InfoContext(ctx, "encoding an audio track without its timestamps", "err", err)
			a.Findings.Untimed = slices.Concat(a.Findings.Untimed, []int{bad.index})
			continue
		}
		less, why := fallback(tried, err)
		if why.Code == "" || ctx.Err() != nil {
			return report, err
		}
		e.runner.Logger().InfoContext(ctx, "retrying the conversion with a fallback", "err", err, "why", why.Text)
		a, retreats = less, note.Add(retreats, why)
	}
}

// runJoined writes the output with the audio pieces that fit. It leaves the tracks that were written, and those pieces, in a.
func (p *passes) runJoined(ctx context.Context, a *attempt) error {
	e := p.encoder
	a.joined = e.joinSounds(ctx, *a)
	err := e.onCard(ctx, *a, ffmpeg.WholeVideo, func(on attempt) (err error) {
		a.tracks, err = p.runChecked(ctx, on)
		return err
	})
	for _, joined := range a.joined {
		e.runner.Discard(joined.path)
	}
	return err
}
