package ffmpeg

import (
	"context"
	"errors"
	"os"
	"slices"

	"malla/node/media"
)

// Convert converts p.Input to p.Output, after checking the policy again. If progress is not nil, it
// is called about twice a second from one goroutine. Fraction is 1 only in the last call, after
// success.
//
// Convert checks the output against the input. It falls back from copying to encoding, from hardware
// to software, and to dropping subtitles, fonts and the cover; the report says so. It blocks until
// ffmpeg has exited, at most a second after ctx ends. After an error, which is an [*Error], an
// [*OptionError] or the context's, nothing is left at p.Output.
func (r *Runner) Convert(ctx context.Context, p Params, progress func(Progress)) (Report, error) {
	if err := r.checkEncoders(p.To.leastNeeds(p.Info)); err != nil {
		return Report{}, err
	}
	if p.To.UsesHardware() {
		p.Hardware, p.device = r.hardwareFor(p.To.video.codec)
	}
	return r.encode(ctx, p, progress)
}

// encode writes p.Output, with all streams or with everything but the video.
func (r *Runner) encode(ctx context.Context, p Params, progress func(Progress)) (Report, error) {
	p, err := r.checkPolicy(p)
	if err != nil {
		return Report{}, err
	}
	p, removeJoined, err := r.withJoinedInput(ctx, p)
	defer removeJoined()
	if err != nil {
		return Report{}, err
	}
	if p, err = r.withSourceData(ctx, p); err != nil {
		return Report{}, err
	}
	if p, err = r.withBurnText(ctx, p); err != nil {
		return Report{}, err
	}
	rising := &risingProgress{to: progress}
	report, err := r.convertWithFallback(ctx, p, rising.report)
	if err != nil {
		r.discard(p.Output)
		return report, err
	}
	done := rising.last
	done.Fraction, done.Bytes = 1, report.Bytes
	rising.report(done)
	return report, nil
}

// checkPolicy checks the policy again and limits the output's duration by it.
func (r *Runner) checkPolicy(p Params) (Params, error) {
	policy := r.policy.Load().ofAccepted(p.Info)
	if p.MaxSeconds <= 0 {
		p.MaxSeconds = policy.MaxDuration.Seconds()
	}
	return p, policy.Check(p.Info)
}

// convertWithFallback tries one fallback after another until the conversion succeeds or none is left.
func (r *Runner) convertWithFallback(ctx context.Context, p Params, progress func(Progress)) (Report, error) {
	if _, _, err := prepare(p); err != nil {
		return Report{}, err
	}
	in, err := r.describe(ctx, p.Info, append([]string{p.Input}, p.More...)...)
	if err != nil {
		return Report{}, err
	}
	if err := r.scanInput(ctx, &p); err != nil {
		return Report{}, err
	}
	if err := r.checkCopiedTimes(ctx, p); err != nil {
		return Report{}, err
	}
	if p.scan.AACChanges && p.To.mustCopyAudio() && p.To.format.container != media.AAC {
		return Report{}, &Error{Kind: Unfit, Msg: "The AAC audio changes its format midway, so it cannot be copied. Convert it without the audio_codec copy."}
	}
	if p.scan.AACChanges && p.To.mayMend() {
		p.To.mended = p.To.copiedTracks(p.Info)
	}
	defer os.RemoveAll(p.subtitleDir())
	var retreats []string
	p.Info, retreats = p.To.withAudioTimes(in)
	in.Info, p.To.times = p.Info, in.tracks
	if uneven := r.tracksToMend(ctx, p, in); len(uneven) > 0 {
		p.To.mended, retreats = uneven, append(retreats, noteMended)
	}
	for {
		whole, s, err := prepare(p)
		if err != nil {
			return Report{}, err
		}
		work := passes{runner: r, p: whole, streams: whole.streamMap(s), progress: progress}
		if err = work.rewriteSubtitles(ctx, s, in); err == nil {
			err = work.run(ctx, s)
		}
		c, report := work.streams, work.report
		report.Copied, report.copiedSounds = c.Copied, c.copiedSounds
		report.Notes = slices.Concat(c.Notes, c.styleNotes(), retreats, report.Notes)
		if err == nil {
			err = r.completeTags(p, &report)
		}
		if err == nil {
			err = r.check(ctx, whole, comparison{to: s, kept: c, in: in}, &report)
		}
		less, note := fallback(p, c, err)
		if note == "" || ctx.Err() != nil {
			return report, err
		}
		r.log.InfoContext(ctx, "retrying the conversion with a fallback", "err", err, "why", note)
		p, retreats = less, slices.Compact(append(retreats, note))
	}
}

