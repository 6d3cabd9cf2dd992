package state

import (
	"maps"
	"slices"
	"time"

	"malla/cluster/memdb"
)

// An ElectionCause says why the mesh needed a new leader, as far as the winner knew.
type ElectionCause string

// The causes of elections.
const (
	MeshCreated    ElectionCause = "created"  // it is the first election
	NodeStarted    ElectionCause = "started"  // the winner has heard no leader since its start
	LeaderSilent   ElectionCause = "silent"   // the heartbeats of the previous leader ended
	LeaderStopped  ElectionCause = "stopped"  // the previous leader was shut down
	LeaderDemoted  ElectionCause = "demoted"  // the previous leader gave up its vote
	MajorityMissed ElectionCause = "majority" // the winner was the previous leader, and had lost its majority
)

// ElectionCauses lists all causes.
var ElectionCauses = []ElectionCause{MeshCreated, NodeStarted, LeaderSilent, LeaderStopped, LeaderDemoted, MajorityMissed}

// An Election is one that a node has won. It has names instead of ids, because it outlives the records of nodes.
type Election struct {
	Term     uint64        `json:"term"`
	Leader   string        `json:"leader"`
	Previous string        `json:"previous,omitempty"` // the leader before, if the winner knew one
	Cause    ElectionCause `json:"cause"`
	At       time.Time     `json:"at"`
	Gap      time.Duration `json:"gap,omitzero"` // since the winner last heard the previous leader
}

// Elections is the record of a mesh's elections.
type Elections struct {
	Recent []Election            `json:"recent"` // the newest first
	Counts map[ElectionCause]int `json:"counts"` // of all that were recorded
}

// recentElections is how many elections the state keeps.
const recentElections = 10

var elections = table[Elections]{Table: memdb.Table[Elections]{
	Name: "elections",
	Indexes: memdb.Indexes[Elections]{
		"id": memdb.Unique(func(*Elections) string { return key("mesh") }),
	},
}}

// RecordElection records an election. It has no effect if that is already the newest one.
type RecordElection struct{ Election }

func (RecordElection) level() int { return PreserveLevel }

func (c RecordElection) apply(t *tx) (string, error) {
	old := t.view().Elections()
	if len(old.Recent) > 0 && old.Recent[0].Term == c.Term && old.Recent[0].At.Equal(c.At) {
		return "", nil
	}
	kept := old.Recent[:min(len(old.Recent), recentElections-1)]
	now := Elections{Recent: slices.Concat([]Election{c.Election}, kept), Counts: map[ElectionCause]int{}}
	maps.Copy(now.Counts, old.Counts)
	now.Counts[c.Cause]++
	elections.put(t, &now)
	return "", nil
}

// Elections returns the elections since the mesh reached [PreserveLevel].
func (v *View) Elections() Elections {
	all, _ := deref(elections.Get(v.records, "id", key("mesh")))
	return all
}
