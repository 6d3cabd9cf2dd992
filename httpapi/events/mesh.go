package events

import (
	"encoding/json"
	"fmt"

	"malla/httpapi/api"
	"malla/httpapi/nodes"
)

// nodeEvents returns events for nodes that joined, left or changed their role.
func (s *stream) nodeEvents() []event {
	if s.public {
		return nil // the stats event is enough
	}
	var all []event
	for _, n := range s.call.Nodes.All() {
		if text := nodeText(n); s.nodes[n.ID] != text {
			s.nodes[n.ID] = text
			all = append(all, event{0, "node", nodes.ForUsers(n)})
		}
	}
	return all
}

// meshStatus is the event that says whether changes reach the other nodes.
type meshStatus struct {
	Stale   string `json:"stale"`             // why the state may be stale, as in X-Malla-Stale
	Offline bool   `json:"offline,omitempty"` // that is more than an election, and the node works in offline mode
	Waiting int    `json:"waiting,omitempty"` // the user's changes that are waiting to sync
	Uploads int    `json:"uploads,omitempty"` // the user's uploads that wait on this node
	Refused int    `json:"refused,omitempty"` // how many of them were refused
}

// staleEvents returns an event when this node sees the mesh lose or regain its quorum, and while
// changes are waiting to sync.
func (s *stream) staleEvents() []event {
	now := meshStatus{Offline: s.call.Env.Offline() && s.call.MayWait(), Waiting: s.call.Waiting(s.call.UserID())}
	if s.call.Caller().SignedIn() {
		mine := s.call.Backlog.Totals(s.call.UserID())
		now.Uploads, now.Refused = mine.Uploads, mine.Refused
	}
	if err := s.call.Nodes.Mesh.Ready(); err != nil {
		now.Stale = err.Error()
	}
	if now == s.mesh {
		return nil
	}
	s.mesh = now
	return []event{{0, "mesh", now}}
}

// nodeText returns a text that changes with what users see of a node. Package fmt would print the addresses of its pointers.
func nodeText(n api.NodeStatus) string {
	text, _ := json.Marshal(nodes.ForUsers(n)) // it cannot fail
	return string(text)
}

func (s *stream) stats() event {
	stats := s.call.Nodes.Workers(s.call.Env.View())
	s.findings = ""
	for _, f := range stats.Findings {
		s.findings += fmt.Sprintln(f.Kind, f.Nodes)
	}
	return event{0, "stats", stats}
}
