package transcode

import (
	"cmp"
	"context"

	"malla/httpapi/api"
	"malla/httpapi/cli/outcome"
	"malla/httpapi/cli/screen"
)

// DryRun prints the plan for each source that [Transcoder.Run] would convert.
func (t *Transcoder) DryRun(ctx context.Context) (err error) {
	t.dry = true
	if err := outcome.CheckDryRuns(ctx, t.client); err != nil {
		return err
	}
	defer t.plan.tidy()
	if t.report.files, t.report.bytes, err = t.plan.prepare(ctx); err != nil {
		return err
	}
	work, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	hide := t.showProgress(ctx)
	leftOut := t.plan.pairs(work, func(pair filePair) {
		f := &conversion{Transcoder: t, filePair: pair}
		finished, err := f.checkDestination(work)
		if !finished && err == nil {
			finished, err = f.review(work)
		}
		if !finished && err == nil {
			err = f.showPlan(work)
		}
		switch {
		case err != nil && (work.Err() != nil || outcome.StopsAll(err)):
			stop(err)
		case finished || err != nil:
			t.report.ended(f, nil, err)
		}
	})
	hide()
	return t.report.summary(leftOut, t.plan.format, cmp.Or(ctx.Err(), context.Cause(work)))
}

// showPlan lends the source to the mesh, and prints its plan.
func (f *conversion) showPlan(ctx context.Context) error {
	known, err := f.findInputs(ctx, []*conversion{f})
	if err != nil {
		return err
	}
	f.candidates = known[f.size]
	defer func() {
		if !f.reused { // otherwise an interrupted command may need it
			f.release(ctx, api.Job{})
		}
	}()
	if err := f.provideInput(ctx); err != nil {
		return err
	}
	ask := f.opts.Request
	ask.InputFile, ask.Subtitles = f.input.ID, f.subtitles
	stop := f.showReading(ctx)
	planned, err := api.Persist(ctx, func() (api.ConversionPlan, error) { return f.client.PlanConversion(ctx, ask) })
	stop()
	if err != nil {
		return err
	}
	if err := f.report.planned(f.filePair, planned); err != nil || f.report.out.JSON {
		return err
	}
	t := outcome.NewTrial(f.client, ask, planned.OutputFormat, planned.Options)
	f.report.printLines(f.report.adviser.Advise(ctx, t, outcome.LostNotes(planned.Notes)))
	return nil
}

func (r *reporter) planned(pair filePair, planned api.ConversionPlan) (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.display.Update(func(b *screen.Board) { b.Remove(pair.from) })
	r.passed += pair.size
	result := outcome.DryRun{Source: pair.from, Destination: pair.to, ConversionPlan: planned}
	if r.out.JSON {
		return r.out.PrintJSON(result)
	}
	r.display.Above(func() { err = result.Print(r.out.Stdout) })
	return err
}
