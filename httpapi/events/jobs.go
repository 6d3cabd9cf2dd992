package events

import (
	"fmt"
	"maps"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/jobs"
)

func (s *stream) publicChanges(view *state.View) []event {
	var found []*state.Job
	n := 0
	for j := range view.Jobs() {
		if j.Modified > s.since {
			found = append(found, j)
		}
		if n++; n == publicJobs {
			break
		}
	}
	return s.jobEvents(view, found)
}

func (s *stream) jobEvents(view *state.View, found []*state.Job) []event {
	look := s.call.Jobs.NewPresenter(s.call.R().Context(), view, found)
	var all []event
	for _, j := range found {
		all = append(all, event{j.Modified, "job", s.job(look, j)})
	}
	return all
}

// job returns a job as this client may see it, and records the progress sent. It leaves out the
// tasks, because a video may have hundreds.
func (s *stream) job(look jobs.Presenter, j *state.Job) api.Job {
	wire := look.Job(j)
	if wire.Ended() {
		delete(s.progress, wire.ID)
	} else {
		s.progress[wire.ID] = progressOf(wire)
	}
	if s.public {
		return s.call.Jobs.Masked(wire)
	}
	return wire
}

// queuePositions is the event with the queue positions of pending jobs. They change when other jobs
// do.
type queuePositions struct {
	Positions map[string]int    `json:"positions"`         // job id -> position, starting at 1
	Waiting   map[string]string `json:"waiting,omitempty"` // job id -> why no node can run it; its position is then 0
}

// longestQueue is how many of a user's newest jobs get positions: the largest batch, whose oldest jobs run first, and some more.
const longestQueue = api.MaxConversions + 100

// queueEvents returns the queue positions of the user's newest pending jobs, if they changed.
func (s *stream) queueEvents(view *state.View) []event {
	if s.public {
		return nil
	}
	now := map[string]int{}
	var found []*state.Job
	n, queued := 0, view.CountJobs(s.call.UserID(), state.Queued)
	for j := range view.JobsOf(s.call.UserID()) {
		if len(found) == queued || n == longestQueue {
			break
		}
		if n++; j.State == state.Queued {
			found = append(found, j)
		}
	}
	places := s.call.Jobs.QueuePositions(view, found)
	waiting, reasonOf := map[string]string{}, s.call.Jobs.WaitingReasons(view)
	for _, j := range found {
		now[string(j.ID)] = places[j.ID]
		if why := reasonOf(j); why != "" {
			now[string(j.ID)], waiting[string(j.ID)] = 0, why
		}
	}
	if maps.Equal(now, s.positions) {
		return nil
	}
	s.positions = now
	return []event{{0, "queue", queuePositions{now, waiting}}}
}

// shownProgress is the part of a running job whose change causes an event.
type shownProgress struct {
	percent  float64
	uploaded float64
	eta      int // whole seconds, plus 1; 0 if there is none
	step     string
	waiting  string
	idle     string
}

func progressOf(j api.Job) shownProgress {
	p := shownProgress{percent: j.Progress, step: j.Step, waiting: j.Waiting, idle: fmt.Sprint(j.IdleNodes)}
	if j.ETA != nil {
		p.eta = 1 + int(*j.ETA)
	}
	if j.Uploaded != nil {
		p.uploaded = *j.Uploaded
	}
	return p
}

// progressEvents returns events for running jobs whose progress changed.
func (s *stream) progressEvents(view *state.View) []event {
	var running []*state.Job
	for j := range view.JobsIn(state.Running) {
		if s.public || j.Owner == s.call.UserID() {
			running = append(running, j)
		}
		if len(running) == jobs.MaxListed {
			break
		}
	}
	look := s.call.Jobs.NewPresenter(s.call.R().Context(), view, running)
	var all []event
	for _, j := range running {
		before, told := s.progress[string(j.ID)]
		if wire := s.job(look, j); !told || progressOf(wire) != before {
			all = append(all, event{0, "job", wire})
		}
	}
	return all
}
