package cli

import (
	"context"

	"malla/httpapi/api"
)

// fewJobs is how many jobs of malla convert are worth requests of their own.
const fewJobs = 20

func (c ConvertCmd) newAdviser() *adviser {
	if c.formatWord != "" {
		return newAdviser(" instead of " + c.formatWord)
	}
	return newAdviser("")
}

// announceLosses prints what the queued jobs are known to lose, and how to avoid it. It returns the losses by job ID.
func (c ConvertCmd) announceLosses(env *Env, s *session, ask api.ConvertRequest, queued []api.Queueing) map[string][]api.JobNote {
	if c.JSON {
		return nil
	}
	jobs, adviser := s.queuedJobs(env.ctx, queued), c.newAdviser()
	announced := map[string][]api.JobNote{}
	var notes noteTally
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
		t, losses := newTrial(s, one, job.OutputFormat, job.Options), lostNotes(notesOf(job))
		if len(queued) <= fewJobs {
			losses = t.expectedLosses(env.ctx, job)
		}

		announced[job.ID] = losses
		for _, n := range losses {
			c.printLines(env.Stderr, notes.add(labelExpected, n.Text, name))
		}
		if i%c.outputs() == 0 { // the flags are not for --also
			advice = append(advice, adviser.advise(env.ctx, t, losses)...)
		}
	}
	c.printLines(env.Stderr, notes.lines(len(queued)))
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
