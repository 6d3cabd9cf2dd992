package jobs

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
)

// statuses maps job states to API statuses.
var statuses = map[state.JobState]string{
	state.Queued: api.Pending, state.Running: api.Processing, state.Done: api.Completed, state.Failed: api.Failed, state.Canceled: api.Failed,
}

const (
	defaultJobs = 50
	// MaxListed is the maximum number of jobs in a list.
	MaxListed = 200
)

// listJobs returns a page of the caller's jobs. Anonymous callers get all jobs, masked: the mesh's
// load is public, but file and user names are not.
func (c call) listJobs() error {
	limit := defaultJobs
	if text := c.Query("limit"); text != "" {
		n, err := strconv.Atoi(text)
		if err != nil {
			return state.InvalidField("limit", "must be a number")
		}
		limit = min(max(n, 1), MaxListed)
	}
	all, status := c.View().Jobs(), c.Query("status")
	if c.Caller().SignedIn() {
		all = c.View().JobsOf(c.UserID())
	}
	behind, err := c.afterCursor()
	if err != nil {
		return err
	}
	canceled := c.Query("canceled")
	if canceled != "" && canceled != "true" && canceled != "false" {
		return state.InvalidField("canceled", "must be true or false, or be left out")
	}
	var found []*state.Job
	for j := range all {
		if !behind(j) || status != "" && statuses[j.State] != status || canceled != "" && (j.State == state.Canceled) != (canceled == "true") {
			continue
		}
		if found = append(found, j); len(found) > limit {
			break
		}
	}
	next := ""
	if len(found) > limit {
		found = found[:limit]
		next = fmt.Sprintf("%d.%s", found[limit-1].Created, found[limit-1].ID)
	}
	list := api.JobList{Jobs: c.jobsOf(found), Next: next}
	if !c.Caller().SignedIn() {
		for i := range list.Jobs {
			list.Jobs[i] = c.Masked(list.Jobs[i])
		}
	}
	return c.SendJSON(list)
}

// afterCursor returns a function that reports whether a job comes after the cursor. It must be called
// in list order, because jobs queued together share a log index. The cursor's job may no longer
// exist.
func (c call) afterCursor() (func(*state.Job) bool, error) {
	text := c.Query("cursor")
	if text == "" {
		return func(*state.Job) bool { return true }, nil
	}
	created, id, _ := strings.Cut(text, ".")
	last, err := strconv.ParseUint(created, 10, 64)
	if err != nil {
		return nil, state.InvalidField("cursor", "must be the value of next from an earlier response")
	}
	passed := false
	return func(j *state.Job) bool {
		behind := passed || j.Created < last
		passed = behind || string(j.ID) == id
		return behind
	}, nil
}

// jobsOf converts jobs to their API form.
func (c call) jobsOf(found []*state.Job) []api.Job {
	look := c.NewPresenter(c.R().Context(), c.View(), found)
	list := []api.Job{}
	for _, j := range found {
		list = append(list, look.Job(j))
	}
	return list
}

// mask hides a file name except for its extension.
func (s *Server) mask(name string) string {
	if name == "" {
		return ""
	}
	return "•••" + s.Extension(name)
}

// Masked returns a job as anonymous callers see it.
func (s *Server) Masked(j api.Job) api.Job {
	j.Owner, j.InputFile, j.OutputFile, j.InputID, j.OutputID = s.mask(j.Owner), s.mask(j.InputFile), s.mask(j.OutputFile), "", ""
	if j.Owner != "" {
		j.Owner = "•••"
	}
	switch {
	case j.Canceled:
		j.Error = "canceled"
	case j.Error != "":
		j.Error = "the conversion failed"
	}
	j.Result, j.InputSHA256, j.Metadata, j.RuleID = nil, "", nil, ""
	j.Tasks, j.Notes, j.Whole, j.Redone, j.Waiting, j.Reused = nil, nil, "", "", "", false // these reveal the file's content and whether others have it
	j.NoteDetails, j.IdleNodes, j.Batch, j.ErrorCode = nil, nil, "", ""
	return j
}

// findJob returns the caller's job by ID or unique ID prefix. Jobs of other users are not found.
func (c call) findJob() (state.Job, error) { return c.Library().Job(c.Param("id")) }

// maxWait is how many seconds a request may wait for a job.
const maxWait = 10

// awaitJob is like findJob, but gives the job the time in ?wait= to end.
func (c call) awaitJob() (state.Job, error) {
	seconds, err := strconv.Atoi(cmp.Or(c.Query("wait"), "0"))
	if err != nil || seconds < 0 || seconds > maxWait {
		return state.Job{}, state.InvalidField("wait", "must be a number of seconds from 0 to %d", maxWait)
	}
	j, err := c.findJob()
	if err != nil || seconds == 0 {
		return j, err
	}
	view := c.Env.Await(c.R().Context(), time.Duration(seconds)*time.Second, func(v *state.View) bool {
		now, ok := v.Job(j.ID)
		return !ok || now.Ended()
	})
	c.Agreed(view.Index())
	return c.findJob()
}

func (c call) showJob() error {
	j, err := c.awaitJob()
	if err != nil {
		return err
	}
	look := c.NewPresenter(c.R().Context(), c.View(), []*state.Job{&j})
	wire := look.Job(&j)
	for number, k := range look.numbered(&j) {
		wire.Tasks, wire.Scenes = append(wire.Tasks, look.task(number, k)), append(wire.Scenes, scenesOf(k)...)
	}
	return c.SendJSON(wire)
}

func (c call) cancelJob() error {
	j, err := c.findJob()
	if err != nil {
		return err
	}
	return endpoint.Commit(c, state.CancelJob{ID: j.ID, Owner: c.UserID(), At: c.Env.Now().UTC()})
}

// retryJob requeues a failed or canceled job of the caller.
func (c call) retryJob() error {
	j, err := c.findJob()
	if err != nil {
		return err
	}
	return endpoint.Commit(c, state.RetryJob{
		ID:    j.ID,
		Owner: c.UserID(),
		Album: c.View().SharedAlbumRef(c.UserID(), j.Input.Media),
		At:    c.Env.Now().UTC(),
	})
}

// changeJob changes the priority of the caller's job.
func (c call) changeJob() error {
	var ask api.JobChange
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	if ask.Priority == "" {
		return state.InvalidField("priority", "is missing: it must be low, normal or high")
	}
	j, err := c.findJob()
	if err != nil {
		return err
	}
	p, err := c.priority(ask.Priority)
	if err != nil {
		return err
	}
	return endpoint.Commit(c, state.SetPriority{ID: j.ID, Owner: c.UserID(), Priority: p})
}

func (c call) queueStats() error {
	var q api.QueueStats
	for s, n := range map[state.JobState]*int{
		state.Queued: &q.Stats.Pending, state.Running: &q.Stats.Processing, state.Done: &q.Stats.Completed,
		state.Failed: &q.Stats.Failed, state.Canceled: &q.Stats.Failed,
	} {
		jobs := c.View().CountJobs(c.UserID(), s)
		q.TotalJobs += jobs
		*n += jobs
	}
	q.Canceled = c.View().CountJobs(c.UserID(), state.Canceled)
	q.QueueLength = q.Stats.Pending + q.Stats.Processing
	return c.SendJSON(q)
}
