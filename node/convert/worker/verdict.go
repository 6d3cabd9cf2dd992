package worker

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/node/convert/damage"
	"malla/node/convert/encode"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/proof"
	"malla/node/convert/visual"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A Judge decides whether the result of a job may replace its input.
type Judge interface {
	// CheckJob returns why such a job must not run, or nil.
	CheckJob(*state.View, *state.Job) error
	// Foresee returns why the result of an unfinished job could not replace its input, or "".
	Foresee(*state.Job, Forecast) (objection string)
	// Verdict judges a result. Its errors are those of Prove.
	Verdict(*state.ConversionRule, *state.Job, Result) (*state.Verdict, error)
}

// A Forecast is what the finished tasks of a job show of its result.
type Forecast struct {
	Bytes   int64       // that it will have at least
	Notes   []note.Note // that it will have besides those of the job
	Samples int
	Poor    []float64 // the visual scores of those that no lower CRF would mend

	Difference string  // that a segment or a sample has; see [proof.Evidence]
	Score      float64 // of a segment that no further encode will improve; 0: none
	WorstAt    float64 // the second of the film that has this score
}

// A Result is the output of a job that may replace its input.
type Result struct {
	Bytes int64
	Notes []note.Note                    // of the last task
	Prove func() (proof.Evidence, error) // takes long
}

// An objection is the error of an attempt which has found that the original must stay.
type objection string

func (o objection) Error() string { return string(o) }

// A prover gathers the evidence that the output of an attempt may replace the job's input. It always runs on this node.
type prover struct {
	w    *Worker
	t    *taskRun
	rule state.ConversionRule // zero unless the job replaces its input

	rescue plan.Rescue
	found  proof.Evidence // in the latest output
	part   *state.Proof   // likewise, for a segment or a sample
}

func newProver(w *Worker, view *state.View, t *taskRun) *prover {
	p := &prover{w: w, t: t}
	if t.job.Replacement != nil {
		p.rule.Visual = true
	} else if t.job.Replaces {
		p.rule, _ = view.Rule(t.job.Rule)
	}
	return p
}

// isTrial reports whether a task is a sample that shows if the job is worth doing.
func (p *prover) isTrial(k *state.Task) bool {
	return p.rule.Visual && k.Kind == state.Sample && k.Stage == p.t.asked.Sampler().TrialStage()
}

// trial encodes and compares such a sample. If it cannot be cut out, it shows nothing.
func (p *prover) trial(ctx context.Context) (taskOutput, error) {
	w, t := p.w, p.t
	if t.asked.SearchesCRF() {
		crf, _ := t.asked.Sampler().NextCRF(w.findings(t).Rounds)
		t.plan = t.asked.With(t.asked.AtCRF(crf))
	}
	made, err := w.segment(ctx, t)
	if lacksInput(err) || errors.Is(err, ffmpeg.ErrWrongPictures) {
		p.part = nil
		return taskOutput{}, nil
	}
	if p.part != nil {
		p.part.Seal = state.Seal{}
	}
	made.report.Notes, made.report.Scenes = nil, nil // they are not those of the result
	return made, err
}

// foresee returns an [objection] if the job's finished tasks show that encoding more is of no use. If most samples need a
// lower CRF, the attempt begins with that.
func (p *prover) foresee() error {
	t := p.t
	if !p.rule.Visual || (t.task.Kind != state.Segment && t.task.Kind != state.Convert) {
		return nil
	}
	var f Forecast
	var samples, segments []plan.Trial
	var spots []damage.Spot
	var tried []*state.Task
	for k := range p.w.cfg.State.View().TasksOf(t.job.ID) {
		switch {
		case k.State != state.Finished:
			continue
		case k.Kind == state.Audio && k.Output != nil:
			f.Bytes = k.Output.Blob.Size
		case k.Proof == nil:
		case k.Kind == state.Sample:
			samples = append(samples, plan.Trial{Share: k.Proof.Share, Bytes: k.Measured.Bytes})
			tried = append(tried, k)
		default:
			segments = append(segments, plan.Trial{Share: k.Proof.Share, Bytes: k.Measured.Bytes})
		}
		for _, spot := range k.Damage {
			spots = append(spots, damage.Spot(spot))
		}
	}
	f.Bytes += t.asked.Sampler().LeastBytes(samples, segments)
	f.Notes, f.Samples = damage.Notes(spots), len(tried)

	slices.SortFunc(tried, func(a, b *state.Task) int { return cmp.Compare(a.Proof.Score, b.Proof.Score) })
	for i, k := range tried {
		var rescue plan.Rescue
		switch {
		case k.Proof.Score >= visual.Limit:
		case !rescue.Lower(t.asked.Video, k.Measured.CRF, k.Proof.Score):
			f.Poor = append(f.Poor, k.Proof.Score)
		case i == len(tried)/2 && !t.asked.Video.PerScene:
			p.rescue = rescue.AsStart()
		}
	}
	return p.ask(f)
}

