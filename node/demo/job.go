package demo

import (
	"context"
	"fmt"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
)

// stallLimit ends an unattended demo. It is longer than the mesh waits for a stalled task.
const stallLimit = 10 * time.Minute

// convert requests the conversion and waits until it has ended.
func (d *demo) convert(ctx context.Context) (job api.Job, err error) {
	d.begin("Converting %s to MP4", d.film.name)
	var asked api.Converting
	send := func(ctx context.Context, c *api.Client) (err error) {
		// Deinterlacing may change the number of frames.
		options := fmt.Appendf(nil, `{"copy":"never","deinterlace":"never","preset":%q}`, d.film.preset)
		asked, err = c.Convert(ctx, api.ConvertRequest{InputFile: d.film.id, OutputFormat: "mp4", Options: options})
		return err
	}
	if err = d.retry(ctx, send); api.IsNotFound(err) { // the user deleted the film
		if err = d.upload(ctx); err == nil {
			err = d.retry(ctx, send)
		}
	}
	if err != nil {
		return job, fmt.Errorf("convert %s: %w", d.film.name, err)
	}
	d.locked(func() {
		d.job, d.failures, d.step = api.Job{ID: asked.JobID, InputFile: d.film.name, InputID: d.film.id}, nil, ""
	})
	if d.cfg.Chaos {
		d.tasks.Go(func() { d.causeChaos(ctx) })
	}
	progressed, signedOut := time.Now(), false
	err = d.until(ctx, func() bool {
		if d.keys || d.job.Progress != job.Progress {
			progressed = time.Now()
		}
		job, signedOut = d.job, d.signedOut && (d.cfg.Exit || !d.keys) // otherwise the screen says so
		return !active(job) || signedOut || time.Since(progressed) > stallLimit
	})
	if signedOut {
		err = errSignedOut
	} else if err == nil && active(job) {
		err = fmt.Errorf("the conversion made no progress for %s", stallLimit)
	}
	return job, err
}

// deleteOutput keeps the next conversion from reusing the result.
func (d *demo) deleteOutput(ctx context.Context, job api.Job) error {
	if job.OutputID == "" {
		return nil
	}
	d.begin("Deleting %s", job.OutputFile)
	return d.retry(ctx, func(ctx context.Context, c *api.Client) error {
		if _, err := c.Delete(ctx, job.OutputID); unlessGone(err) != nil {
			return err
		}
		return unlessGone(c.Purge(ctx, job.OutputID))
	})
}

func unlessGone(err error) error {
	if api.IsNotFound(err) {
		return nil
	}
	return err
}

func active(job api.Job) bool {
	return job.ID != "" && job.Status != api.Completed && job.Status != api.Failed
}

// updateJob replaces the job and logs what has changed.
func (s *state) updateJob(job api.Job) {
	old := s.job
	s.job = job
	if job.Segments > 0 && old.Segments == 0 {
		s.log("The mesh split the film into %d segments", job.Segments)
	}
	if job.Whole != "" && old.Whole == "" {
		s.log("Not split: %s", job.Whole)
	}
	if job.Redone != old.Redone {
		s.log("Starting over: %s", job.Redone)
	}
	for _, task := range screen.NewAttempts(old, job) {
		if text := screen.Takeover(task, s.taskName(task)); text != "" {
			s.log("%s", text)
		} else {
			s.logRoutine("%s works on %s (%.0f%% done)", task.Node, s.taskName(task), job.Progress)
		}
	}
}

// logRoutine adds an event that the screen shows in its table instead.
func (s *state) logRoutine(format string, args ...any) {
	if !s.keys {
		s.log(format, args...)
	}
}

func (s *state) tasksOf(n *node) []api.Task { return screen.TasksOf(s.job, n.name) }

func (s *state) taskName(task api.Task) string {
	if task.Kind == "convert" {
		return "the film"
	}
	return screen.TaskName(s.job, task)
}
