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
		Texts: t.texts, Score: t.job.Estimate, Replaces: t.job.Replaces, NeedsFonts: t.needsFonts,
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
	var p encode.Task
	var verdict *state.Verdict
	report, err := t.prover.untilSame(func() (report encode.Report, err error) {
		if err := w.chooseCRF(ctx, t); err != nil {
			return report, err
		}
		p = w.params(t, "out", in...)
		p.Threads = w.threads(t)
		if report, err = w.encodeWhole(ctx, t, p); err == nil {
			verdict, err = t.prover.verdict(ctx, p, &report)
		}
		return report, err
	})
	if err == nil {
		err = t.packLadder(ctx, w.cfg.Packer, p, &report, ffmpeg.OwnFile{p.Output})
	}
	if err != nil {
		return taskOutput{}, err
	}
	return w.storeOutput(ctx, t, p, report, verdict)
}

// encodeWhole runs the encoder on the whole input, until the output exceeds the owner's quota.
func (w *Worker) encodeWhole(ctx context.Context, t *taskRun, p encode.Task) (encode.Report, error) {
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
	return report, err
}

// storeOutput stores the final output of a job.
func (w *Worker) storeOutput(ctx context.Context, t *taskRun, p encode.Task, report encode.Report, verdict *state.Verdict) (taskOutput, error) {
	if t.job.Replacement != nil && verdict.Objection != "" {
		return taskOutput{}, objection(verdict.Objection)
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
