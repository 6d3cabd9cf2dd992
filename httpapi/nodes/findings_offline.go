package nodes

import "malla/httpapi/api"

// checkWaiting reports uploads and changes that only one node has. A node that is down counts with
// its last report.
func (s healthInput) checkWaiting() []api.Finding {
	all := s.countedFinding(api.FoundRefused, api.Risk, func(n api.NodeStatus) int { return int(n.RefusedUploads) })
	all = append(all, s.countedFinding(api.FoundWaiting, api.Risk, func(n api.NodeStatus) int {
		return max(0, int(n.WaitingUploads)-int(n.RefusedUploads))
	})...)
	return append(all, s.countedFinding(api.FoundChanges, api.Note, func(n api.NodeStatus) int { return int(n.WaitingChanges) })...)
}

// countedFinding returns one finding with the sum of count over all nodes, or nil if that is 0.
func (s healthInput) countedFinding(kind, level string, count func(api.NodeStatus) int) []api.Finding {
	found := s.findingFor(kind, level, func(n api.NodeStatus) bool { return count(n) > 0 })
	for i := range found {
		for _, n := range s.nodes {
			found[i].Count += count(n)
		}
	}
	return found
}

// checkZones suggests offline mode to a mesh with several zones.
func (s healthInput) checkZones() []api.Finding {
	zones := map[string]bool{}
	for _, n := range s.nodes {
		if isExpected(n) {
			zones[n.Zone] = true
		}
	}
	if s.offline || len(zones) < 2 {
		return nil
	}
	return []api.Finding{{Kind: api.FoundZones, Level: api.Note}}
}
