// Package events sends live updates as server-sent events: changes of the library, of jobs and of the nodes.
package events

import (
	"context"
	"time"

	"malla/cluster/state"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/items"
	"malla/httpapi/jobs"
	"malla/httpapi/nodes"
	"malla/httpapi/openapi"
	"malla/node/uploads"
)

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

// A Server serves these routes on one node.
type Server struct {
	Env       endpoint.Env
	Items     *items.Presenter
	Jobs      *jobs.Server
	Nodes     *nodes.Server
	Backlog   *uploads.Backlog
	Tick      time.Duration                                 // how often a stream polls what is not in the state
	MayWait   func() bool                                   // whether uploads may wait on this node
	Waiting   func(state.UserID) int                        // how many of a user's changes are waiting to sync
	WaitIndex func(ctx context.Context, index uint64) error // waits a limited time for the state to reach index

	streams *streamLimit
}

// A call is one request to a route of this package.
type call struct {
	endpoint.Request
	*Server
}

func (s *Server) handle(serve func(call) error) func(endpoint.Request) error {
	return func(c endpoint.Request) error { return serve(call{c, s}) }
}

// Routes returns the routes of this package.
func (s *Server) Routes() endpoint.Group {
	s.streams = newStreamLimit()
	return endpoint.Group{Name: "Events", Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/events",
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.events), // a user's own, or the public ones
			Doc: doc{
				ID:   "listen",
				Text: "Subscribe to server-sent events",
				More: eventTable,
				With: with{
					openapi.Query("public", "`1`: conversions of all users, with masked names", []string{"1"}),
					openapi.Query("whose", "`all`: also events for files shared with you", []string{"all"}),
					openapi.Header("Last-Event-ID", "Id of the last event that you received: the stream resumes after it"),
				},
				Gives: openapi.Body{Kind: "text/event-stream", Value: ""},
				Keys:  []string{"", "token", "cookie"},
			},
		},
	}}
}

// eventTable documents the events of GET /events.
const eventTable = `Each event has a name and JSON data. Without a token, you need ` + "`?public=1`" + `.

| event | meaning |
|---|---|
| ` + "`ready`, `reset`" + ` | the stream starts. After ` + "`reset`" + `, fetch everything again |
| ` + "`media`, `trash`" + ` | a file was added, changed or removed |
| ` + "`folders`" + ` | a folder or a non-media file changed |
| ` + "`shared`" + ` | others have started or stopped sharing something with you; only with ` + "`?whose=all`" + ` |
| ` + "`job`, `queue`" + ` | a conversion changed, or its place in the queue |
| ` + "`node`, `stats`" + ` | a node joined, left or changed its role; load of all nodes |
| ` + "`mesh`" + ` | this node cannot commit changes (the reason is in ` + "`stale`" + `), is ` + "`offline`" +
	`, has changes ` + "`waiting`" + ` or ` + "`uploads`" + ` to sync, or works normally again |`
