package mesh

import "slices"

// ConvertOnly returns the index of the node of [Config.ConvertOnly]. It runs once Replace starts it.
func (m *Mesh) ConvertOnly() int { return m.cfg.Nodes }

// withConvertOnly adds the convert-only node to a group that has the first node, whose network it shares.
func (m *Mesh) withConvertOnly(group []int) []int {
	if m.cfg.ConvertOnly && slices.Contains(group, 0) {
		return append(slices.Clone(group), m.ConvertOnly())
	}
	return group
}
