package worker

import (
	"context"
	"errors"
	"fmt"

	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
)

// findings is what the tasks of a job have measured so far.
type findings struct {
	plan.Budget
	segments []*state.Task
}

// findings collects the measurements that a task may use. Of the samples, these are only the earlier stages,
// so all tasks of a stage see the same ones.
func (w *Worker) findings(t *taskRun) findings {
	f := findings{Budget: plan.Budget{Plan: t.asked}}
	rounds := make([][]plan.Measurement, t.task.Stage)
	sampled := make([]float64, t.task.Stage) // seconds in each round
	complexity := map[int]int64{}            // first frame -> bytes
	for k := range w.cfg.State.View().TasksOf(t.job.ID) {
		switch {
		case k.Kind == state.Segment:
			f.segments = append(f.segments, k)
		case k.State != state.Finished:
		case k.Kind == state.FirstPass:
			complexity[k.From] = k.Measured.Bytes
		case k.Kind == state.Sample && k.Stage < len(rounds):
			rounds[k.Stage] = append(rounds[k.Stage], plan.Measurement(k.Measured))
			sampled[k.Stage] += k.Seconds
		case k.Kind == state.Audio && k.Output != nil:
			f.Rest = k.Output.Blob.Size
		}
	}
	for _, k := range f.segments {
		f.Segments = append(f.Segments, plan.Share{Complexity: complexity[k.From], CRF: k.Measured.CRF, Bytes: k.Measured.Bytes})
	}
	for i, round := range rounds {
		sum := t.asked.Video.Quality().Total(round)
		if sum.Frames == 0 {
			continue
		}
		if sampler := t.asked.Sampler(); t.job.Estimate && sampled[i] > 0 { // see [plan.Sampler.ForEstimate]
			sum = sampler.Scaled(sum, sampler.ShareOf(sampled[i]))
		}
		f.Rounds = append(f.Rounds, sum)
	}
	return f
}

// total adds up the finished segments.
func (f findings) total(v plan.Video) plan.Measurement {
	var parts []plan.Measurement
	for _, k := range f.segments {
		parts = append(parts, plan.Measurement(k.Measured))
	}
	return v.Quality().Total(parts)
}

// qualityNotes returns the notes about a finished result that misses its target.
func (w *Worker) qualityNotes(t *taskRun, result plan.Measurement) []note.Note {
	var scenes []plan.Scene
	for _, k := range w.finished(t, state.Segment) {
		for _, s := range k.Scenes {
			scenes = append(scenes, plan.Scene(s))
		}
	}
	if t.task.Kind == state.Assembly && scenes != nil {
		return t.asked.Video.Quality().SceneNotes(scenes)
	}
	return t.asked.Video.Quality().Notes(result)
}

// chooseCRF sets the CRF of a segment or a whole conversion from the earlier stages. It runs once the task
// has its slot, so that it knows as many finished segments as possible.
func (w *Worker) chooseCRF(ctx context.Context, t *taskRun) error {
	switch {
	case t.prover.rescue.CRF != 0:
		lowered := t.asked.AtCRF(t.prover.rescue.CRF)
		lowered.Video.PerScene = false
		t.plan = t.asked.With(lowered)
	case t.task.Stage == 0 || t.task.Kind.Measures() || !t.asked.FindsCRF():
	case t.asked.SearchesCRF():
		f := w.findings(t)
		crf, _ := t.asked.Sampler().NextCRF(f.Rounds)
		if so := f.total(t.asked.Video); t.asked.Video.PerScene && so.Frames > 0 { // where the search for each scene starts
			crf = so.CRF
		}
		t.plan = t.asked.With(t.asked.AtCRF(crf))
	case t.task.Measured.CRF != 0: // from a refit or an earlier attempt
		t.plan = t.asked.With(t.asked.AtCRF(t.task.Measured.CRF))
	default:
		t.plan = t.asked.With(t.asked.AtCRF(w.findings(t).SegmentCRF()))
		t.task.Measured.CRF = t.plan.CRF()
		return w.report(ctx, state.ChooseCRF{Task: t.task.ID, Attempt: t.number, CRF: t.plan.CRF()})
	}
	return nil
}

// firstPass measures the complexity of a segment.
func (w *Worker) firstPass(ctx context.Context, t *taskRun) (taskOutput, error) {
	t.plan = t.asked.With(t.asked.FirstPass())
	return w.segment(ctx, t)
}

