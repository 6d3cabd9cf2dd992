package api

import (
	"context"
	"fmt"
	"time"
)

// RaftPath is the path of the route that returns a [RaftStatus].
const RaftPath = "/cluster/raft"

// RaftStatus is the state of the replicated log. Without a leader, it has only what the answering node knows.
type RaftStatus struct {
	Node      string     `json:"node"`             // name of the node that answers
	Term      uint64     `json:"term"`             // rises with each election
	Leader    string     `json:"leader,omitempty"` // its name; omitted while there is none
	Commit    uint64     `json:"commit_index"`     // a majority has stored the log up to this entry
	Nodes     []RaftNode `json:"nodes"`            // those that have the log, sorted by name
	Elections []Election `json:"elections"`        // the last ten, the newest first
	Strength  Strength   `json:"strength"`
}

// A RaftNode is a node that has the replicated log.
type RaftNode struct {
	Name  string `json:"name"`
	Role  string `json:"role"`  // leader, voter, nonvoter
	State string `json:"state"` // alive, suspect, dead, left
	LogPosition
}

// A LogPosition says how much of the replicated log a node has. A leader knows that only of nodes that have answered it in its term.
type LogPosition struct {
	Index *uint64 `json:"log_index,omitempty"` // of the last entry in its log; omitted if unknown
	Lag   *uint64 `json:"log_lag,omitempty"`   // how many of the leader's entries it lacks; omitted if unknown
}

// An Election is one that a node has won.
type Election struct {
	Term     uint64    `json:"term"`
	Leader   string    `json:"leader"`             // name of the winner
	Previous string    `json:"previous,omitempty"` // name of the leader before, if the winner knew one
	At       time.Time `json:"at"`
	Gap      float64   `json:"gap_seconds,omitzero"` // since the winner last heard the previous leader
	// created: the mesh is new; started: the winner started and heard no leader; majority: it had lost its majority;
	// silent, stopped, demoted: the previous leader sent no more heartbeats, was shut down, or gave up its vote
	Cause string `json:"cause"`
}

// Why describes the cause in English. The web page has its own, translated texts.
func (e Election) Why() string {
	switch e.Cause {
	case "created":
		return "the mesh was created"
	case "started":
		return e.Leader + " started, and heard no heartbeats"
	case "silent":
		return "no more heartbeats from " + e.Previous
	case "stopped":
		return e.Previous + " was shut down"
	case "demoted":
		return e.Previous + " gave up its vote"
	case "majority":
		return e.Previous + " had lost its majority"
	}
	return e.Cause
}

// String describes the term and the commit index in English.
func (r RaftStatus) String() string {
	if r.Leader == "" {
		return fmt.Sprintf("term %d, no leader, commit index %d", r.Term, r.Commit)
	}
	return fmt.Sprintf("term %d, led by %s, commit index %d", r.Term, r.Leader, r.Commit)
}

// Raft returns the state of the replicated log. It needs no login, and works without a majority.
func (c *Client) Raft(ctx context.Context) (RaftStatus, error) {
	return get[RaftStatus](ctx, c, RaftPath)
}
