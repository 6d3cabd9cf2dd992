package encode

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"malla/node/convert/check"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/subtitle"
	"malla/node/subtitles"
)

// When FFmpeg converts subtitles, it drops their positions and colours, prints drawn shapes as text, and cuts
// short those that overlap in MP4. It cannot convert closed captions either. Such tracks are
// extracted first, and the conversion reads them from files.

// mayNeedRewrite reports whether a track must be read to see if FFmpeg would convert it properly.
func mayNeedRewrite(s plan.Track, in check.Description) bool {
	if s.Encoder == "copy" || s.Codec == "mov_text" || s.IsCaptions() || s.IsOwnText() {
		return s.IsCaptions() || s.IsOwnText()
	}
	t, exact := in.TimesOf(s.Stream)
	for i := 1; i < len(t.Cues) && s.Encoder == "mov_text"; i++ {
		const rounding = 0.0005
		if t.Cues[i].From < t.Cues[i-1].To-rounding {
			return true
		}
	}
	return !exact || t.Styled || subtitles.Format(s.Stream) != "srt"
}

// subtitleDir returns the folder for rewritten subtitles.
func (a attempt) subtitleDir() string { return a.Output + ".subtitles" }

// rewriteSubtitles writes the tracks that need it to [attempt.subtitleDir], which the caller removes.
// It drops closed captions that have no text. The notes say if positions, colours or subtitles at a cut are lost.
func (e *Encoder) rewriteSubtitles(ctx context.Context, a attempt, in check.Description) (attempt, []note.Note, error) {
	a.subtitleFiles = map[int]string{}
	shown := a.cueRange()
	source := subtitles.Source{Dir: a.subtitleDir(), Input: append(a.GuardArgs(), "-i", a.Source()), Info: a.Info, Names: a.Inputs(), Urgency: a.Urgency,
		Paths: a.Paths(), Texts: a.Texts}
	for _, sub := range a.tracks.Subtitles() {
		if mayNeedRewrite(sub, in) || shown.mayOverrun(sub, in) {
			source.Tracks = append(source.Tracks, sub.Stream)
		}
	}
	var notes []note.Note
	cut, err := e.cutsUnreadCue(ctx, a, in, source.Tracks)
	if cut {
		notes = append(notes, note.CuesOutsideRange.With())
	}
	if err != nil || len(source.Tracks) == 0 {
		return a, notes, err
	}
	if err := os.MkdirAll(source.Dir, 0o700); err != nil {
		return a, nil, fmt.Errorf("write subtitles: %w", err)
	}
	beginPhaseOf(ctx, ffmpeg.Reading, a.Paths()...)
	tracks, err := subtitles.Read(ctx, e.runner, source)
	if err != nil {
		return a, nil, err
	}
	kept, moved, faded := a.tracks.Without("subtitle"), false, false
	for _, sub := range withCaptionChannels(a.tracks.Subtitles(), tracks) {
		if slices.ContainsFunc(subtitles.CuesOf(tracks[sub.Index]), shown.cueCrossesCut) {
			notes = note.Add(notes, note.CuesOutsideRange.With())
		}
		if copiesFile(sub) {
			kept, a.subtitleFiles[sub.Index] = append(kept, sub), filepath.Join(source.Dir, subtitles.FileName(sub.Stream))
			text, err := source.OwnText(ctx, sub.Stream)
			if err = cmp.Or(err, os.WriteFile(a.subtitleFiles[sub.Index], []byte(text), 0o600)); err != nil {
				return a, nil, fmt.Errorf("write subtitles: %w", err)
			}
			continue
		}
		selected := slices.DeleteFunc(slices.Clone(tracks[sub.Index]), shown.excludes)
		marked, coloured := subtitles.MarkColours(selected)
		if sub.Encoder != "mov_text" {
			marked = selected
		}
		cues := subtitles.CuesOf(marked)
		placed := slices.ContainsFunc(cues, func(c subtitles.Cue) bool { return c.Place != "" })
		differs := sub.IsCaptions() || sub.IsOwnText() || len(cues) < len(selected) ||
			slices.ContainsFunc(tracks[sub.Index], func(s subtitle.Cue) bool { return s.Drawn })
		differs = differs || sub.Codec == "webvtt" // FFmpeg keeps blank lines, at which players of SubRip stop reading
		differs = differs || slices.ContainsFunc(cues, func(c subtitles.Cue) bool { return shown.overruns(c.From.Seconds(), c.To.Seconds()) })
		cues = shown.cuesInside(cues, sub)
		if sub.Encoder == "mov_text" {
			joined := subtitles.OneAtATime(cues)
			differs = differs || coloured || !slices.EqualFunc(cues, joined, func(a, b subtitles.Cue) bool { return a.From == b.From && a.To == b.To })
			cues = joined
		} else {
			differs = differs || placed
		}
		if differs && len(cues) == 0 {
			if sub.IsCaptions() {
				continue
			}
			cues = []subtitles.Cue{{To: time.Millisecond, Text: "\u00a0"}} // MP4 omits an empty track, and the next would get its flags
		}
		if differs {
			a.subtitleFiles[sub.Index] = filepath.Join(source.Dir, subtitles.FileName(sub.Stream))
			if err := writeCues(a.subtitleFiles[sub.Index], sub.Encoder, cues); err != nil {
				return a, nil, fmt.Errorf("write subtitles: %w", err)
			}
		}
		kept = append(kept, sub)
		moved = moved || placed && sub.Encoder != "webvtt" && !sub.IsCaptions() && subtitles.Format(sub.Stream) != "ass" // which has a note of its own
		faded = faded || coloured && sub.Encoder != "mov_text"
	}
	if moved {
		notes = append(notes, note.PositionsMissing.With())
	}
	if faded {
		notes = append(notes, note.SubtitleColorsMissing.With())
	}
	a.tracks = kept
	return a, notes, nil
}

