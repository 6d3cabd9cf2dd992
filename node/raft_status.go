package node

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// raftPositions is the [nodes.RaftFunc] of the API.
func (n *Node) raftPositions(ctx context.Context) (term, commit uint64, logs map[string]api.LogPosition) {
	progress := n.cluster.Progress(ctx)
	logs = map[string]api.LogPosition{}
	for id, last := range progress.Last {
		at := api.LogPosition{Index: new(last)}
		if lag, known := progress.Lag(id); known {
			at.Lag = new(lag)
		}
		logs[string(id)] = at
	}
	return progress.Term, progress.Commit, logs
}

var (
	raftTerm   = prometheus.NewDesc("malla_raft_term", "Raft term of this node. It rises with each election.", nil, nil)
	raftIndex  = prometheus.NewDesc("malla_raft_last_index", "Index of the last entry in this node's Raft log.", nil, nil)
	raftCommit = prometheus.NewDesc("malla_raft_commit_index", "Index up to which this node knows the Raft log to be committed.", nil, nil)
	raftLag    = prometheus.NewDesc("malla_raft_follower_lag_entries",
		"Entries of the Raft log that a follower lacks. Only the leader reports it, for the nodes that have answered it in its term.", []string{"follower"}, nil)
	raftElections = prometheus.NewDesc("malla_raft_elections_total",
		"Elections that were won, by cause: created, started, silent, stopped, demoted or majority. The same on every node.", []string{"cause"}, nil)
	raftElected = prometheus.NewDesc("malla_raft_elected_timestamp_seconds",
		"Time of the last election; 0 if none is recorded. The same on every node.", nil, nil)
)

// A raftCollector collects the metrics of a node's Raft log. It asks no other node.
type raftCollector struct{ n *Node }

// Describe implements [prometheus.Collector].
func (raftCollector) Describe(to chan<- *prometheus.Desc) {
	for _, desc := range []*prometheus.Desc{raftTerm, raftIndex, raftCommit, raftLag, raftElections, raftElected} {
		to <- desc
	}
}

// Collect implements [prometheus.Collector].
func (c raftCollector) Collect(to chan<- prometheus.Metric) {
	gauge := func(desc *prometheus.Desc, value float64, labels ...string) {
		to <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labels...)
	}
	progress, view := c.n.cluster.OwnProgress(), c.n.state.View()
	gauge(raftTerm, float64(progress.Term))
	gauge(raftIndex, float64(progress.Last[c.n.id]))
	gauge(raftCommit, float64(progress.Commit))
	for _, rec := range view.Nodes() {
		if lag, known := progress.Lag(rec.ID); known && rec.ID != c.n.id {
			gauge(raftLag, float64(lag), rec.Name)
		}
	}
	elections, newest := view.Elections(), state.Election{}
	for _, cause := range state.ElectionCauses {
		to <- prometheus.MustNewConstMetric(raftElections, prometheus.CounterValue, float64(elections.Counts[cause]), string(cause))
	}
	if len(elections.Recent) > 0 {
		newest = elections.Recent[0]
	}
	gauge(raftElected, unixSeconds(newest.At))
}
