package jobs

import (
	"cmp"
	"regexp"
	"slices"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
	"malla/node/convert/note"
	"malla/node/library"
)

// batchListedFor is how long a batch is listed after its last job has ended: as long as its temporary results last.
const batchListedFor = state.TempFileRetention

var (
	validBatch = regexp.MustCompile(`^[A-Za-z0-9_-]{1,64}$`)
	errNoBatch = state.Errorf(state.NotFound, "no such batch")
)

func (s *Server) batchRoutes() []endpoint.Route {
	return []endpoint.Route{
		{
			Method: "GET",
			Path:   "/batches",
			Right:  auth.User,
			Scope:  auth.Read | auth.Convert,
			Handle: s.handle(call.listBatches),
			Doc: doc{
				ID:    "listBatches",
				Text:  "List your batches",
				More:  "A batch is the jobs that were requested with the same `batch`. It is listed until a day after its last job has ended.",
				Gives: api.BatchList{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/batches/:id",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.cancelBatch),
			Doc:    doc{ID: "cancelBatch", Text: "Cancel the jobs of a batch", More: "Results of finished jobs stay."},
		},
		{
			Method: "GET",
			Path:   "/batches/:id/archive",
			Right:  auth.Link,
			Scope:  auth.Read,
			Handle: s.handle(call.sendBatch),
			Doc:    doc{ID: "downloadBatch", Text: "Download the results of a batch as one zip file", Gives: openapi.Body{Kind: "application/zip"}},
		},
		{
			Method: "POST",
			Path:   "/batches/:id/url",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.signBatch),
			Doc: doc{
				ID:    "signBatch",
				Text:  "Create a signed address for the zip file of a batch",
				More:  "It works without a token, until `expires_at` or until the session or token that created it ends.",
				Gives: api.SignedURL{},
			},
		},
	}
}

// batchID validates the batch of a request.
func (c call) batchID(sent string) (state.BatchID, error) {
	switch {
	case sent == "":
	case !validBatch.MatchString(sent):
		return "", state.InvalidField("batch", "must be at most 64 letters, digits, hyphens and underscores")
	case c.View().Level() < state.FilmLevel:
		return "", state.InvalidField("batch", "works once all nodes are upgraded: leave it out")
	}
	return state.BatchID(sent), nil
}

// resultOf returns the output of a job, if its owner still has it.
func resultOf(view *state.View, j *state.Job) (result library.ExportItem, ok bool) {
	if j.State != state.Done {
		return result, false
	}
	if f, ok := view.TempFile(j.Owner, j.Output); ok {
		return library.ExportItem{Item: f.AsMedia(), Temporary: true}, true
	}
	result.Item, ok = view.Media(j.Output)
	return result, ok && result.Item.Owner == j.Owner
}

// batchOf sums up the jobs of one batch.
func batchOf(view *state.View, jobs []*state.Job) api.Batch {
	first := jobs[0]
	b := api.Batch{ID: string(first.Batch), InputFile: first.Input.Name, OutputFormat: first.Format, CreatedAt: api.WireTime(first.CreatedAt), Jobs: len(jobs)}
	for _, j := range jobs {
		switch j.State {
		case state.Done:
			b.Completed++
			if slices.ContainsFunc(j.NoteDetails, func(n state.Note) bool { return note.IsFlaw(n.Code) }) {
				b.Flawed++
			}
		case state.Failed:
			b.Failed++
		case state.Canceled:
			b.Canceled++
		default:
			b.Active++
		}
		result, ok := resultOf(view, j)
		if ok {
			b.Results, b.Size = b.Results+1, b.Size+result.Item.Content.Blob.Size
		}
		if result.Temporary {
			b.TempFiles = append(b.TempFiles, string(result.Item.ID))
		}
	}
	return b
}

func (c call) listBatches() error {
	view, since := c.View(), c.Env.Now().Add(-batchListedFor)
	recent := map[state.BatchID]bool{}
	for j := range view.BatchedJobs(c.UserID()) {
		if !j.Ended() || j.FinishedAt.After(since) {
			recent[j.Batch] = true
		}
	}
	var all [][]*state.Job
	for id := range recent {
		all = append(all, slices.Collect(view.BatchJobs(c.UserID(), id)))
	}
	slices.SortFunc(all, func(a, b []*state.Job) int {
		return cmp.Or(cmp.Compare(b[0].Created, a[0].Created), cmp.Compare(a[0].Batch, b[0].Batch))
	})
	list := api.BatchList{Batches: []api.Batch{}}
	for _, jobs := range all {
		list.Batches = append(list.Batches, batchOf(view, jobs))
	}
	return c.SendJSON(list)
}

// batchJobs returns the jobs of the owner's batch in the path.
func (c call) batchJobs(owner state.UserID) ([]*state.Job, error) {
	id := c.Param("id")
	if !validBatch.MatchString(id) {
		return nil, errNoBatch
	}
	if jobs := slices.Collect(c.View().BatchJobs(owner, state.BatchID(id))); len(jobs) > 0 {
		return jobs, nil
	}
	err := c.Refresh() // another node may have just begun it
	if jobs := slices.Collect(c.View().BatchJobs(owner, state.BatchID(id))); len(jobs) > 0 {
		return jobs, nil
	}
	return nil, cmp.Or[error](err, errNoBatch)
}

func (c call) cancelBatch() error {
	jobs, err := c.batchJobs(c.UserID())
	if err != nil {
		return err
	}
	return endpoint.Commit(c, state.CancelBatch{Batch: jobs[0].Batch, Owner: c.UserID(), At: c.Env.Now().UTC()})
}

func (c call) archivePath() string { return "/batches/" + c.Param("id") + "/archive" }

// batchResults returns the results of the owner's batch in the path, with names that differ.
func (c call) batchResults(owner state.UserID) (results []library.ExportItem, err error) {
	jobs, err := c.batchJobs(owner)
	if err != nil {
		return nil, err
	}
	names := library.FileNames{}
	for _, j := range jobs {
		if result, ok := resultOf(c.View(), j); ok {
			if result.Name, ok = names.Of(&result.Item); !ok {
				results = append(results, result)
			}
		}
	}
	if len(results) == 0 {
		return nil, state.Errorf(state.Conflict, "this batch has no results: they are not ready, were deleted, or have expired")
	}
	return results, nil
}

func (c call) signBatch() error {
	if _, err := c.batchResults(c.UserID()); err != nil {
		return err
	}
	return c.sendSigned(c.archivePath(), 0)
}

func (c call) sendBatch() error {
	owner, allowed, err := c.downloader(c.archivePath())
	if err != nil {
		return err
	}
	results, err := c.batchResults(owner)
	if err != nil {
		return err
	}
	return c.SendArchive("converted", results, endpoint.ArchiveAccess{
		Any: allowed,
		One: func(*state.View, *state.Media) bool { return true }, // they are the owner's, and deleted bytes stay for a while
	})
}
