package worker

import (
	"context"
	"path/filepath"
	"time"

	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/proof"
	"malla/node/ffmpeg"
	"malla/node/rules"
)

// verdict returns whether a finished output may replace the input, or nil if the job does not ask that. It adds the SSIM to report.
func (w *Worker) verdict(ctx context.Context, t *taskRun, p encode.Task, report *encode.Report) (*state.Verdict, error) {
	if !t.job.Replaces {
		return nil, nil
	}
	rule, _ := w.cfg.State.View().Rule(t.job.Rule)
	return rules.Judge(&rule, &t.job, rules.Result{Bytes: report.Bytes, Notes: report.Notes, Prove: func() (found proof.Evidence, err error) {
		in, err := w.input(ctx, t)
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