// withCaptionChannels adds a track for each further channel of closed captions that was read.
func withCaptionChannels(tracks []plan.Track, read map[int][]subtitle.Cue) []plan.Track {
	for n := 1; len(read[media.CaptionTrack.Index+n]) > 0; n++ {
		next := tracks[len(tracks)-1]
		next.Index, next.Title = next.Index+1, media.CaptionTrack.Title+" "+strconv.Itoa(n+1)
		tracks = append(slices.Clip(tracks), next)
	}
	return tracks
}

func writeCues(path, encoder string, cues []subtitles.Cue) error {
	switch encoder {
	case "webvtt":
		return os.WriteFile(path, []byte("WEBVTT\n"+subtitles.WebVTT(cues)), 0o600)
	case "mov_text":
		return os.WriteFile(path, []byte(subtitles.SubRip(cues, subtitles.ASSText)), 0o600)
	}
	return os.WriteFile(path, []byte(subtitles.SubRip(cues, subtitle.SubRipText)), 0o600)
}

// cuesInside returns the cues inside the requested range, on the clock of the other input.
func (r cueRange) cuesInside(cues []subtitles.Cue, sub plan.Track) (inside []subtitles.Cue) {
	at := func(seconds float64) time.Duration { return time.Duration(seconds*1000) * time.Millisecond }
	skipped, end := at(r.from), r.recordingEnd
	if !r.seeks {
		skipped = 0
	}
	if end == 0 && sub.IsCaptions() { // the last one may never be erased
		end = r.duration - r.from
	}
	for _, c := range cues {
		if end > 0 {
			c.To = min(c.To, at(r.from+end))
		}
		endsInside := r.to == 0 || c.To <= at(r.to+boundSlack)
		if c.From < c.To && c.From >= at(r.from) && endsInside {
			inside = append(inside, subtitles.Cue{From: c.From - skipped, To: c.To - skipped, Text: c.Text, Place: c.Place})
		}
	}
	return inside
}

// subtitleInputs returns the inputs with the rewritten subtitles. They follow those for the tags and the cover.
func subtitleInputs(a attempt) (args []string) {
	for _, sub := range a.tracks.Subtitles() {
		file, format := a.subtitleFiles[sub.Index], "srt"
		if file == "" {
			continue
		}
		if sub.Encoder == "webvtt" {
			format = sub.Encoder
		}
		var options []string
		if sub.Encoder == "mov_text" {
			options = subtitles.ASSTextArgs
		}
		if copiesFile(sub) {
			if format = subtitles.Format(sub.Stream); seekArgs(a) != nil {
				options = []string{"-itsoffset", ffmpeg.Number(-a.plan.From)}
			}
		}
		args = append(args, textInput(file, format, options...)...)
	}
	return args
}

// copiesFile reports whether a subtitle file goes into the output as it is. It is then trimmed like a track of the input.
func copiesFile(sub plan.Track) bool { return sub.IsFile() && sub.Encoder == spec.CopyCodec }

// textInput returns the arguments that read subtitles which malla has written.
func textInput(path, format string, options ...string) []string {
	return slices.Concat(ffmpeg.OwnGuardArgs(media.Container(format), format), options, []string{"-seek_timestamp", "1", "-i", "file:" + path})
}

// ownText returns the text of a track that FFmpeg cannot read from the input.
func (e *Encoder) ownText(ctx context.Context, a attempt, track media.Stream) (_ string, err error) {
	defer e.runner.FailOnPanic(&err)
	return subtitles.Source{Info: a.Info, Paths: a.Paths(), Texts: a.Texts}.OwnText(ctx, track)
}
