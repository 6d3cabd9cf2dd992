package jobs

import (
	"cmp"
	"context"
	"slices"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
	"malla/node/library"
	"malla/node/space"
)

// Space reports on the videos that rules replace, and reaches their originals.
type Space interface {
	// Report is like [space.Reporter.Report], and chooses the preset.
	Report(*state.View, space.Query) (api.SpaceReport, state.RuleID, error)
	// UndoInFolder has the node of a served file put its original back. The item has usually followed when it returns.
	UndoInFolder(context.Context, *state.Media) error
	// Compare shows a frame of an upload and of its original. CompareInFolder has the node of a served file do that.
	Compare(ctx context.Context, original, result state.Media, q api.PreviewQuery) (api.Preview, error)
	CompareInFolder(context.Context, *state.Media, api.PreviewQuery) (api.Preview, error)
}

var spaceStates = []string{string(api.SpaceConverting), string(api.SpaceWaiting), string(api.SpaceReplaced), string(api.SpaceDamaged), string(api.SpaceStays)}

// SpaceRoutes returns the routes of the page Save space.
func (s *Server) SpaceRoutes() endpoint.Group {
	return endpoint.Group{Name: "Automation", PathParams: map[string]string{"space": "Id of a video that a rule has replaced"}, Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/space",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.spaceReport),
			Doc: doc{
				ID:   "getSpaceReport",
				Text: "Show what replacing the videos of a folder saves",
				More: "It has your own videos, with those in subfolders. Where no rule replaces them, it assumes the preset `save-space`.",
				With: with{
					openapi.Query("folder", "A path; the default is the whole library", ""),
					openapi.Query("state", "List only the videos in this state", spaceStates),
					openapi.Query("unchecked", "`true`: list only the videos that have yet to be checked for damage", false),
					endpoint.LimitParam,
					endpoint.CursorParam,
				},
				Gives: api.SpaceReport{},
			},
		},
		{
			Method: "GET",
			Path:   "/space/:id/comparison",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.compareWithOriginal),
			Doc: doc{
				ID:    "compareWithOriginal",
				Text:  "Compare a frame of a replaced video with its original",
				More:  "Fails with 409 if the original is no longer kept.",
				With:  with{openapi.Query("at", "Seconds from the start", 0.0), motionParam},
				Gives: api.Preview{},
			},
		},
		{
			Method: "POST",
			Path:   "/space/:id/undo",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.undoReplacement),
			Doc: doc{
				ID:   "undoReplacement",
				Text: "Restore the original of a replaced video",
				More: "In an external folder, the node first reads all of the original, which can take minutes. No rule replaces it again.",
			},
		},
	}}
}

func (c call) spaceReport() error {
	q, err := c.readSpaceQuery()
	if err != nil {
		return err
	}
	report, id, err := c.Space.Report(c.View(), q)
	if err != nil {
		return err
	}
	if r, ok := c.View().Rule(id); ok {
		report.Rule = new(ruleOf(c.View(), &r))
	}
	c.addProgress(report.Files)
	return c.SendJSON(report)
}

func (c call) readSpaceQuery() (space.Query, error) {
	if c.Space == nil {
		return space.Query{}, errNoAutomation
	}
	limit, err := c.Limit()
	if err != nil {
		return space.Query{}, err
	}
	q := space.Query{
		Owner: c.UserID(), State: api.SpaceState(c.Query("state")), Unchecked: c.Query("unchecked") == "true",
		Cursor: c.Query("cursor"), Limit: min(cmp.Or(max(limit, 0), defaultJobs), MaxListed),
	}
	if q.State != "" && !slices.Contains(spaceStates, string(q.State)) {
		return q, state.InvalidField("state", "must be converting, waiting, replaced, damaged or stays")
	}

	asked := cmp.Or(c.Query("folder"), "/")
	path := library.PathOf(asked + "/")
	folder, ok := c.View().FolderAt(q.Owner, path)
	if !ok || (path == "" && asked != "/") {
		return q, state.Errorf(state.NotFound, "no such folder")
	}
	q.Folder = folder.ID
	return q, nil
}

// addProgress adds what their jobs know to the files that are being converted.
func (c call) addProgress(files []api.SpaceFile) {
	running := map[*api.SpaceFile]*state.Job{}
	var found []*state.Job
	for i := range files {
		if j, ok := c.View().Job(state.JobID(files[i].Job)); ok {
			running[&files[i]] = &j
			found = append(found, &j)
		}
	}
	look := c.NewPresenter(c.R().Context(), c.View(), found)
	for file, j := range running {
		wire := look.Job(j)
		file.Progress, file.ETA, file.Machines = wire.Progress, wire.ETA, machinesOf(c.View(), j)
		file.Expected = cmp.Or(wire.ExpectedSize, file.Expected)
		if file.Machines == 0 {
			file.Reason, file.Details = api.SpaceQueued, wire.Waiting
		}
	}
}

func machinesOf(v *state.View, j *state.Job) int {
	nodes := map[state.NodeID]bool{}
	for k := range v.TasksOf(j.ID) {
		if k.State == state.Assigned {
			nodes[k.Node] = true
		}
	}
	return len(nodes)
}

// replacedVideo returns the caller's item in the path, if it has replaced an original.
func (c call) replacedVideo() (state.Media, error) {
	c.CatchUp()
	m, err := c.Library().Own(c.Param("id"))
	if err != nil {
		return m, err
	}
	if c.Space == nil {
		return m, errNoAutomation
	}
	if final, _ := c.View().Final(&m); final.Replaced == nil {
		return m, state.ErrNoOriginal
	}
	return m, nil
}

func (c call) compareWithOriginal() error {
	m, err := c.replacedVideo()
	q, badQuery := c.previewQuery()
	if err := cmp.Or(err, badQuery); err != nil {
		return err
	}
	var shown api.Preview
	if m.Source != "" {
		shown, err = c.Space.CompareInFolder(c.R().Context(), &m, q)
	} else if x := space.TrashedOriginal(c.View(), &m); x != nil {
		shown, err = c.Space.Compare(c.R().Context(), x.Media, m, q)
	} else {
		err = state.ErrNoOriginal
	}
	if err != nil {
		return err
	}
	return c.SendJSON(shown)
}

func (c call) undoReplacement() error {
	m, err := c.replacedVideo()
	if err != nil {
		return err
	}
	if m.Source != "" {
		back := c.ReleaseView()
		err = c.Space.UndoInFolder(c.R().Context(), &m)
		back()
	} else if x := space.TrashedOriginal(c.View(), &m); x != nil {
		err = c.Library().RestoreOriginal(x.Media.ID)
	} else {
		err = state.ErrNoOriginal
	}
	if err != nil {
		return err
	}
	c.Agreed(c.View().Index())
	return c.SendJSON(api.Done{OK: true})
}
