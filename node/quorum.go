package node

import (
	"time"

	"malla/cluster"
	"malla/cluster/state"
)

// disconnectedFor returns how long this node has been disconnected from a mesh that may have committed
// changes without it.
func (n *Node) disconnectedFor() time.Duration {
	if n.cluster.Ready() == nil || !hasQuorumWithout(n.cluster.Roles(), n.id) {
		return 0
	}
	if heard := n.cluster.LastContact(); !heard.IsZero() {
		return max(time.Nanosecond, time.Since(heard))
	}
	return 0 // just started: the API waits until the node is ready
}

// hasQuorumWithout reports whether the voters other than self form a majority. With two voters they
// do not: neither can commit without the other.
func hasQuorumWithout(roles map[state.NodeID]cluster.Role, self state.NodeID) bool {
	voters, others := 0, 0
	for id, role := range roles {
		if role == cluster.Nonvoter || role == "" {
			continue
		}
		voters++
		if id != self {
			others++
		}
	}
	return others > voters/2
}
