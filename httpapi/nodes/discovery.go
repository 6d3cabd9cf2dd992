package nodes

import (
	"cmp"
	"net/url"
	"slices"

	"malla/httpapi/api"
)

// discover lists the nodes for Prometheus HTTP service discovery. It includes dead nodes, so that
// their failure raises an alert, but no convert-only nodes. Prometheus runs in the network of the nodes.
func (c call) discover() error {
	nodes := c.All()
	slices.SortFunc(nodes, func(a, b api.NodeStatus) int { return cmp.Compare(a.Name, b.Name) })
	groups := []api.TargetGroup{}
	for _, n := range nodes {
		at, err := url.Parse(cmp.Or(n.InternalURL, n.URL))
		if err != nil || at.Host == "" || n.Waits == api.WaitsReplaced || n.ConvertOnly {
			continue
		}
		labels := map[string]string{"node": n.Name, "__scheme__": at.Scheme}
		if n.Zone != "" {
			labels["zone"] = n.Zone
		}
		groups = append(groups, api.TargetGroup{Targets: []string{at.Host}, Labels: labels})
	}
	return c.SendJSON(groups)
}
