package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/fileref"
)

// JobsCmd lists conversions.
type JobsCmd struct {
	Remote
	Status string `enum:"pending,processing,completed,failed," default:"" help:"Show only jobs that are pending, processing, completed or failed."`
	Limit  int    `default:"20" help:"Maximum number of jobs."`
	All    bool   `short:"a" help:"List all jobs, however many there are."`
	Watch  bool   `short:"w" help:"Watch the jobs until you press Ctrl-C. With --json, print a line for every change."`
}

// Help is shown by --help.
func (JobsCmd) Help() string {
	return `Lists your conversions, newest first.

    malla jobs
    malla jobs --all --status failed
    malla jobs --watch --status processing
    malla jobs --watch --json | jq .status`
}

// Run prints the list once or until interrupted.
func (c JobsCmd) Run(env *Env, s *session) error {
	if c.Limit < 1 {
		return Usage("--limit %d: must be at least 1", c.Limit)
	}
	if c.Watch {
		return c.watch(env, s)
	}
	jobs, err := c.list(env, s)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(jobs)
	}
	if len(jobs) == 0 {
		fmt.Fprintln(env.Stderr, "No jobs.")
		return nil
	}
	return table(env.Stdout, jobRows(s.withRefs(env.ctx, jobs...)))
}

// list returns the newest jobs, from as many pages as needed.
func (c JobsCmd) list(env *Env, s *session) ([]api.Job, error) {
	const onePage = 200
	if !c.All && c.Limit <= onePage {
		return s.Jobs(env.ctx, c.Status, c.Limit)
	}
	jobs := []api.Job{}
	for j, err := range s.AllJobs(env.ctx, c.Status) {
		if err != nil {
			return nil, err
		}
		if jobs = append(jobs, j); !c.All && len(jobs) == c.Limit {
			break
		}
	}
	return jobs, nil
}

// withRefs returns copies of jobs whose file names mean exactly their files in other commands. A job
// has the names from the time when it ran, and other files may have them now.
func (s *session) withRefs(ctx context.Context, jobs ...api.Job) []api.Job {
	var refs []string
	for _, j := range jobs {
		refs = append(refs, j.InputID, j.InputFile, j.OutputID, j.OutputFile)
	}
	known, _ := s.lookUp(ctx, slices.DeleteFunc(refs, func(ref string) bool { return ref == "" })...) // without it, the names stay
	label := func(id, name string) string {
		f, _ := known.ByID(id)
		if id == "" || known.Ref(id) == name || f.Path == "" && len(known.Find(name)) == 0 {
			return name
		}
		return fileref.Label(fileref.File{ID: id, Path: f.Path}.Exact(), id, name)
	}
	jobs = slices.Clone(jobs)
	for i, j := range jobs {
		jobs[i].InputFile, jobs[i].OutputFile = label(j.InputID, j.InputFile), label(j.OutputID, j.OutputFile)
	}
	return jobs
}

func jobRows(jobs []api.Job) [][]string {
	rows := [][]string{{"JOB", "FILE", "FORMAT", "STATUS", "DONE", "NODE", "DURATION", "OUTPUT"}}
	for _, j := range jobs {
		took, node, output := "", j.WorkerID, j.OutputFile
		if j.Duration != nil {
			took = formatSeconds(*j.Duration)
		}
		if node == "" {
			node = j.AssignedWorker
		}
		if j.Error != "" {
			output = j.Error
		}
		if !j.Ended() {
			output = strings.Join(progressDetails(j), ", ")
		}
		rows = append(rows, []string{j.ID, j.InputFile, j.OutputFormat, statusText(j), fmt.Sprintf("%.0f%%", j.Progress), node, took, output})
	}
	return rows
}

// statusText returns the status of a job as one word.
func statusText(j api.Job) string {
	if j.Canceled {
		return "canceled"
	}
	return j.Status
}

// formatSeconds formats a duration in seconds.
func formatSeconds(seconds float64) string {
	if seconds <= 0 {
		return ""
	}
	return strconv.FormatFloat(seconds, 'f', 1, 64) + " s"
}

// watchEvery is the polling interval of --watch.
const watchEvery = time.Second

// watch shows the list whenever it changes. An interrupt ends it normally; a server that stays
// unreachable is an error.
func (c JobsCmd) watch(env *Env, s *session) error {
	shown := map[string]string{} // job -> its JSON
	redraw := console.CanDraw(env.Stdout) && !c.JSON
	var outage api.Outage
	for first := true; ; first = false {
		jobs, err := c.list(env, s)
		if outage.Retry(env.ctx, err) {
			continue
		}
		if env.ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
		changed, err := changedJobs(jobs, shown)
		if err != nil {
			return err
		}
		if first || len(changed) > 0 {
			if err := c.show(env, s, jobs, changed, redraw); err != nil {
				return err
			}
		}
		if !retry.Sleep(env.ctx, watchEvery) {
			return nil
		}
	}
}

