package zones

import (
	"cmp"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// homeOf returns a node's zone as pins name it, and as users see it.
func homeOf(n api.NodeStatus) (home, name string) {
	return cmp.Or(n.Zone, n.ID), cmp.Or(n.Zone, n.Name)
}

// listZones lists the zones with what each of them stores. Only administrators see other users'
// folders and pins.
func (c call) listZones() error {
	c.Nodes.Look()
	zones, homes := map[string]*api.Zone{}, map[state.NodeID]string{}
	storing := map[string]bool{} // zones with a node that takes uploads
	for _, n := range c.Nodes.All() {
		if n.ConvertOnly {
			continue
		}
		home, name := homeOf(n)
		if zones[home] == nil {
			zones[home] = &api.Zone{Name: name, Named: n.Zone != "", Folders: []string{}, Pins: []api.Pin{}}
		}
		addNode(zones[home], n)
		if homes[state.NodeID(n.ID)] = home; n.Draining == "" {
			storing[home] = true
		}
	}
	for s := range c.View().Sources() {
		if z := zones[homes[s.Node]]; z != nil && (s.Owner == c.UserID() || c.Caller().User.Role == state.Admin) {
			z.Folders = append(z.Folders, cmp.Or(s.As, "/"))
		}
	}
	for p := range c.visiblePins {
		if z := zones[p.Home]; z != nil {
			z.Pins = append(z.Pins, c.pinOf(p))
		}
	}
	list := api.ZoneList{Zones: []api.Zone{}}
	for home, z := range zones {
		switch {
		case !storing[home]:
			z.Uploads = "none"
		case len(storing) <= c.Settings().Copies:
			z.Uploads = "all"
		default:
			z.Uploads = "some"
		}
		list.Zones = append(list.Zones, *z)
	}
	slices.SortFunc(list.Zones, func(a, b api.Zone) int { return cmp.Compare(a.Name, b.Name) })
	return c.SendJSON(list)
}

// addNode adds a node's figures to those of its zone. The connection is that to its nearest node.
func addNode(z *api.Zone, n api.NodeStatus) {
	z.Nodes, z.Here, z.Stored = append(z.Nodes, n.Name), z.Here || n.Self, z.Stored+n.Stored
	if n.State == "dead" || n.State == "left" {
		if z.Online == 0 && n.Since.After(z.Since) {
			z.Since = api.WireTime(n.Since)
		}
		return
	}
	z.Online, z.Since = z.Online+1, time.Time{}
	if n.Repair != nil {
		z.Copying += n.Repair.Bytes
	}
	if z.Here {
		z.Latency, z.Loss = 0, 0
	} else if z.Latency == 0 || 0 < n.Latency && n.Latency < z.Latency {
		z.Latency, z.Loss = n.Latency, n.Loss
	}
}
