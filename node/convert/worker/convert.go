package worker

import (
	"cmp"
	"context"
	"path/filepath"

	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/ffmpeg"
)

// params returns the parameters for a conversion to the named output file. If no input files are
// given, the input is not read.
func (w *Worker) params(t *taskRun, output string, in ...string) encode.Task {
	p := encode.Task{
		Params:  ffmpeg.Params{Output: filepath.Join(cmp.Or(t.outDir, t.dir), output), Info: t.info, Threads: w.cfg.Threads, Urgency: w.urgency(t)},
		Request: t.plan.Request, Findings: t.plan.Findings, Retag: t.job.Input.Retag(), BurnText: t.burnText,
		Texts: t.texts, Score: t.job.Estimate, Replaces: t.job.Replaces,
	}
	if len(in) > 0 {
		p.Input, p.More = in[0], in[1:]
	}
	return p
}

// convert converts the whole input in one piece.
func (w *Worker) convert(ctx context.Context, t *taskRun) (taskOutput, error) {
	in, err := t.source.whole(ctx)
	if err != nil {
		return taskOutput{}, err
	}
	if err := w.chooseCRF(ctx, t); err != nil {
		return taskOutput{}, err
	}
	p := w.params(t, "out", in...)
	p.Threads = w.threads(t)
	inside, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	report, err := w.run(ctx, t, func(progress func(ffmpeg.Progress)) (_ encode.Report, err error) {
		written := t.output.watch(ctx, p.Output)
		defer func() { err = cmp.Or(written(), err) }()
		watch := func(now ffmpeg.Progress) {
			progress(now)
			if full := w.cfg.State.View().CheckOutputQuota(t.job.Owner, now.Bytes); full != nil {
				stop(full) // encoding the rest would be wasted
			}
		}
		return t.encoder.convert(inside, p, watch)
	})
	if err != nil && ctx.Err() == nil && inside.Err() != nil {
		err = context.Cause(inside)
	}
	if err != nil {
		return taskOutput{}, err
	}
	return w.storeOutput(ctx, t, p, report)
}

// storeOutput stores the final output of a job.
func (w *Worker) storeOutput(ctx context.Context, t *taskRun, p encode.Task, report encode.Report) (taskOutput, error) {
	verdict, err := w.verdict(ctx, t, p, &report)
	if err != nil {
		return taskOutput{}, err
	}
	blob, err := t.output.keep(ctx, p.Output)
	if err != nil {
		return taskOutput{}, err
	}
	return taskOutput{content: w.cfg.Describe(blob, report.Output), report: report, units: t.plan.Units(), verdict: verdict}, nil
}

// storePart stores one part of the output, unless the task only measures it.
func (w *Worker) storePart(ctx context.Context, t *taskRun, path string, report encode.Report, units int64) (taskOutput, error) {
	if t.task.Kind.Measures() {
		return taskOutput{report: report}, nil
	}
	blob, err := t.output.keep(ctx, path)
	if err != nil {
		return taskOutput{}, err
	}
	return taskOutput{content: state.Content{Blob: blob}, report: report, units: units}, nil
}