func (p *prover) ask(f Forecast) error {
	if why := p.w.cfg.Judge.Foresee(&p.t.job, f); why != "" {
		return objection(why)
	}
	return nil
}

// framesRead returns the frames of the input that an attempt needs for a segment.
func (p *prover) framesRead(x media.Index, s media.Segment) media.Segment {
	if p.rule.Visual {
		return encode.ProvedFrames(x, s)
	}
	return s
}

// comparePart compares an encoded segment or trial with the input, and adds the cost to its report.
func (p *prover) comparePart(ctx context.Context, task encode.Task, x media.Index, s media.Segment, report *encode.Report,
	progress func(ffmpeg.Progress),
) error {
	t := p.t
	if !p.rule.Visual || (t.task.Kind != state.Segment && !p.isTrial(&t.task)) {
		return nil
	}
	found, run, err := p.w.cfg.FFmpeg.ProveSegment(ctx, task, x, s, func(now ffmpeg.Progress) {
		progress(ffmpeg.Progress{Fraction: 1, OutTime: report.OutTime, Frame: report.Frames + now.Frame, Bytes: report.Bytes})
	})
	report.CPU, report.KeyBytes = report.CPU+run.CPU, found.KeyBytes
	p.record(proof.Evidence{Score: found.Score, WorstAt: t.task.Start + found.WorstAt}, report)
	p.part = nil
	if found.Score != 0 {
		p.part = &state.Proof{Score: found.Score, At: found.WorstAt, Share: plan.ShareOf(x, s), Seal: state.Seal(found.Seal)}
	}
	if found.Difference != "" {
		return p.ask(Forecast{Difference: found.Difference})
	}
	return err
}

// record keeps the evidence about an output. The score in its report stays that of the job's target, if there is one.
func (p *prover) record(found proof.Evidence, report *encode.Report) {
	p.found = found
	if !p.rule.Visual {
		report.SSIM = found.SSIM
	} else if !p.t.asked.SearchesCRF() || p.t.asked.UsesHardware() {
		report.Score = found.Score
	}
}

// untilSame calls encodeOnce again while the output does not look like the input, and a lower CRF should change that.
func (p *prover) untilSame(encodeOnce func() (encode.Report, error)) (encode.Report, error) {
	var spent time.Duration
	for {
		p.found = proof.Evidence{}
		report, err := encodeOnce()
		report.CPU += spent
		if p.rescue.CRF != 0 {
			report.Notes = note.Add(report.Notes, note.CRFLowered.With())
		}
		if err != nil || p.found.Score == 0 || p.t.task.Kind == state.Sample {
			return report, err
		}

		crf := p.t.plan.CRF()
		for i, scene := range report.Scenes { // one CRF takes the place of theirs
			if i == 0 || scene.CRF < crf {
				crf = scene.CRF
			}
		}
		if p.rescue.Lower(p.t.plan.Video, crf, p.found.Score) {
			spent = report.CPU
			continue
		}
		if p.t.task.Kind == state.Segment {
			err = p.ask(Forecast{Score: p.found.Score, WorstAt: p.found.WorstAt})
		}
		return report, err
	}
}

// verdict returns whether a finished output may replace the input, or nil if the job does not ask that. It adds the score to report.
func (p *prover) verdict(ctx context.Context, task encode.Task, report *encode.Report) (*state.Verdict, error) {
	w, t := p.w, p.t
	if !t.job.Replaces {
		return nil, nil
	}
	prove := func() (found proof.Evidence, err error) {
		in, err := t.source.whole(ctx)
		if err != nil {
			return found, err
		}
		defer func(began time.Time) { t.began = began }(t.began)
		files := w.params(t, filepath.Base(task.Output), in...).Params
		claim := proof.Claim{
			Made: report.Output, Visual: p.rule.Visual, Segments: p.segments(), Copied: t.asked.Tracks.Copied().Film, Removed: t.asked.Tracks.Removed(),
			DropsLayer: t.asked.Video.DropDolbyLayer,
		}
		_, err = w.run(ctx, t, func(progress func(ffmpeg.Progress)) (encode.Report, error) {
			found, err = w.cfg.FFmpeg.Prove(ctx, files, claim, func(now ffmpeg.Progress) {
				now.Fraction = 1 // of the encoding
				progress(now)
			})
			return encode.Report{}, err
		})
		p.record(found, report)
		return found, err
	}
	return w.cfg.Judge.Verdict(&p.rule, &t.job, Result{Bytes: report.Bytes, Notes: report.Notes, Prove: prove})
}

// segments returns what was found in the segments that an assembly has joined.
func (p *prover) segments() (all []proof.Segment) {
	for _, k := range p.w.finished(p.t, state.Segment) {
		if k.Proof == nil {
			return nil
		}
		all = append(all, proof.Segment{Score: k.Proof.Score, WorstAt: k.Proof.At, Seal: proof.Seal(k.Proof.Seal)})
	}
	return all
}
