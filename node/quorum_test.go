package node

import (
	"testing"

	"malla/cluster"
	"malla/cluster/state"
)

func TestQuorumWithoutANode(t *testing.T) {
	type roles = map[state.NodeID]cluster.Role
	for _, row := range []struct {
		name  string
		roles roles
		want  bool
	}{
		{"the only one", roles{"me": cluster.Voter}, false},
		{"one of two", roles{"me": cluster.Voter, "b": cluster.Leader}, false},
		{"one of three", roles{"me": cluster.Voter, "b": cluster.Voter, "c": cluster.Voter}, true},
		{"one without a vote", roles{"me": cluster.Nonvoter, "b": cluster.Leader}, true},
	} {
		if got := hasQuorumWithout(row.roles, "me"); got != row.want {
			t.Errorf("%s: %v, want %v", row.name, got, row.want)
		}
	}
}