// sample encodes a sample at the CRF that the earlier rounds suggest. It does nothing if they were close enough.
func (w *Worker) sample(ctx context.Context, t *taskRun) (taskOutput, error) {
	if t.prover.isTrial(&t.task) {
		return t.prover.trial(ctx)
	}
	crf, settled := 0.0, false
	switch budgeted := t.asked.SharesBits() && !t.job.Estimate; {
	case t.asked.Format.IsLadder():
		t.plan = plan.ForRungSamples(t.asked)
	case budgeted && t.task.Stage == 0:
		t.plan = t.asked.With(t.asked.FirstPass())
	case budgeted:
		crf, settled = w.findings(t).SampleCRF()
	case t.asked.SharesBits() || t.asked.SearchesCRF():
		crf, settled = t.asked.Sampler().NextCRF(w.findings(t).Rounds)
	}
	if settled {
		return taskOutput{}, nil
	}
	if crf != 0 {
		t.plan = t.asked.With(t.asked.AtCRF(crf))
	}
	made, err := w.encodeSample(ctx, t)
	if err == nil && t.asked.SearchesCRF() && made.report.Frames > 0 && made.report.SSIM+made.report.Score == 0 {
		err = encode.UnscoredError(t.asked.Video.Metric)
	}
	if made.report.Frames == 0 { // it fell into a gap of the video
		made.report.Notes = nil
	}
	return made, err
}

// encodeSample encodes a sample like a segment, which needs little of the input, or else by its time.
func (w *Worker) encodeSample(ctx context.Context, t *taskRun) (made taskOutput, err error) {
	if t.task.To > t.task.From {
		made, err = w.segment(ctx, t)
		uncuttable := errors.Is(err, ffmpeg.ErrStarved) || errors.Is(err, ffmpeg.ErrMismatch)
		if !uncuttable || !t.encoder.isMember() {
			return made, err
		}
	}
	in, err := t.source.whole(ctx)
	if err == nil {
		err = w.loadBurnText(ctx, t)
	}
	if err != nil {
		return made, err
	}
	made.report, err = w.run(ctx, t, func(progress func(ffmpeg.Progress)) (encode.Report, error) {
		return w.cfg.FFmpeg.Sample(ctx, w.params(t, "sample", in...), plan.Sample{Start: t.task.Start, Seconds: t.task.Seconds}, progress)
	})
	return made, err
}

// estimate converts a sample of the audio, the last thing that an estimate needs.
func (w *Worker) estimate(ctx context.Context, t *taskRun) (made taskOutput, err error) {
	if t.asked.EncodesVideo() && len(w.findings(t).Rounds) == 0 {
		return made, &ffmpeg.Error{Kind: ffmpeg.Unfit, Msg: "The samples have no frames. Convert the file without an estimate."}
	}
	if _, ok := t.info.Audio(); !ok {
		return made, nil
	}
	in, err := t.source.whole(ctx)
	if err != nil {
		return made, err
	}
	made.report, err = w.run(ctx, t, func(progress func(ffmpeg.Progress)) (encode.Report, error) {
		return w.cfg.FFmpeg.SampleAudio(ctx, w.params(t, "sample", in...), progress)
	})
	return made, err
}

// measurement returns what a successful task tells later ones, or the user. Jobs without stages have none,
// unless they replace their input.
func (w *Worker) measurement(t *taskRun, report encode.Report) plan.Measurement {
	switch {
	case t.task.Kind == state.Estimate:
		return t.asked.Sampler().Estimate(w.findings(t).Rounds, plan.Measurement{Bytes: report.Bytes, Seconds: report.Wall.Seconds()}, float64(t.task.Slots))
	case t.task.Stage == 0 && !t.task.Kind.Measures() && !t.job.Replaces, t.task.Kind == state.Sample && report.Frames == 0:
		return plan.Measurement{}
	case t.task.Kind == state.Assembly:
		return w.findings(t).total(t.asked.Video)
	case t.job.Estimate && t.task.Slots > 0: // older planners set none
		learned, _ := w.cfg.State.View().Rate(t.asked.CostClass())
		splitter := t.asked.Splitter(float64(learned.CPU)/1000, []int{t.task.Slots})
		return report.WithKeyframes(t.plan, splitter.KeySpacing(t.job.Whole != ""))
	case t.job.Estimate, t.prover.isTrial(&t.task):
		return report.Typical(t.plan.Request)
	}
	return report.Measurement(t.plan.Request)
}

// A refitError means that some segments must be encoded again to meet the requested size.
type refitError struct{ segments []state.Refit }

func (e *refitError) Error() string {
	return fmt.Sprintf("%d segments must be encoded again", len(e.segments))
}

// checkSize returns a [*refitError] or [ffmpeg.ErrMismatch] if the joined file misses its size or bitrate.
func (w *Worker) checkSize(t *taskRun, bytes int64) error {
	if !t.asked.SharesBits() {
		return nil
	}
	f := w.findings(t)
	crfs, err := f.Refit(bytes, t.job.Refits)
	if len(crfs) == 0 {
		return err
	}
	again := &refitError{}
	for i, k := range f.segments {
		if crf, ok := crfs[i]; ok {
			again.segments = append(again.segments, state.Refit{Task: k.ID, CRF: crf})
		}
	}
	return again
}
