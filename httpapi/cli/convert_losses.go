package cli

import (
	"context"

	"malla/httpapi/api"
	"malla/httpapi/cli/outcome"
)

// fewJobs is how many jobs of malla convert are worth requests of their own.
const fewJobs = 20

func (c ConvertCmd) newAdviser() *outcome.Adviser {
	if c.formatWord != "" {
		return outcome.NewAdviser(" instead of " + c.formatWord)
	}
	return outcome.NewAdviser("")
}

// announceLosses prints what the queued jobs are known to lose, and how to avoid it. It returns the losses by job ID.
func (c ConvertCmd) announceLosses(env *Env, s *session, ask api.ConvertRequest, queued []api.Queueing) map[string][]api.JobNote {
	if c.JSON {
		return nil
	}
	jobs, adviser := s.queuedJobs(env.ctx, queued), c.newAdviser()
	announced := map[string][]api.JobNote{}
	var notes outcome.NoteTally
	var advice []string
	for i, q := range queued {
		job, ok := jobs[q.JobID]
		if !ok || job.Status == api.Failed {
			continue
		}
		one, name := ask, q.InputFile
		one.InputFile = job.InputID
		if ask.Outputs != nil {
			one.Outputs, name = ask.Outputs[i%c.outputs():], name+" to "+job.OutputFormat
		}
		t, losses := outcome.NewTrial(s.Client, one, job.OutputFormat, job.Options), outcome.LostNotes(outcome.NotesOf(job))
		if len(queued) <= fewJobs {
			losses = t.ExpectedLosses(env.ctx, job)
		}

		announced[job.ID] = losses
		for _, n := range losses {
			c.printLines(env.Stderr, notes.Add(outcome.LabelExpected, n.Text, name))
		}
		if i%c.outputs() == 0 { // the flags are not for --also
			advice = append(advice, adviser.Advise(env.ctx, t, losses)...)
		}
	}
	c.printLines(env.Stderr, notes.Lines(len(queued)))
	c.printLines(env.Stderr, advice)
	return announced
}

// queuedJobs returns the jobs by their IDs, without those that it cannot read now.
func (s *session) queuedJobs(ctx context.Context, queued []api.Queueing) map[string]api.Job {
	wanted, found := map[string]bool{}, map[string]api.Job{}
	for _, q := range queued {
		if q.JobID != "" {
			wanted[q.JobID] = true
		}
	}
	if len(wanted) <= fewJobs {
		for id := range wanted {
			if job, err := s.Job(ctx, id); err == nil {
				found[id] = job
			}
		}
		return found
	}

	for job := range s.AllJobs(ctx, "") { // the newest first
		if wanted[job.ID] {
			found[job.ID] = job
		}
		if len(found) == len(wanted) {
			break
		}
	}
	return found
}
