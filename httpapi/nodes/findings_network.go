package nodes

import (
	"slices"

	"malla/httpapi/api"
)

// checkNetwork reports a node without a network or alone at a new address, and the running nodes that others
// cannot reach. Nodes that the same others cannot reach share a finding.
func (s healthInput) checkNetwork() []api.Finding {
	var all []api.Finding
	if slices.ContainsFunc(s.nodes, func(n api.NodeStatus) bool { return !IsUp(n) }) {
		all = s.findingFor(api.FoundNoNetwork, api.Bad, func(n api.NodeStatus) bool { return n.NoNetwork })
	}
	all = append(all, s.findingFor(api.FoundMoved, api.Bad, func(n api.NodeStatus) bool { return n.Moved })...)
	for _, n := range slices.Concat(s.nodes, s.converters) {
		if n.Unreachable == nil {
			continue
		}
		i := slices.IndexFunc(all, func(f api.Finding) bool { return slices.Equal(f.From, n.Unreachable.From) })
		if i < 0 {
			i, all = len(all), append(all, api.Finding{Kind: api.FoundUnreachable, Level: api.Risk, From: n.Unreachable.From})
		}
		all[i].Nodes = slices.Compact(slices.Sorted(slices.Values(append(all[i].Nodes, n.Name))))
		if !n.ConvertOnly && (isIsolated(n) || n.Role == "leader") {
			all[i].Level = api.Bad
		}
	}
	return all
}

func isIsolated(n api.NodeStatus) bool { return n.Unreachable != nil && n.Unreachable.Isolated }

// hasNoNetwork reports whether the node that answers has no network, and so knows nothing about the others.
func (s healthInput) hasNoNetwork() bool {
	return slices.ContainsFunc(s.nodes, func(n api.NodeStatus) bool { return n.NoNetwork })
}
