package nodes

import (
	"cmp"
	"context"
	"slices"

	"malla/httpapi/api"
)

// A RaftFunc returns the term, the commit index, and the positions of the nodes in the log by their ids.
type RaftFunc func(context.Context) (term, commit uint64, logs map[string]api.LogPosition)

// raftStatus serves the state of the replicated log to anybody, so it has only the names, roles and states of the nodes.
func (c call) raftStatus() error {
	c.Look()
	status := api.RaftStatus{Node: c.Mesh.Self().Name, Nodes: []api.RaftNode{}, Elections: []api.Election{}}
	var logs map[string]api.LogPosition
	if c.Raft != nil {
		status.Term, status.Commit, logs = c.Raft(c.R().Context())
	}
	for _, n := range c.All() {
		if n.Role == "leader" {
			status.Leader = n.Name
		}
		if n.URL != "" && n.Role != "" { // the others only convert, and have no log
			status.Nodes = append(status.Nodes, api.RaftNode{Name: n.Name, Role: n.Role, State: n.State, LogPosition: logs[n.ID]})
		}
	}
	slices.SortFunc(status.Nodes, func(a, b api.RaftNode) int { return cmp.Compare(a.Name, b.Name) })
	for _, e := range c.View().Elections().Recent {
		status.Elections = append(status.Elections, api.Election{
			Term: e.Term, Leader: e.Leader, Previous: e.Previous, Cause: string(e.Cause), At: api.WireTime(e.At), Gap: e.Gap.Seconds(),
		})
	}
	status.Strength = c.Mesh.Strength()
	return c.SendJSON(status)
}
