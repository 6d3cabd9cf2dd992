package httpapi

import (
	"cmp"
	"slices"
	"strings"

	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/nodes"
)

// setNodesHeader sets the header with the URLs of the other nodes, if the request asks for it. Users may
// know them; see GET /nodes. Running nodes come first, so that clients try them first.
func (c *call) setNodesHeader() {
	if c.r.Header.Get(api.NodesHeader) == "" || c.caller.User.ID == "" || c.caller.CheckScope(auth.AnyScope) != nil {
		return
	}
	self := c.api.cfg.Mesh.Self().ID
	others := slices.DeleteFunc(c.api.nodes.All(), func(n api.NodeStatus) bool { return n.ID == self || n.URL == "" })
	rank := func(n api.NodeStatus) int {
		if nodes.IsUp(n) {
			return 0
		}
		return 1
	}
	slices.SortFunc(others, func(a, b api.NodeStatus) int { return cmp.Or(rank(a)-rank(b), cmp.Compare(a.Name, b.Name)) })
	addresses := make([]string, len(others))
	for i, n := range others {
		addresses[i] = n.URL
	}
	c.w.Header().Set(api.NodesHeader, strings.Join(addresses, ", "))
	c.w.Header().Set(api.MeshHeader, c.api.cfg.MeshID)
}
