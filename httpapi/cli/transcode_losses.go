package cli

import (
	"context"

	"malla/httpapi/api"
)

// announceLosses prints what a job that was just queued is known to lose, and how to avoid it. Whatever it cannot
// learn now is among the notes of the result.
func (f *transcodeFile) announceLosses(ctx context.Context, id, input string) {
	if f.report.json {
		return
	}
	job, err := f.session.Job(ctx, id)
	if err != nil || job.Status == api.Failed {
		return
	}
	t := newTrial(f.session, f.request(input), job.OutputFormat, job.Options)
	t.early = job.Uploaded != nil
	if losses := t.expectedLosses(ctx, job); len(losses) > 0 {
		f.report.expect(ctx, f.transcodePair, t, losses)
	}
}

// expect prints the losses that no earlier file had, with their advice.
func (r *transcodeReport) expect(ctx context.Context, pair transcodePair, t trial, losses []api.JobNote) {
	select {
	case r.advising <- struct{}{}:
		defer func() { <-r.advising }()
	case <-ctx.Done():
		return
	}
	advice := r.adviser.advise(ctx, t, losses)
	if advice == nil && ctx.Err() != nil { // as when the upload is complete, after which they are announced again
		return
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	prefix := labelExpected + ": "
	if r.folder {
		prefix += pair.from + ": "
	}
	var lines []string
	for _, n := range losses {
		if r.notes.expect(n.Text, pair.from) {
			lines = append(lines, prefix+n.Text)
		}
	}
	if len(lines) == 0 && len(advice) > 0 { // an earlier file with these notes needed other flags
		lines = []string{"For " + pair.from + ":"}
	}
	r.printLines(append(lines, advice...))
}
