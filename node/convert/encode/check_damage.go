package encode

import (
	"context"
	"io"
	"os"
	"slices"

	"malla/node/convert/check"
	"malla/node/convert/damage"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// FFmpeg's errors have no times, and many are harmless. So a conversion only raises a suspicion, and package damage then
// reads the input again. An intact file is read once.

// A damageSearch keeps what one attempt has found for the next.
type damageSearch struct {
	decoded  *damage.Findings // nil: not yet
	outages  []damage.Spot
	searched bool // for outages
}

// findDamage returns the damage in what an attempt has read, and adds it to the report.
func (o outputCheck) findDamage(ctx context.Context, c check.Comparison) (found damage.Findings, err error) {
	a := o.attempt
	search := a.damage
	if search == nil {
		return c.Damage, nil
	}

	bounded := o.withLongestPause(c)
	if search.decoded == nil && (o.report.Complained || lostFrames(bounded) || o.copiesZeros(ctx)) {
		beginPhaseOf(ctx, ffmpeg.Checking, a.Paths()...)
		scope := o.damageScope()
		scope.Times = bounded.In.Times
		if found, err = o.decodeForDamage(ctx, scope); err != nil {
			return found, err
		}
		search.decoded = &found
	}
	if search.decoded != nil {
		found = *search.decoded
	}

	in, err := ffmpeg.OpenMultiFile(ctx, a.Paths())
	if err != nil {
		return found, err
	}
	defer in.Close()
	file := io.NewSectionReader(in, 0, in.Size)

	suspect := search.decoded != nil || mayHaveOutage(a, c.In) || mayHaveSkipped(a, c)
	if !search.searched && a.plan.Format.Kind == media.Video && suspect {
		ffmpeg.BeginPhase(ctx, ffmpeg.Checking, in.Size)
		search.outages, err = damage.Outages(ctx, o.encoder.runner, a.Params, file)
		if err != nil {
			return found, err
		}
		search.searched = true
	}

	unwritten, err := damage.Unwritten(ctx, o.encoder.runner, a.Params, file)
	outages := search.outages
	if seekArgs(a) != nil {
		outages = damage.AfterSeek(outages, a.plan.From)
	}
	found.Spots = spotsWithin(slices.Concat(found.Spots, outages, unwritten), a.plan.From, a.plan.To)
	o.report.Damage = damage.Merge(found.Spots)
	return found, err
}

// findForeignDamage is [outputCheck.findDamage] for an output from another machine, whose release may not look for damage.
func (o outputCheck) findForeignDamage(ctx context.Context, c check.Comparison) (damage.Findings, error) {
	a, report := &o.attempt, o.report
	if err := o.encoder.runner.ScanInput(ctx, &a.Params); err != nil {
		return damage.Findings{}, err
	}
	report.Notes = slices.DeleteFunc(report.Notes, damage.IsNote)
	report.Complained = report.Complained || ffmpeg.Complains(report.Log, a.Info)
	a.damage, c.Plan, c.Kept = &damageSearch{}, a.plan, a.tracks
	return o.findDamage(ctx, c)
}

// withLongestPause gives the video of an MPEG stream, whose times are not listed, the longest pause that FFmpeg leaves open.
func (o outputCheck) withLongestPause(c check.Comparison) check.Comparison {
	const leftOpen = 11 // seconds
	a := o.attempt
	if film, ok := a.Info.Video(); ok && a.Info.Container.IsMPEG() && c.In.Times == nil {
		c.In.Times = make([]media.TrackTimes, film.Index+1)
		c.In.Times[film.Index].Longest = a.Scan.Pause + leftOpen
	}
	return c
}

// lostFrames reports whether the output lacks something although FFmpeg has not complained.
func lostFrames(c check.Comparison) bool {
	film, hasFilm := c.Out.Video()
	if !hasFilm {
		return c.Plan.Input.Container == media.FLAC && c.Out.Duration < c.Plan.Duration()-0.05
	}
	in, exact := c.In.TimesOf(c.Plan.Video.Source)
	out, _ := c.Out.TimesOf(film)
	return exact && c.Plan.Video.FPS == 0 && out.Longest > in.Longest+ffmpeg.SlackSeconds && out.Longest > out.Tail
}

// copiesZeros reports whether the attempt decodes no track, and its input seems to have unwritten parts.
func (o outputCheck) copiesZeros(ctx context.Context) bool {
	a := o.attempt
	copied := a.tracks.Copied()
	checksItself := a.Info.Container == media.Matroska || a.Info.Container == media.WebM
	decodes := (a.plan.Format.Kind == media.Video && !copied.Film) || (a.plan.Format.Kind == media.Audio && !copied.Sound)
	if decodes || checksItself {
		return false
	}

	in, err := ffmpeg.OpenMultiFile(ctx, a.Paths())
	if err != nil {
		return true // decoding will report it
	}
	defer in.Close()
	zeros, err := damage.HasZeros(in, in.Size, silentBytes(a.Info))
	return zeros || err != nil
}

// silentBytes returns how many zeros in a row the uncompressed audio of a file may have.
func silentBytes(info media.Info) (bytes int64) {
	const perSample, seconds = 4, 2 // at most, between two frames of a film
	for _, s := range info.Streams {
		switch {
		case !spec.IsPCM(s.Codec):
		case info.Kind == media.Audio:
			return info.Size
		default:
			bytes += int64(s.SampleRate) * int64(s.Channels) * perSample * seconds
		}
	}
	return bytes
}

// mayHaveSkipped reports whether the output is shorter than an input whose demuxer may skip damage without a word.
func mayHaveSkipped(a attempt, c check.Comparison) bool {
	if a.Info.Estimated || a.Info.DeclaresItsSize() || a.Info.Container.IsMPEG() {
		return false
	}
	got := c.Out.Duration
	if c.NonVideo {
		got = 0
		for _, track := range c.Out.Times {
			if track.Type == "audio" {
				got = max(got, track.End-c.Shift)
			}
		}
	}
	return got < a.plan.Duration()-damage.MinOutage
}

// mayHaveOutage reports whether both the video and the audio pause somewhere.
func mayHaveOutage(a attempt, in check.Description) bool {
	film, _ := in.Video()
	sound, hasSound := in.Audio()
	video, _ := in.TimesOf(film)
	audio, _ := in.TimesOf(sound)
	return hasSound && (a.Scan.Pause > 0 || min(video.Longest, audio.Longest) > damage.MinOutage)
}

// damageScope returns the tracks and the range that the attempt reads.
func (o outputCheck) damageScope() damage.Scope {
	a := o.attempt
	s := damage.Scope{Params: a.Params, Options: append(a.DiscontinuityArgs(), seekArgs(a)...), Until: a.plan.To}
	if seekArgs(a) != nil {
		s.Zero = a.plan.From
	}
	for _, track := range a.tracks.Kept("video", "audio") {
		if !slices.ContainsFunc(s.Tracks, func(other media.Stream) bool { return other.Index == track.Index }) {
			s.Tracks = append(s.Tracks, track.Stream)
		}
	}
	return s
}

func (o outputCheck) decodeForDamage(ctx context.Context, s damage.Scope) (damage.Findings, error) {
	if len(s.Tracks) == 0 {
		return damage.Findings{}, nil
	}
	found, run, err := damage.Decode(ctx, o.encoder.runner, s)
	o.report.Checking += run.CPU
	return found, err
}

// findSegmentDamage adds the damage among the frames of a segment to its report.
func (o outputCheck) findSegmentDamage(ctx context.Context, x media.Index, s media.Segment) (err error) {
	a := o.attempt
	defer os.Remove(a.extractFile())
	if a, err = a.withExtract(ctx, x, s); err != nil {
		return err
	}

	second := func(micros int64) float64 { return float64(micros-x.FileStart) / 1e6 }
	cut, from := cutOf(a, x, s), second(x.Micros(s.From))
	to := from + plan.SecondsOf(x, s)
	scope := damage.Scope{Params: a.Params, Tracks: []media.Stream{a.Info.Main()}, Options: cut.input, Zero: second(cut.zero)}
	scope.Until, scope.Continues = to, s.To < len(x.Pictures)

	found, err := o.decodeForDamage(ctx, scope)
	o.report.Damage = damage.Merge(spotsWithin(found.Spots, from, to))
	return err
}

// spotsWithin returns the spots that touch a range of seconds. to may be 0 for the end.
func spotsWithin(spots []damage.Spot, from, to float64) []damage.Spot {
	return slices.DeleteFunc(spots, func(s damage.Spot) bool { return s.To < from || (to != 0 && s.From > to) })
}
