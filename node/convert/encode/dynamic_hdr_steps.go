package encode

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"malla/node/convert/check"
	"malla/node/convert/note"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/dynamichdr"
)

// These steps keep Dolby Vision and HDR10+ in segments, in their assembly, in one piece and in a copy.

// listSegmentData lists the [attempt.frameData] of a segment. That is a run of its own, which reads what the encoder will read next:
// as further outputs of the encoder they would distort its progress, and scenes have many runs.
func (e *Encoder) listSegmentData(ctx context.Context, a attempt, x media.Index, s media.Segment) (_ ffmpeg.Result, err error) {
	const margin = 0.01 // seconds
	if a, err = a.withExtract(ctx, x, s); err != nil {
		return ffmpeg.Result{}, err
	}
	cut, bounds := cutOf(a, x, s), []string(nil)
	if cut.end != 0 {
		bounds = []string{"-t", ffmpeg.Number(ffmpeg.Micro(float64(cut.end)*x.TimeBase.Float() + margin))}
	}
	m := e.invocation(a, slices.Concat(ffmpeg.GlobalArgs(1), []string{"-threads", "1"}, cut.input, a.GuardArgs(), []string{"-i", a.Source()},
		a.frameData().Args(bounds...)))
	m.Output = ""
	run, _, err := e.runner.Run(ctx, m, func(ffmpeg.Progress) {})
	return run, err
}

// withDynamicData returns a function like encode, whose segment also has the data of its frames.
func (e *Encoder) withDynamicData(encode partEncoder) partEncoder {
	return func(ctx context.Context, a attempt, x media.Index, s media.Segment, progress func(ffmpeg.Progress)) (Report, error) {
		defer a.frameData().Discard(e.runner)
		listing, err := e.listSegmentData(ctx, a, x, s)
		if err != nil {
			return Report{}, err
		}
		t, first := a.plan.Timeline(x), 0.0
		if a.plan.Windowed(x) {
			first = float64(t.Start(s)) * t.Base.Float()
		}
		d, err := readDynamicData(a, first)
		if err != nil {
			return Report{}, err
		}
		if key, _ := x.KeyAt(s.From); d.lateStart && key.Picture > 0 && !a.Findings.LongLeadIn {
			return Report{}, &ffmpeg.Error{Kind: ffmpeg.Starved, Msg: "The HDR data of this part of the video begins earlier."}
		}

		report, err := encode(ctx, a, x, s, progress)
		if err == nil && report.Scenes != nil {
			report.made, err = e.checkTimes(ctx, a, x, s)
		}
		if err != nil {
			return report, err
		}
		if a.plan.Windowed(x) { // its first frame may come later than its start
			d.shift(float64(check.Place(t, s, report.made)[0])*t.Base.Float() - first)
		}
		report.CPU += listing.CPU
		return report, e.edit(a, &report).addDynamicData(d, media.MOV)
	}
}

// shift makes the frame at a second the first.
func (d *dynamicData) shift(seconds float64) {
	for i := range d.frames {
		d.frames[i].seconds -= seconds
	}
}

// settleJoinedDolby keeps Dolby Vision in a joined video only if all its parts have it.
func (o outputEditor) settleJoinedDolby(j Join) (err error) {
	a := o.attempt
	if !a.plan.Video.DynamicHDR().KeepsDolby() {
		return nil
	}
	defer o.runner.FailOnPanic(&err)
	codec, with := dynamichdr.Codec(a.plan.Video.Codec.ID), 0
	for _, path := range j.Parts {
		first, err := firstFrameData(j.file(path), media.MOV, &dynamichdr.Reader{Codec: codec})
		if err != nil {
			return err
		}
		if first.Dolby != nil {
			with++
		}
	}
	o.report.hasDolby = with == len(j.Parts)
	if o.report.hasDolby || with == 0 {
		return nil
	}
	o.report.Notes = note.Add(o.report.Notes, note.DolbyVisionMissing.With())
	return o.rewriteVideo(a.plan.Format.Container, func(packet []byte, _ float64) ([]byte, error) { return codec.WithDolby(packet, nil) })
}

// firstFrameFile lists the first frame that a conversion in one piece encodes. Containers shift the times of the others by its own.
func (a attempt) firstFrameFile() string { return a.Output + ".first-frame" }

