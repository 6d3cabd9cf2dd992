package worker

import (
	"context"
	"path/filepath"
	"time"

	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/note"
	"malla/node/convert/proof"
	"malla/node/ffmpeg"
)

// A Judge decides whether the result of a rule's job may replace its input.
type Judge interface {
	// CheckJob returns why such a job must not run, or nil.
	CheckJob(*state.View, *state.Job) error
	// Verdict judges a result. Its errors are those of Prove.
	Verdict(*state.ConversionRule, *state.Job, Result) (*state.Verdict, error)
}

// A Result is the output of a job that may replace its input.
type Result struct {
	Bytes int64
	Notes []note.Note                    // of the last task
	Prove func() (proof.Evidence, error) // takes long
}

// verdict returns whether a finished output may replace the input, or nil if the job does not ask that. It adds the SSIM to report.
func (w *Worker) verdict(ctx context.Context, t *taskRun, p encode.Task, report *encode.Report) (*state.Verdict, error) {
	if !t.job.Replaces {
		return nil, nil
	}
	rule, _ := w.cfg.State.View().Rule(t.job.Rule)
	return w.cfg.Judge.Verdict(&rule, &t.job, Result{Bytes: report.Bytes, Notes: report.Notes, Prove: func() (found proof.Evidence, err error) {
		in, err := t.source.whole(ctx)
		if err != nil {
			return found, err
		}
		defer func(began time.Time) { t.began = began }(t.began)
		_, err = w.run(ctx, t, func(progress func(ffmpeg.Progress)) (encode.Report, error) {
			found, err = w.cfg.FFmpeg.Prove(ctx, w.params(t, filepath.Base(p.Output), in...).Params, report.Output, func(now ffmpeg.Progress) {
				now.Fraction = 1 // of the encoding
				progress(now)
			})
			return encode.Report{}, err
		})
		report.SSIM = found.SSIM
		return found, err
	}})
}
