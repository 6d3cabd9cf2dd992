package transcode

import (
	"context"
	"fmt"

	"malla/httpapi/api"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/outcome"
)

// With --strict, an incomplete result is not saved: scripts take a file at the destination for a success.

// A strictRefusal remembers such a result, so that the next run need not encode the film to fail again.
type strictRefusal struct {
	Recipe string       `json:"recipe"`
	Source local.Digest `json:"source"`
	outcome.FlawReport
}

// appliesTo reports whether r, which may be nil, is about that recipe and the file that is now at source.
func (r *strictRefusal) appliesTo(ctx context.Context, recipe, source string) bool {
	return r != nil && r.Recipe == recipe && r.Source.Describes(ctx, source)
}

const notSaved = "so it was not saved: to get it anyway, leave out --strict"

// refuseIncomplete returns an error if --strict rules out the result of a job.
func (f *conversion) refuseIncomplete(ctx context.Context, job api.Job) error {
	if !f.opts.Strict {
		return nil
	}
	if outcome.HidesFlaws(job) {
		f.report.noticeOnce(outcome.HiddenFlawsWarning)
	}
	flaws := outcome.FlawsOf(job)
	if !flaws.IsIncomplete() {
		return nil
	}

	f.completeSourceDigest(ctx)
	record := f.records.find(f.to) // it may describe a file that stays there
	record.Refused = &strictRefusal{Recipe: f.ownRecipe, Source: f.source, FlawReport: flaws}
	f.addRecord(record)
	return flaws.Refuse(notSaved)
}

// checkRefusal returns the error of [conversion.refuseIncomplete] in an earlier run, if it still applies.
func (f *conversion) checkRefusal(ctx context.Context) error {
	if !f.opts.Strict {
		return nil
	}
	refused := f.records.find(f.to).Refused
	if refused == nil {
		return nil
	}
	_, recipe, err := f.readSubtitles()
	if err != nil || !refused.appliesTo(ctx, recipe, f.from) {
		return err
	}
	return refused.Refuse(notSaved)
}

// redoUnchecked announces that a result of unknown flaws is made again, or returns why it must not be.
func (f *conversion) redoUnchecked() error {
	if f.plan.isSource(f.to) {
		return fmt.Errorf("%s was not checked for damage, and is among the sources: move or delete it to convert again", f.to)
	}
	f.report.noticeOnce("An older malla did not check its results for damage. With --strict, those files are converted again.")
	return nil
}

// acceptFinished takes over the flaws of an earlier result. With --strict, they are an error.
func (f *conversion) acceptFinished(record resultRecord) error {
	f.flaws = record.FlawReport
	if f.opts.Strict && f.flaws.IsIncomplete() {
		return f.flaws.Refuse("and stays at " + f.to + " from an earlier run")
	}
	return nil
}