// changedJobs returns the jobs that changed since they were last shown, oldest first, and updates shown.
func changedJobs(jobs []api.Job, shown map[string]string) ([]api.Job, error) {
	var changed []api.Job
	for i := len(jobs) - 1; i >= 0; i-- {
		text, err := json.Marshal(jobs[i])
		if err != nil {
			return nil, err
		}
		if shown[jobs[i].ID] != string(text) {
			shown[jobs[i].ID] = string(text)
			changed = append(changed, jobs[i])
		}
	}
	return changed, nil
}

// show prints the changed jobs or, on a terminal, redraws the whole list.
func (c JobsCmd) show(env *Env, s *session, all, changed []api.Job, redraw bool) error {
	switch {
	case c.JSON:
		for _, j := range changed {
			if err := env.printJSON(j); err != nil {
				return err
			}
		}
		return nil
	case redraw:
		all = s.withRefs(env.ctx, all...)
		fmt.Fprint(env.Stdout, "\x1b[H\x1b[2J") // clear the screen
		return table(env.Stdout, jobRows(all))
	}
	return table(env.Stdout, jobRows(s.withRefs(env.ctx, changed...))[1:])
}

// CancelCmd stops conversions.
type CancelCmd struct {
	Remote
	Jobs []string `arg:"" help:"Job ids, from malla jobs."`
}

// Help is shown by --help.
func (CancelCmd) Help() string {
	return `Examples:

    malla cancel 4KZ7QJ
    malla jobs --status pending --json | jq -r '.[].job_id' | xargs malla cancel`
}

// Run cancels the jobs, continuing after errors.
func (c CancelCmd) Run(env *Env) error {
	return c.eachJob(env, c.Jobs, "canceled", (*api.Client).Cancel)
}

// RetryCmd queues conversions again.
type RetryCmd struct {
	Remote
	Jobs []string `arg:"" help:"Ids of jobs that failed or were canceled."`
}

// Help is shown by --help.
func (RetryCmd) Help() string {
	return `Retries failed or canceled conversions. A failed conversion keeps the tasks that it
had already finished.

    malla retry 4KZ7QJ
    malla jobs --status failed --json | jq -r '.[].job_id' | xargs malla retry`
}

// Run queues the jobs again, continuing after errors.
func (c RetryCmd) Run(env *Env) error {
	return c.eachJob(env, c.Jobs, "retried", (*api.Client).Retry)
}

// PriorityCmd moves a conversion in the queue.
type PriorityCmd struct {
	Remote
	Job      string `arg:"" help:"Id of a queued or running job."`
	Priority string `arg:"" enum:"low,normal,high" help:"low, normal, or high (administrators)."`
}

// Help is shown by --help.
func (PriorityCmd) Help() string {
	return `Conversions with a higher priority start first. Running ones are not stopped for them.

    malla priority 4KZ7QJ low`
}

// Run sets the priority.
func (c PriorityCmd) Run(env *Env, s *session) error {
	if err := s.SetPriority(env.ctx, c.Job, c.Priority); err != nil {
		return err
	}
	return c.print(env, map[string]string{"job_id": c.Job, "priority": c.Priority}, "%s has priority %s\n", sanitize(c.Job), c.Priority)
}

// eachJob calls do for each job, continuing after errors, and prints the jobs for which it
// succeeded.
func (r Remote) eachJob(env *Env, ids []string, done string, do func(*api.Client, context.Context, string) error) error {
	s, err := r.signedIn(env)
	if err != nil {
		return err
	}
	return r.each(env, ids, done, func(id string) error { return do(s.Client, env.ctx, id) })
}

// each calls do for each name, continuing after errors, and prints those for which it succeeded after the word done.
func (r Remote) each(env *Env, names []string, done string, do func(string) error) error {
	succeeded := []string{}
	var errs []error
	for _, name := range names {
		if err := do(name); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", sanitize(name), err))
			continue
		}
		succeeded = append(succeeded, name)
		if !r.JSON {
			fmt.Fprintf(env.Stdout, "%s %s\n", done, sanitize(name))
		}
	}
	if r.JSON {
		errs = append(errs, env.printJSON(map[string][]string{done: succeeded}))
	}
	return errors.Join(errs...)
}
