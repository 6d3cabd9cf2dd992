package encode

import (
	"context"
	"errors"
	"slices"

	"malla/node/convert/check"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// tracksToMend returns the stream indexes of audio that could be copied, but must be encoded. The check
// would find them too, but only after the video was encoded in vain.
func (e *Encoder) tracksToMend(ctx context.Context, a attempt, in check.Description) (indexes []int) {
	c := a.tracks
	if len(a.plan.Mendable(c)) == 0 {
		return nil
	}
	if in.Times == nil && c.Film() != nil && !c.Copied().Film { // the times of a fragmented file show in a copy
		a.bare, a.damage, a.input = true, nil, nil
		trial, err := e.convertWithFallback(ctx, a.withoutVideo(), func(ffmpeg.Progress) {})
		return slices.DeleteFunc(a.plan.Mendable(c), func(i int) bool { return err != nil || slices.Contains(trial.copiedSounds, i) })
	}
	for _, sound := range c.Sounds() {
		if c.Copies(sound) && !a.plan.KeepsGaps(sound) && in.IsUneven(sound) {
			indexes = append(indexes, sound.Index)
		}
	}
	return indexes
}

// fallback returns the attempt to make after err, and a note for the user. The zero note means
// that there is no fallback left.
func fallback(a attempt, err error) (attempt, note.Note) {
	var told *ffmpeg.Error
	if !errors.As(err, &told) || told.Unstarted && !a.needsCard() {
		return a, note.Note{}
	}
	if told.Kind == ffmpeg.TooLarge && a.plan.SizeMB != 0 && a.plan.Format.Kind == media.Audio && a.tracks.Cover() != nil && !a.bare {
		a.bare = true
		return a, note.CoverTooLarge.With()
	}
	if told.Kind == ffmpeg.TooLarge && a.plan.SizeMB != 0 && a.needsCard() { // software reaches lower rates
		a.Request = a.Request.On(spec.Software)
		return a, note.HardwareFailed.With()
	}
	switch told.Kind {
	case ffmpeg.TooLarge, ffmpeg.DiskFull, ffmpeg.TimeLimit, ffmpeg.Stalled, ffmpeg.NoEncoder, ffmpeg.NoFont, ffmpeg.Memory:
		return a, note.Note{}
	}
	if bad, ok := errors.AsType[*check.CopiedAudioError](err); ok && !a.plan.Verbatim {
		a.Findings.Mended = slices.Concat(a.Findings.Mended, []int{bad.Index})
		return a, note.AudioMended.With()
	}
	if a.needsCard() && !a.InsistsOnCard {
		a.Request = a.Request.On(spec.Software)
		return a, note.HardwareFailed.With()
	}
	if a.tracks.Copied().Film && !a.plan.MustCopyVideo() || len(a.plan.Audio.OptionalCopies(a.tracks)) > 0 {
		a.Request = a.Request.WithoutCopying()
		if len(a.plan.Audio.ForcedCopies(a.tracks)) > 0 && len(a.plan.Audio.OptionalCopies(a.tracks)) == 0 {
			return a, note.VideoCopyFailed.With()
		}
		if a.plan.MustCopyVideo() {
			return a, note.AudioMended.With()
		}
		return a, note.CopyFailed.With()
	}
	if extras := len(a.tracks.Subtitles())+len(a.tracks.Fonts()) > 0 || a.tracks.Cover() != nil; extras && !a.bare {
		a.bare = true
		return a, note.ExtrasFailed.With()
	}
	return a, note.Note{}
}

// withAudioTimes corrects the audio tracks of an input by their times. ffprobe gives a Matroska track
// that begins after the probed seconds the times of the file. And a track that ends before the
// requested range would be empty, so it is left out, with a note.
func withAudioTimes(p plan.Plan, in check.Description) (_ media.Info, notes []note.Note) {
	info := in.Info
	info.Streams = slices.Clone(info.Streams)
	for i, sound := range info.Streams {
		switch t, exact := in.TimesOf(sound); {
		case !sound.IsAudio() || !exact || t.End == 0:
		case !p.IsTrimmed() && t.Start > sound.Start+ffmpeg.SlackSeconds:
			info.Streams[i].Start, info.Streams[i].Duration = t.Start, t.End-t.Start
		case p.Format.Kind == media.Video && p.From > 0 && t.End <= p.From+min(0, in.StartTime()):
			info.Streams[i].Unused = media.Ended
			if slices.ContainsFunc(p.Tracks.Sounds(), func(kept media.Stream) bool { return kept.Index == sound.Index }) {
				notes = []note.Note{note.AudioOutsideRange.With()}
			}
		}
	}
	return info, notes
}