const noteMended = "The audio has gaps or overlaps, so it was encoded again to stay in sync."

// mayMend reports whether audio with gaps may be encoded instead of copied.
func (s Conversion) mayMend() bool { return !s.verbatim && !s.mustCopyAudio() }

// tracksToMend returns the stream indexes of audio that could be copied, but must be encoded. The check
// would find them too, but only after the video was encoded in vain.
func (r *Runner) tracksToMend(ctx context.Context, p Params, in description) (indexes []int) {
	c := p.streamMap(p.To)
	if len(c.copiedSounds) == 0 || !p.To.mayMend() {
		return nil
	}
	if in.tracks == nil && c.Film != nil && !c.Copied.Film { // the times of a fragmented file show in a copy
		p.skipVideo, p.Bare = true, true
		trial, err := r.convertWithFallback(ctx, p, func(Progress) {})
		return slices.DeleteFunc(c.copiedSounds, func(i int) bool { return err != nil || slices.Contains(trial.copiedSounds, i) })
	}
	for _, sound := range c.Sounds {
		if c.copies(sound) && in.isUneven(sound) {
			indexes = append(indexes, sound.Index)
		}
	}
	return indexes
}

// fallback returns the parameters to try after err, and a note for the user. An empty note means
// that there is no fallback left.
func fallback(p Params, c StreamMap, err error) (Params, string) {
	var told *Error
	if !errors.As(err, &told) || told.unstarted && p.Hardware == "" {
		return p, ""
	}
	if told.Kind == TooLarge && p.To.sizeMB != 0 && p.To.format.Kind == media.Audio && c.Cover != nil && !p.Bare {
		p.Bare = true
		return p, "The cover art was left out, because it does not fit in the requested size."
	}
	switch told.Kind {
	case TooLarge, DiskFull, TimeLimit, Stalled, NoEncoder, Memory:
		return p, ""
	}
	if len(told.badSounds) > 0 && p.To.mayMend() {
		p.To.mended = slices.Concat(p.To.mended, told.badSounds)
		return p, noteMended
	}
	if p.Hardware != "" {
		p.Hardware, p.To.encoder, p.To.options.Encoder = "", software, ""
		return p, "The hardware encoder failed, so the video was encoded in software."
	}
	if c.Copied.Film || len(c.copiedSounds) > 0 && !p.To.mustCopyAudio() {
		p.To.copy, p.To.options.Copy = copyNever, copyNever
		if p.To.mustCopyAudio() {
			return p, "Copying the video failed, so it was encoded."
		}
		return p, "Copying without encoding failed, so everything was encoded."
	}
	if extras := len(c.Subtitles)+len(c.Fonts) > 0 || c.Cover != nil; extras && !p.Bare {
		p.Bare = true
		return p, "Subtitles, fonts and cover art were left out, because the conversion failed with them."
	}
	return p, ""
}

// A risingProgress forwards progress and keeps it from decreasing across attempts.
type risingProgress struct {
	to   func(Progress) // may be nil
	last Progress
}

func (r *risingProgress) report(p Progress) {
	p.Fraction = max(p.Fraction, r.last.Fraction)
	r.last = p
	if r.to != nil {
		r.to(p)
	}
}
