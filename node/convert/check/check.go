// Package check compares a result with its input and its plan. A difference becomes a note, or an error if the
// result is of no use. It changes no file.
package check

import (
	"cmp"
	"errors"
	"slices"

	"malla/node/convert/damage"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A Comparison holds the input and the output of a conversion, described in the same way. Its
// methods are pure.
type Comparison struct {
	Plan     plan.Plan
	Kept     plan.Tracks // what the output should have
	In, Out  Description
	Shift    float64 // seconds that were added to the output's timestamps
	Cuts     float64 // seconds that the clock of an MPEG stream skips, as where adverts were cut out
	Joined   bool    // the output was assembled from segments
	NonVideo bool    // the output has everything but the video, and only its times are known

	ShownChapters *int // see [media.Header].Chapters

	Run     ffmpeg.Result   // that wrote the output
	Damage  damage.Findings // in the input, if there was a reason to look for it
	Lowered float64         // decibels by which it lowered the audio
}

// Judge returns notes about the differences. The error is [ffmpeg.ErrBadOutput] if the output is of no use, or if
// encoding what was copied may mend it.
func (c Comparison) Judge() (notes []note.Note, err error) {
	if c.Joined {
		c.Kept = c.Kept.WithSounds(c.grownSounds())
		c.Out.Size = 0 // [plan.Budget.Refit] judges it, and keeps most segments
	}
	copied, short := c.Kept.Copied(), false
	if !c.NonVideo {
		c.Out.Streams = c.withEmptySounds()
		strict := copied.Film && !c.Plan.MustCopyVideo() || copied.Sound && len(c.Plan.Audio.OptionalCopies(c.Kept)) > 0
		if strict {
			err = checkCopy(c.Plan, c.Out.Info, copied, c.Run.Frames)
		} else {
			err = cmp.Or(checkEditList(c.Plan, c.Out.Info, copied, c.Run.Frames), Output(c.Plan, c.Out.Info))
		}
		if errors.Is(err, ffmpeg.ErrShort) && (!strict || c.Damage.EndsBadly || c.isExplained(damage.Merge(c.Damage.Spots))) {
			short, err = true, nil // a damaged input is converted as far as possible
		}
		if err != nil {
			return nil, err
		}
		notes = c.damageNotes(short)
		short = short && len(notes) > 0
		notes = append(notes, c.differences()...)
	}
	if c.Lowered > 0 {
		notes = append(notes, note.VolumeLowered.With(note.Decimal(c.Lowered, 1)))
	}
	damaged := c.Run.Complained || len(c.Damage.Spots) > 0
	for _, f := range c.flaws() {
		bad := &ffmpeg.Error{Kind: ffmpeg.BadOutput, Msg: "The output does not match the input. " + f.note.Text, Log: c.Run.Log}
		switch {
		case f.of.Type == "audio" && c.Kept.Copies(f.of) && !c.Plan.Audio.MustCopy(f.of):
			return nil, &CopiedAudioError{bad, f.of.Index}
		case f.grave && !damaged, f.of.Type == "video" && copied.Film && !c.Plan.MustCopyVideo():
			return nil, bad
		case !short:
			notes = append(notes, f.note)
		}
	}
	return notes, nil
}

// withEmptySounds returns the output's streams, in which an empty audio track counts as present if
// the input may have nothing for it. [Comparison.endFlaws] finds those that should have sound.
func (c Comparison) withEmptySounds() []media.Stream {
	all := slices.Clone(c.Out.Streams)
	for i, s := range all {
		if s.Type == "audio" && s.Unused == media.Empty && (len(c.In.Times) > 0 || c.Plan.From != 0 || c.Plan.To != 0) {
			all[i].Unused = ""
		}
	}
	return all
}

// pairs matches the streams that should be kept with those of the output. It skips a type of
// which some are missing, since it cannot tell which.
func (c Comparison) pairs() (all []plan.StreamPair) {
	for _, kind := range []string{"video", "audio", "subtitle"} {
		in, out := c.streams(kind)
		for i := 0; i < len(in) && len(in) <= len(out); i++ {
			all = append(all, plan.StreamPair{Name: note.Track(kind, i, len(in)), In: trimmedSound(c.Plan, in[i], out[i]), Out: out[i]})
		}
	}
	return all
}

// streams returns the streams of a type that the output should have, and those that it has.
func (c Comparison) streams(kind string) (in, out []media.Stream) {
	in = slices.Concat(c.Kept.Sounds(), c.Kept.Fonts())
	if c.Kept.Film() != nil {
		in = append(in, *c.Kept.Film())
	}
	for _, sub := range c.Kept.Subtitles() {
		if !sub.IsCaptions() { // they count as a part of the video
			in = append(in, sub.Stream)
		}
	}
	other := func(s media.Stream) bool { return s.Type != kind || s.Cover }
	return slices.DeleteFunc(in, other), slices.DeleteFunc(slices.Clone(c.Out.Streams), other)
}
