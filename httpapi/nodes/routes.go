// Package nodes serves the status, load and health of the mesh's nodes, and lets administrators
// invite, drain and remove nodes and rotate the mesh's secret.
package nodes

import (
	"context"
	"io"

	"malla/cluster/joincode"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

// A Server serves the node routes from this node's view of the mesh.
type Server struct {
	Env     endpoint.Env
	Mesh    Mesh
	History *History
	Look    func() // called when a client views the nodes, so that a failure is detected sooner

	NewJoinCode   func() joincode.Code                                             // may be nil
	NewHelperCode func(ctx context.Context, urls ...string) (joincode.Code, error) // may be nil
	Shrink        ShrinkFunc                                                       // may be nil
	Raft          RaftFunc                                                         // may be nil
	CutOff        CutOffFunc                                                       // may be nil
	Cards         CardsFunc                                                        // may be nil
	Backup        func(ctx context.Context, w io.Writer, files bool) error         // may be nil
}

// Routes returns the routes about nodes.
func (s *Server) Routes() []endpoint.Group {
	return []endpoint.Group{{Name: "Conversions", Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/workers/stats",
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.workerStats),
			Doc: doc{
				ID:    "getWorkerStats",
				Text:  "Get the status of the mesh and each node's conversions",
				More:  "`strength` says how many nodes can fail, `findings` lists problems, and `storage` says how full the disks are.",
				Gives: api.WorkerStats{},
			},
		},
		{
			Method: "GET",
			Path:   "/workers/history",
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.workerHistory),
			Doc: doc{
				ID:    "getHistory",
				Text:  "Get statistics for the last twelve hours",
				More:  "At most 361 `moments`.",
				Gives: api.MomentList{},
			},
		},
	}}, {Name: "Nodes", PathParams: pathParams, Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/cluster/backup",
			Right:  auth.Admin,
			Scope:  auth.Backup,
			Handle: s.handle(call.backup),
			Doc: doc{
				ID:    "downloadBackup",
				Text:  "Download a backup as a tar file",
				More:  "It contains password hashes and two-factor authentication secrets. An API token needs the scope `backup`.",
				With:  with{openapi.Query("files", "`true`: include all files", false)},
				Gives: openapi.Body{Kind: "application/x-tar"},
			},
		},
		{
			Method: "GET",
			Path:   "/cluster/backup/status",
			Right:  auth.Admin,
			Scope:  auth.All,
			Handle: s.handle(call.backupStatus),
			Doc: doc{
				ID:    "getBackupStatus",
				Text:  "Get the time of the last complete backup",
				More:  "It comes from the audit log, which is kept for 90 days.",
				Gives: api.BackupStatus{},
			},
		},
		{
			Method: "GET",
			Path:   "/nodes",
			Right:  auth.User,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.listNodes),
			Doc: doc{
				ID:    "listNodes",
				Text:  "List the nodes of the mesh",
				More:  "Administrators also see load, disks and versions.",
				Gives: api.NodeList{},
			},
		},
		{
			Method: "GET",
			Path:   api.RaftPath,
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.raftStatus),
			Doc: doc{
				ID:    "getRaftStatus",
				Text:  "Get Raft's term, how far each node's log is, and the last elections",
				More:  "It also works on a node that has lost its majority.",
				Gives: api.RaftStatus{},
			},
		},
		{
			Method: "PATCH",
			Path:   "/nodes/:id",
			Right:  auth.Admin,
			Scope:  auth.All,
			Handle: s.handle(call.changeNode),
			Doc: doc{
				ID:    "changeNode",
				Text:  "Pause or resume conversions on a node, or limit them to certain hours",
				Takes: api.NodeChange{Paused: new(false), Hours: new("")},
				Gives: api.Availability{},
			},
		},
		{
			Method: "GET",
			Path:   "/nodes/:id/cards",
			Right:  auth.Admin,
			Scope:  auth.All,
			Handle: s.handle(call.listCards),
			Doc: doc{
				ID:    "listCards",
				Text:  "List the graphics cards of a node, with the results of their tests",
				Gives: api.CardList{},
			},
		},
		{
			Method: "POST",
			Path:   "/nodes/:id/drain",
			Right:  auth.Admin,
			Scope:  auth.All,
			Handle: s.handle(call.drainNode),
			Doc: doc{
				ID:   "drainNode",
				Text: "Drain a node: move its files to other nodes",
			},
		},
		{
			Method: "DELETE",
			Path:   "/nodes/:id/drain",
			Right:  auth.Admin,
			Scope:  auth.All,
			Handle: s.handle(call.undrainNode),
			Doc: doc{
				ID:   "undrainNode",
				Text: "Use a drained node again",
			},
		},
		{
			Method: "DELETE",
			Path:   "/nodes/:id",
			Right:  auth.Admin,
			Scope:  auth.All,
			Handle: s.handle(call.removeNode),
			Doc: doc{
				ID:   "forgetNode",
				Text: "Remove a node permanently, or stop waiting for one that has not returned since the mesh was recovered",
				With: with{forceParam},
			},
		},
		{
			Method: "POST",
			Path:   "/cluster/join-codes",
			Right:  auth.Admin,
			Scope:  auth.Person | auth.Shell,
			Handle: s.handle(call.createJoinCode),
			Doc: doc{
				ID:   "createJoinCode",
				Text: "Create a code with which new nodes join",
				More: "Pass `code` to `malla serve --join`. It works for an hour, for any number of nodes, and gives " +
					"them the mesh secret. With `convert_only`, it never does: such a node only converts, and can be revoked. The body may be empty.",
				Takes: api.JoinCodeRequest{ConvertOnly: true},
				Gives: api.JoinCode{},
			},
		},
		{
			Method: "GET",
			Path:   "/cluster/join-codes",
			Right:  auth.Admin,
			Scope:  auth.All | auth.Shell,
			Handle: s.handle(call.listJoinCodes),
			Doc: doc{
				ID:    "listJoinCodes",
				Text:  "List the valid join codes",
				Gives: api.JoinCodeList{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/cluster/join-codes/:id",
			Right:  auth.Admin,
			Scope:  auth.All | auth.Shell,
			Handle: s.handle(call.revokeJoinCode),
			Doc: doc{
				ID:   "revokeJoinCode",
				Text: "Revoke a join code",
			},
		},
		{
			Method: "POST",
			Path:   api.ShrinkPath,
			Right:  auth.Admin,
			Scope:  auth.All | auth.Shell,
			Handle: s.handle(call.shrink),
			Doc: doc{
				ID:    "shrinkMesh",
				Text:  "Continue a mesh of two nodes without the one that is down",
				More:  "The node restarts after it has answered. Wait for `/ready`.",
				With:  with{forceParam},
				Gives: api.Shrunk{},
			},
		},
		{
			Method: "GET",
			Path:   "/cluster/work",
			Right:  auth.Admin,
			Scope:  auth.All,
			Handle: s.handle(call.listWork),
			Doc: doc{
				ID:    "listWork",
				Text:  "List conversions and uploads in progress by user",
				More:  "Up to 20 users, the busiest first.",
				Gives: api.WorkList{},
			},
		},
		{
			Method: "GET",
			Path:   "/cluster/lost",
			Right:  auth.Admin,
			Scope:  auth.All,
			Handle: s.handle(call.listLost),
			Doc: doc{
				ID:   "listLost",
				Text: "List lost files of all users",
				More: "Parts of these files are missing from all disks. The list is limited to 10,000 files, but `total` " +
					"and `bytes` count all of them.",
				Gives: api.LostFiles{},
			},
		},
		{
			Method: "GET",
			Path:   "/cluster/secret",
			Right:  auth.Admin,
			Scope:  auth.All,
			Handle: s.handle(call.secretStatus),
			Doc: doc{
				ID:    "getSecretStatus",
				Text:  "Get the progress of a secret rotation",
				Gives: api.SecretStatus{},
			},
		},
		{
			Method: "POST",
			Path:   "/cluster/secret/rotate",
			Right:  auth.Admin,
			Scope:  auth.All,
			Handle: s.handle(call.rotateSecret),
			Doc: doc{
				ID:    "rotateSecret",
				Text:  "Rotate the mesh secret",
				More:  "`without` is a list of node names. `sessions` is `keep` or `end`.",
				Takes: api.RotateRequest{Sessions: api.KeepSessions},
				Gives: api.SecretStatus{},
			},
		},
	}}, {Name: "Node", Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/sd",
			Right:  auth.Scraper,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.discover),
			Doc: doc{
				ID:    "listTargets",
				Text:  "List all nodes for Prometheus service discovery",
				Gives: []api.TargetGroup{},
			},
		},
	}}}
}

var forceParam = openapi.Query("force", "`true`: even if files are lost", false)

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

// A call is one request to a route of this package.
type call struct {
	endpoint.Request
	*Server
}

func (s *Server) handle(serve func(call) error) func(endpoint.Request) error {
	return func(c endpoint.Request) error { return serve(call{c, s}) }
}

// pathParams describes the path parameters of these routes: see [endpoint.Group].
var pathParams = map[string]string{
	"join-codes": "Id of a join code",
	"nodes":      "Name or id of a node",
}
