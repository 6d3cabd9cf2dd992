package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"malla/node/media"
)

// A comparison holds the input and the output of a conversion, described in the same way. Its
// methods are pure.
type comparison struct {
	to      Conversion
	kept    StreamMap // what the output should have
	in, out description
	shift   float64 // seconds that were added to the output's timestamps
	joined  bool    // the output is that of [Runner.Assemble]
}

// check compares the output with the input, and adds the differences to the report's notes. It
// returns [ErrBadOutput] if the output is of no use, or if encoding what was copied may mend it.
func (r *Runner) check(ctx context.Context, p Params, c comparison, report *Report) (err error) {
	info := media.Info{}
	if p.skipVideo {
		if info = c.nonVideoInfo(); info.Container == tagsOnly {
			return nil
		}
		c.shift = float64(nonVideoTarget(c.to, c.kept).shift) / 1e6
	} else {
		if info, err = r.Describe(ctx, p, Report{}); err != nil {
			return err
		}
		report.made = &info
	}
	if c.out, err = r.describe(ctx, info, p.Output); err != nil {
		return err
	}
	report.Checking = c.in.took + c.out.took
	if c.joined {
		c.kept.Sounds = c.grownSounds()
		c.out.Size = 0 // [Budget.Refit] judges it, and keeps most segments
	}
	notes, err := c.judge(*report, !p.skipVideo)
	if err == nil && p.Score && c.kept.Copied.Sound && c.to.mustCopyAudio() {
		notes = append(notes, r.compareAudio(ctx, p, c)...)
	}
	for _, note := range append(notes, c.tagNotes(p.Retag)...) {
		if !slices.Contains(report.Notes, note) {
			report.Notes = append(report.Notes, note)
		}
	}
	return err
}

// checkJoined is [Runner.check] for the output of [Runner.Assemble], which has no input to read.
// [Runner.Audio] has compared the times and the tags of its output with the input.
func (r *Runner) checkJoined(ctx context.Context, p Params, j Join, report *Report) error {
	c := comparison{to: p.To, kept: p.To.mapStreams(p.Info), in: description{Info: p.Info}}
	copied := c.nonVideoInfo()
	c.kept.Copied, c.kept.copiedSounds = Copying{}, nil
	rest, err := r.describe(ctx, c.nonVideoInfo(), j.Rest)
	if err != nil {
		return err
	}
	c.in.tags, c.joined = rest.tags, true
	if err := r.check(ctx, p, c, report); err != nil || !p.Score || !p.To.mustCopyAudio() || len(c.kept.Sounds) == 0 {
		return err
	}
	copied.Size = p.Info.Size // for the time limit
	c.kept.Sounds, c.out.Info = copied.Streams[:len(c.kept.Sounds)], *report.made
	report.Notes = append(report.Notes, r.compareAudio(ctx, Params{Input: j.Rest, Output: p.Output, Info: copied, Urgency: p.Urgency}, c)...)
	return nil
}

// nonVideoInfo returns what is known about the output of [Runner.Audio] without probing it.
func (c comparison) nonVideoInfo() media.Info {
	info := media.Info{Container: nonVideoTarget(c.to, c.kept).container, Tags: c.in.Tags}
	for i, sound := range c.kept.Sounds {
		if !c.kept.copies(sound) {
			sound = media.Stream{Type: sound.Type}
		}
		sound.Index, sound.Start, sound.Duration = i, 0, 0
		info.Streams = append(info.Streams, sound)
	}
	for _, sub := range c.kept.Subtitles {
		info.Streams = append(info.Streams, media.Stream{Index: len(info.Streams), Type: sub.Type})
	}
	return info
}

// judge implements [Runner.check]. If the output is not whole, it is that of [Runner.Audio], of which
// only the times are known.
func (c comparison) judge(report Report, whole bool) (notes []string, err error) {
	copied, short := c.kept.Copied, false
	if whole {
		c.out.Streams = c.withEmptySounds()
		if copied.Film || copied.Sound && !c.to.mustCopyAudio() {
			err = c.to.checkCopy(c.in.Info, c.out.Info, copied, report.Frames)
		} else if err = c.to.CheckOutput(c.in.Info, c.out.Info); errors.Is(err, ErrShort) {
			notes, short, err = []string{err.Error()}, true, nil // a damaged input is converted as far as possible
		}
		if err != nil {
			return nil, err
		}
		notes = append(notes, c.differences()...)
	}
	if report.Lowered > 0 {
		notes = append(notes, fmt.Sprintf("The volume was lowered by %.1f dB, because the peaks were above full scale.", report.Lowered))
	}
	damaged := report.Log != ""
	for _, f := range c.flaws() {
		bad := &Error{Kind: BadOutput, Msg: "The output does not match the input. " + f.text, Log: report.Log}
		switch {
		case f.of.Type == "audio" && c.kept.copies(f.of) && !c.to.mustCopyAudio():
			bad.badSounds = []int{f.of.Index}
			return nil, bad
		case f.grave && !damaged, f.of.Type == "video" && copied.Film:
			return nil, bad
		case !short:
			notes = append(notes, f.text)
		}
	}
	return notes, nil
}

// withEmptySounds returns the output's streams, in which an empty audio track counts as present if
// the input may have nothing for it. [comparison.endFlaws] finds those that should have sound.
func (c comparison) withEmptySounds() []media.Stream {
	all := slices.Clone(c.out.Streams)
	for i, s := range all {
		if s.Type == "audio" && s.Unused == media.Empty && (len(c.in.tracks) > 0 || c.to.from != 0 || c.to.to != 0) {
			all[i].Unused = ""
		}
	}
	return all
}

// A streamPair is a stream of the input and what became of it.
type streamPair struct {
	name    string // for the start of a sentence, such as "Audio track 2"
	in, out media.Stream
}

// trackLabel names one of several tracks of a type, for the start of a sentence.
func trackLabel(kind string, i, of int) string {
	if of == 1 {
		return "The " + kind + " track"
	}
	return fmt.Sprintf("%s track %d", strings.ToUpper(kind[:1])+kind[1:], i+1)
}

// pairs matches the streams that should be kept with those of the output. It skips a type of
// which some are missing, since it cannot tell which.
func (c comparison) pairs() (all []streamPair) {
	for _, kind := range []string{"video", "audio", "subtitle"} {
		in, out := c.streams(kind)
		for i := 0; i < len(in) && len(in) <= len(out); i++ {
			all = append(all, streamPair{trackLabel(kind, i, len(in)), c.to.trimmedSound(in[i], out[i]), out[i]})
		}
	}
	return all
}

// streams returns the streams of a type that the output should have, and those that it has.
func (c comparison) streams(kind string) (in, out []media.Stream) {
	in = slices.Concat(c.kept.Sounds, c.kept.Fonts)
	if c.kept.Film != nil {
		in = append(in, *c.kept.Film)
	}
	for _, sub := range c.kept.Subtitles {
		if !sub.isCaptions() { // they count as a part of the video
			in = append(in, sub.Stream)
		}
	}
	other := func(s media.Stream) bool { return s.Type != kind || s.Cover }
	return slices.DeleteFunc(in, other), slices.DeleteFunc(slices.Clone(c.out.Streams), other)
}
