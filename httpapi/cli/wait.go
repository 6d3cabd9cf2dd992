package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/cli/fileref"
	"malla/httpapi/cli/outcome"
)

// WaitCmd waits for conversions.
type WaitCmd struct {
	Remote
	Jobs []string `arg:"" name:"job" help:"Job ids, from malla convert or malla jobs."`

	Strict bool `help:"Treat an incomplete result, as from a damaged file, as a failure."`
}

// Help is shown by --help.
func (WaitCmd) Help() string {
	return `Waits until the conversions have ended, and prints the names of their results. The exit
code is 0 only if all have completed.

    malla wait $(malla convert Tapes/ flac)`
}

// Run waits for all jobs, also after one has failed.
func (c WaitCmd) Run(env *Env, s *session) error {
	if slices.ContainsFunc(c.Jobs, func(id string) bool { return strings.TrimSpace(id) == "" }) {
		return Usage("a job id is empty: pass the ids that malla convert has printed")
	}
	var queued []api.Queueing
	var errs []error
	for _, id := range c.Jobs {
		switch job, err := s.Job(env.ctx, id); {
		case err == nil:
			queued = append(queued, api.Queueing{JobID: job.ID, InputFile: job.InputFile})
		case api.Transient(err): // waiting tries again
			queued = append(queued, api.Queueing{JobID: id, InputFile: id})
		default:
			errs = append(errs, fmt.Errorf("%s: %w", sanitize(id), err))
		}
	}
	return errors.Join(append(errs, ConvertCmd{Remote: c.Remote, Strict: c.Strict}.waitAll(env, s, queued))...)
}

// waitAll waits for each job in turn. The jobs still run in parallel.
func (c ConvertCmd) waitAll(env *Env, s *session, queued []api.Queueing) error {
	var errs []error
	var incomplete outcome.IncompleteList
	var notes outcome.NoteTally
	ended := []api.Job{}
	for _, q := range queued {
		if q.JobID == "" {
			continue
		}
		job, err := c.follow(env, s, q)
		flaws := outcome.FlawsOf(job)
		switch {
		case errors.Is(err, context.Canceled):
			fmt.Fprintf(env.Stderr, "The conversion continues. To stop it, run: malla cancel %s\n", q.JobID)
			return err
		case err != nil:
			errs = append(errs, err)
			continue
		case job.Status != api.Completed && !c.single:
			errs = append(errs, fmt.Errorf("%s: %w", sanitize(q.InputFile), outcome.JobError(job)))
		case job.Status != api.Completed:
			errs = append(errs, outcome.JobError(job))
		case c.Strict && flaws.IsIncomplete():
			errs = append(errs, fmt.Errorf("%s: %w", sanitize(q.InputFile), flaws.Refuse("and is in your library as "+job.OutputFile)))
		case !c.JSON && job.Estimate:
			fmt.Fprintln(env.Stdout, sanitize(q.InputFile+": "+outcome.EstimateText(job)))
		case !c.JSON:
			known := s.namesakes(env.ctx, api.Media{Name: job.OutputFile})
			if known != nil && job.OutputFormat == state.LadderFormat { // lists leave it out
				known.Add(fileref.File{ID: job.OutputID, Name: job.OutputFile})
			}
			fmt.Fprintln(env.Stdout, sanitize(known.Ref(job.OutputID)))
		}
		ended = append(ended, job)
		if job.Status != api.Completed {
			continue
		}
		for _, n := range outcome.LostNotes(outcome.NotesOf(job)) {
			if !outcome.HasText(c.announced[job.ID], n.Text) {
				c.printLines(env.Stderr, notes.Add(outcome.LabelNote, n.Text, q.InputFile))
			}
		}
		if flaws.IsIncomplete() {
			result := outcome.IncompleteResult{Source: q.InputFile, Destination: job.OutputFile, FlawReport: flaws, Failed: c.Strict}
			c.printLines(env.Stderr, incomplete.Add(result))
		}
	}

	if c.JSON {
		errs = append(errs, c.printEnded(env, ended))
	}
	if c.Strict && slices.ContainsFunc(ended, outcome.HidesFlaws) {
		fmt.Fprintln(env.Stderr, outcome.HiddenFlawsWarning)
	}
	c.printLines(env.Stderr, notes.Lines(len(queued)))
	c.printLines(env.Stderr, incomplete.Lines())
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
	bar := c.output(env).PercentBar(q.InputFile)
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
