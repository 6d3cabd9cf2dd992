package screen

import (
	"maps"
	"slices"

	"malla/httpapi/api"
)

// A roster knows which nodes have helped a command, which have not and why, and which were removed from the mesh meanwhile.
type roster struct {
	nodes map[string]*rosterEntry // by name
}

type rosterEntry struct {
	worked          bool
	idle            api.Idle // its last reason
	told            []api.IdleCode
	listed, removed bool
}

func (r *roster) entry(name string) *rosterEntry {
	if r.nodes == nil {
		r.nodes = map[string]*rosterEntry{}
	}
	if r.nodes[name] == nil {
		r.nodes[name] = &rosterEntry{}
	}
	return r.nodes[name]
}

// noteJob returns a line for each node that has no work for a reason that it has not had before.
func (r *roster) noteJob(job api.Job) (news []string) {
	for _, t := range job.Tasks {
		if t.State == "assigned" || t.State == "finished" {
			r.entry(t.Node).worked = true
		}
	}
	for _, n := range job.IdleNodes {
		e := r.entry(n.Node)
		e.idle = n.Idle
		if !slices.Contains(e.told, n.Code) {
			e.told, news = append(e.told, n.Code), append(news, n.String())
		}
	}
	return news
}

func (r *roster) noteNodes(nodes []api.NodeStatus) {
	for _, e := range r.nodes {
		e.removed = e.listed // one that was never listed may be newer than the list
	}
	for _, n := range nodes {
		e := r.entry(n.Name)
		e.listed, e.removed = true, false
	}
}

// TakeUnused returns the nodes that had a reason to be idle, and have done nothing since the last call.
func (b *Board) TakeUnused() (unused []api.IdleNode) {
	for _, name := range slices.Sorted(maps.Keys(b.roster.nodes)) {
		e := b.roster.nodes[name]
		if e.idle.Code != "" && !e.worked && !e.removed {
			unused = append(unused, api.IdleNode{Node: name, Idle: e.idle})
		}
		e.worked, e.idle = false, api.Idle{}
	}
	return unused
}

// UnusedLines returns the lines of a summary for the result of [Board.TakeUnused].
func UnusedLines(unused []api.IdleNode) (lines []string) {
	for _, n := range unused {
		lines = append(lines, n.Node+" did not help: "+n.Idle.String())
	}
	return lines
}

// WithoutRemoved returns counts by node, in which the nodes that were removed from the mesh are one [api.RemovedNode], as in a job.
func (b *Board) WithoutRemoved(counts map[string]int) map[string]int {
	merged := map[string]int{}
	for name, n := range counts {
		if b.roster.entry(name).removed {
			name = api.RemovedNode
		}
		merged[name] += n
	}
	return merged
}