// wholeDataArgs returns the further outputs that list the [attempt.frameData] and the [attempt.firstFrameFile] of a conversion in
// one piece, or nil if it keeps no such data. Beside other inputs they could cost a second run, so the source must be known to have it.
func (a attempt) wholeDataArgs() []string {
	d, skips := a.plan.Video.DynamicHDR(), a.plan.From != 0 && a.Info.Container.IsMPEG()
	if a.sample || a.tracks.Film() == nil || !d.KeepsPlus() || !d.IsExpected() && a.hasOtherInputs() {
		return nil
	}
	var bounds []string
	first := "null"
	if skips {
		first = "trim=start=" + ffmpeg.Number(a.plan.From)
	}
	if a.plan.To != 0 {
		bounds = []string{"-t", ffmpeg.Number(ffmpeg.Micro(a.plan.End() + boundSlack))}
	}
	return slices.Concat(a.frameData().Args(bounds...), bounds, []string{"-map", ffmpeg.StreamSpec(a.Info.Main()),
		"-vf", ffmpeg.PlainColorFilter(a.Info.Main()) + a.card.Download(a.Info.Main()) + first, ffmpeg.TimeBaseFlag, ffmpeg.InputTimeBase,
		"-frames:v", "1", "-c:v", "wrapped_avframe", "-f", "framecrc", "file:" + a.firstFrameFile()})
}

// hasOtherInputs reports whether FFmpeg reads packets from more than the input. Before version 6.1, it reads those too late
// if one of its outputs stays empty.
func (a attempt) hasOtherInputs() bool { return a.fed || len(subtitleInputs(a))+len(coverInput(a)) > 0 }

// addWholeData gives a video in one piece the data that [attempt.wholeDataArgs] have listed.
func (o outputEditor) addWholeData() error {
	first, err := ffmpeg.ReadFrameList(o.attempt.firstFrameFile())
	if errors.Is(err, ffmpeg.ErrNoFrameData) || err == nil && len(first) == 0 {
		return nil // the check notes what is missing
	}
	if err != nil {
		return err
	}
	d, err := readDynamicData(o.attempt, first[0].Seconds)
	if err != nil {
		return err
	}
	return o.addDynamicData(d, o.attempt.plan.Format.Container)
}

// settleCopiedDolby gives a copied video the record that FFmpeg omits in QuickTime, and turns profile 7 into 8.1 on request.
func (o outputEditor) settleCopiedDolby() (err error) {
	defer o.runner.FailOnPanic(&err)
	a, film := o.attempt, o.attempt.plan.Video.Source
	strips, unmarked := a.plan.Video.DynamicHDR().StripsCopy(), a.plan.Format.Muxer == "mov" && film.DolbyVision && film.Color.HDR()
	if !strips && !unmarked || dynamichdr.Codec(film.Codec) != dynamichdr.HEVC {
		return nil
	}
	r := &dynamichdr.Reader{Codec: dynamichdr.HEVC}
	first, err := firstFrameData(ffmpeg.OwnFile{a.Output}, a.plan.Format.Container, r)
	switch {
	case err != nil:
		return err
	case r.Layer == dynamichdr.NoLayer:
		o.report.hasDolby = unmarked && (first.Dolby != nil || film.Color.Dolby())
	case strips:
		return o.dropCopiedLayer(r)
	}
	return nil
}

// dropCopiedLayer removes the enhancement layer from all frames.
func (o outputEditor) dropCopiedLayer(r *dynamichdr.Reader) error {
	a := o.attempt
	err := o.rewriteVideo(a.plan.Format.Container, func(packet []byte, _ float64) ([]byte, error) {
		changed, err := r.Codec.WithDolby(packet, r.FromSample(packet).Dolby)
		if err != nil { // it is damaged in the input too
			return packet, nil
		}
		if r.Unknown {
			return nil, fmt.Errorf("%w, so its enhancement layer must stay", dynamichdr.ErrSample)
		}
		return changed, nil
	})
	o.report.hasDolby = true
	o.report.Notes = note.Add(o.report.Notes, dolbyNotes(a.plan.Video.DynamicHDR(), r.Findings)...)
	return err
}
