package cluster

import (
	"maps"

	"malla/cluster/state"
)

// A convert-only node is a nonvoter that may be switched off at any time. So nothing waits for it,
// and it does not count towards the size of the mesh.

// countedRoles returns the Raft configuration without convert-only nodes. One that was a voter
// counts until it is demoted.
func (s *localNode) countedRoles() map[state.NodeID]Role {
	roles, view := s.raft.roles(), s.cfg.State.View()
	maps.DeleteFunc(roles, func(id state.NodeID, role Role) bool { return role == Nonvoter && view.IsConvertOnly(id) })
	return roles
}

// absentConverters returns the convert-only nodes that are offline.
func (s *localNode) absentConverters(view *state.View) (ids []state.NodeID) {
	for _, n := range view.Nodes() {
		if n.ConvertOnly && !s.isAlive(n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}
