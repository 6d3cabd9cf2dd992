package cli

import (
	"encoding/json"
	"io"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/outcome"
	"malla/httpapi/cli/screen"
)

// watch shows the job until it ends. An interrupt stops watching, but not the job.
func (c JobCmd) watch(env *Env, s *session) error {
	show := c.watchLines
	if c.JSON {
		show = c.watchJSON
	} else if console.CanDraw(env.Stdout) {
		show = c.watchScreen
	}
	job, err := show(env, s)
	if err != nil {
		return err
	}
	return outcome.JobError(job)
}

// poll calls show with each state of the job until it has ended, and returns the last.
func (c JobCmd) poll(env *Env, s *session, show func(api.Job) error) (last api.Job, err error) {
	var outage api.Outage
	for {
		job, err := s.Job(env.ctx, c.Job)
		if outage.Retry(env.ctx, err) {
			continue
		}
		if err != nil {
			return last, err
		}
		last = job
		if err := show(job); err != nil || job.Ended() {
			return last, err
		}
		if !retry.Sleep(env.ctx, watchEvery) {
			return last, env.ctx.Err()
		}
	}
}

// watchJSON prints a line for every change.
func (c JobCmd) watchJSON(env *Env, s *session) (api.Job, error) {
	shown := ""
	return c.poll(env, s, func(job api.Job) error {
		text, err := json.Marshal(job)
		if err != nil || string(text) == shown {
			return err
		}
		shown = string(text)
		return env.printJSON(job)
	})
}

// watchLines prints a line for each new status, and the progress now and then. What happens to the nodes goes to
// standard error.
func (c JobCmd) watchLines(env *Env, s *session) (api.Job, error) {
	display := screen.NewDisplay(io.Discard, env.Stderr)
	defer display.Show(env.ctx, s.Nodes)()
	var shown api.Job
	var shownAt time.Time
	return c.poll(env, s, func(job api.Job) error {
		setJob(display, job)
		if job.Status != shown.Status || job.Waiting != shown.Waiting || time.Since(shownAt) >= screen.LogEvery && jobLine(job) != jobLine(shown) {
			shown, shownAt = job, time.Now()
			display.Println(env.Stdout, jobLine(job))
		}
		if job.TimeSaved >= 1 {
			display.Println(env.Stderr, outcome.SavedText(job.TimeSaved))
		}
		return nil
	})
}

// watchScreen draws the job, and leaves its last details in the terminal.
func (c JobCmd) watchScreen(env *Env, s *session) (api.Job, error) {
	display := screen.NewDisplay(env.Stdout, env.Stdout)
	hide := display.Show(env.ctx, s.Nodes)
	waiting := ""
	job, err := c.poll(env, s, func(job api.Job) error {
		if job.Waiting != waiting && job.Waiting != "" { // too long for the screen
			display.Println(env.Stdout, "Waiting. "+job.Waiting)
		}
		waiting = job.Waiting
		setJob(display, job)
		return nil
	})
	if hide(); err == nil {
		err = aligned(env.Stdout, jobFacts(s.withRefs(env.ctx, job)[0]))
	} else if job.ID != "" {
		display.Println(env.Stdout, jobLine(job))
	}
	return job, err
}

func setJob(display *screen.Display, job api.Job) {
	display.Update(func(b *screen.Board) { b.SetJob(b.File(job.ID, job.InputFile, job.InputSize), job, time.Now()) })
}
