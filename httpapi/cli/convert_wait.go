package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"malla/httpapi/api"
)

// waitAll waits for each job in turn. The jobs still run in parallel.
func (c ConvertCmd) waitAll(env *Env, s *session, queued []api.Queueing) error {
	var errs []error
	var incomplete incompleteList
	var notes noteTally
	ended := []api.Job{}
	for _, q := range queued {
		if q.JobID == "" {
			continue
		}
		job, err := c.follow(env, s, q)
		flaws := flawsOf(job)
		switch {
		case errors.Is(err, context.Canceled):
			fmt.Fprintf(env.Stderr, "The conversion continues. To stop it, run: malla cancel %s\n", q.JobID)
			return err
		case err != nil:
			errs = append(errs, err)
			continue
		case job.Status != api.Completed && !c.single:
			errs = append(errs, fmt.Errorf("%s: %w", sanitize(q.InputFile), jobError(job)))
		case job.Status != api.Completed:
			errs = append(errs, jobError(job))
		case c.Strict && flaws.isIncomplete():
			errs = append(errs, fmt.Errorf("%s: %w", sanitize(q.InputFile), &incompleteError{flaws, "and is in your library as " + job.OutputFile}))
		case !c.JSON && job.Estimate:
			fmt.Fprintln(env.Stdout, sanitize(q.InputFile+": "+estimateText(job)))
		case !c.JSON:
			fmt.Fprintln(env.Stdout, sanitize(s.namesakes(env.ctx, api.Media{Name: job.OutputFile}).ref(job.OutputID)))
		}
		ended = append(ended, job)
		if job.Status != api.Completed {
			continue
		}
		for _, n := range lostNotes(notesOf(job)) {
			if !hasText(c.announced[job.ID], n.Text) {
				c.printLines(env.Stderr, notes.add(labelNote, n.Text, q.InputFile))
			}
		}
		if flaws.isIncomplete() {
			c.printLines(env.Stderr, incomplete.add(incompleteResult{q.InputFile, job.OutputFile, flaws, c.Strict}))
		}
	}

	if c.JSON {
		errs = append(errs, c.printEnded(env, ended))
	}
	if c.Strict && slices.ContainsFunc(ended, hidesFlaws) {
		fmt.Fprintln(env.Stderr, hiddenFlawsWarning)
	}
	c.printLines(env.Stderr, notes.lines(len(queued)))
	c.printLines(env.Stderr, incomplete.lines())
	return errors.Join(errs...)
}

// printLines prints lines for people, unless the output is JSON.
func (c ConvertCmd) printLines(w io.Writer, lines []string) {
	if c.JSON {
		return
	}
	for _, line := range lines {
		fmt.Fprintln(w, sanitize(line))
	}
}

// printEnded prints the finished job as JSON, or a list if several were requested.
func (c ConvertCmd) printEnded(env *Env, ended []api.Job) error {
	if c.single && len(ended) == 1 {
		return env.printJSON(ended[0])
	}
	return env.printJSON(ended)
}

// follow waits for a job to finish, showing a progress bar.
func (c ConvertCmd) follow(env *Env, s *session, q api.Queueing) (api.Job, error) {
	bar := env.percentBar(q.InputFile, c.JSON)
	defer bar.Clear()
	reason := ""
	return s.WaitJob(env.ctx, q.JobID, func(job api.Job) {
		if job.Waiting != "" && job.Waiting != reason { // too long for the bar, which only terminals show
			bar.Clear()
			fmt.Fprintln(env.Stderr, sanitize(job.InputFile+" is waiting. "+job.Waiting))
		}
		reason, job.Waiting = job.Waiting, ""
		bar.Describe(sanitize(strings.Join(append([]string{job.InputFile + " to " + job.OutputFormat}, progressDetails(job)...), "  ")))
		bar.Set(int(job.Progress))
	})
}
