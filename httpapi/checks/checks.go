// Package checks has the routes with which malla check lets nodes decode files, to find damage.
package checks

import (
	"cmp"
	"context"
	"path"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

// A Checker decodes files.
type Checker interface {
	// CheckFile decodes an item on the node that serves it, or else on this one. It calls progress with the share that is done.
	// A node that has too many checks returns [state.Busy].
	CheckFile(ctx context.Context, item state.Media, ask api.CheckRequest, progress func(share float64)) (api.CheckResult, error)
}

// A Server serves these routes on one node.
type Server struct {
	Checker Checker // nil: checks are refused
	Nodes   func() []api.NodeStatus
	Now     func() time.Time
}

const eventsType = "application/x-ndjson"

// Routes returns the routes of this package.
func (s *Server) Routes() endpoint.Group {
	return endpoint.Group{Name: "Conversions", Routes: []endpoint.Route{
		{
			Method: "POST",
			Path:   "/check",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.check,
			Doc: openapi.Operation{
				ID:   "checkFile",
				Text: "Decode a file to find damage",
				More: "The response has a line of JSON with `progress` twice a second. The last also has an `error`, or the `result` " +
					"that `malla check --json` prints. Closing the connection stops the check. A node checks two files at once, and refuses more with 429.",
				Takes: api.CheckRequest{InputFile: "film.mkv"},
				Gives: openapi.Body{Kind: eventsType, Value: ""},
			},
		},
		{
			Method: "POST",
			Path:   "/check/inputs",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.findServed,
			Doc: openapi.Operation{
				ID:    "findServedFiles",
				Text:  "Find your files in external folders by size",
				More:  "Lists only those whose node can check them now.",
				Takes: api.InputSearch{Sizes: []int64{1764044}},
				Gives: api.ServedFiles{},
			},
		},
	}}
}

// findServed lists only the caller's own files: those of other users would reveal what they have.
func (s *Server) findServed(c endpoint.Request) error {
	var ask api.InputSearch
	if err := c.ReadLongJSON(&ask, endpoint.MaxListBody); err != nil {
		return err
	}
	if len(ask.Sizes) > api.MaxInputSizes {
		return state.InvalidField("sizes", "has %d numbers: the limit is %d per request", len(ask.Sizes), api.MaxInputSizes)
	}
	sizes := map[int64]bool{}
	for _, size := range ask.Sizes {
		sizes[size] = true
	}

	working, found := s.workingNodes(), api.ServedFiles{Files: []api.ServedFile{}}
	for m := range c.View().MediaOf(c.UserID()) {
		present := m.External() && m.MissingAt == 0 && m.Within == nil
		if !present || !sizes[m.Content.Blob.Size] {
			continue
		}
		folder, _ := c.View().Source(m.Source)
		if node := working[folder.Node]; node != "" && folder.AwayAt.IsZero() {
			found.Files = append(found.Files, api.ServedFile{ID: string(m.ID), Name: path.Base(m.In), Size: m.Content.Blob.Size, Node: node})
		}
	}
	return c.SendJSON(found)
}

// workingNodes returns the names of the nodes that may use their processors for users now.
func (s *Server) workingNodes() map[state.NodeID]string {
	names := map[state.NodeID]string{}
	for _, n := range s.Nodes() {
		able, resting := n.State == "alive" && !n.NoFFmpeg, n.Paused || n.OffHours
		if able && !resting && n.Slots > 0 {
			names[state.NodeID(n.ID)] = n.Name
		}
	}
	return names
}

func (s *Server) check(c endpoint.Request) error {
	var ask api.CheckRequest
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	item, err := input(c, ask.InputFile)
	if err != nil {
		return err
	}
	if ask.Remember {
		if err := checkMayRemember(c, &item); err != nil {
			return err
		}
	}
	if s.Checker == nil {
		return state.Errorf(state.Conflict, "this node checks no files")
	}
	if folder, ok := c.View().Source(item.Source); ok && s.workingNodes()[folder.Node] == "" {
		return state.Errorf(state.Conflict, "the node that serves this file is offline, or converts nothing at the moment")
	}

	defer c.ReleaseView()()
	ctx, stop := context.WithCancel(c.R().Context())
	defer stop()
	events := Stream{W: c.W(), Explain: c.Problem, Tick: func() {
		if !c.StillSignedIn() {
			stop()
		}
	}}
	if ask.Remember {
		events.Done = func(result api.CheckResult) error { return s.remember(c, &item, result) }
	}
	return events.Run(func(progress func(float64)) (api.CheckResult, error) {
		return s.Checker.CheckFile(ctx, item, ask, progress)
	})
}

func checkMayRemember(c endpoint.Request, item *state.Media) error {
	if m := c.View().Item(item.ID); m == nil || m.Owner != c.UserID() {
		return state.InvalidField("remember", "works only for your own files in the library: leave it out")
	}
	if c.View().Level() < state.PreserveLevel {
		return state.Errorf(state.Conflict, "checks are remembered once all nodes are upgraded")
	}
	return nil
}

func (s *Server) remember(c endpoint.Request, item *state.Media, result api.CheckResult) error {
	if result.Status == api.FileUnsupported { // nothing is known
		return nil
	}
	check := state.FileCheck{Media: item.ID, Blob: item.Content.Blob.Ref, Damaged: result.IsDamaged(), At: s.Now().UTC()}
	if len(result.Damage) > 0 {
		check.DamageAt = &result.Damage[0].From
	}
	_, err := c.Propose(state.NoteFileCheck{Owner: item.Owner, Check: check})
	return err
}

// input returns a temporary file of the caller, or a file in their library.
func input(c endpoint.Request, ref string) (state.Media, error) {
	if ref == "" {
		return state.Media{}, state.InvalidField("input_file", "is missing: specify a file in your library")
	}
	if f, ok := c.View().TempFile(c.UserID(), state.MediaID(ref)); ok {
		m := f.AsMedia()
		return m, m.CheckPlayable("input_file")
	}
	m, err := c.Library().Item(ref)
	return m, cmp.Or(err, m.CheckPlayable("input_file"))
}
