package httpapi

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

// homeOf returns a node's zone as pins name it, and as users see it.
func homeOf(n api.NodeStatus) (home, name string) {
	return cmp.Or(n.Zone, n.ID), cmp.Or(n.Zone, n.Name)
}

// listZones lists the zones with what each of them stores. Only administrators see other users'
// folders and pins.
func (c *call) listZones() error {
	c.api.cfg.Look()
	zones, homes := map[string]*api.Zone{}, map[state.NodeID]string{}
	storing := map[string]bool{} // zones with a node that takes uploads
	for _, n := range c.api.nodes.All() {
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
	for s := range c.view.Sources() {
		if z := zones[homes[s.Node]]; z != nil && (s.Owner == c.UserID() || c.caller.User.Role == state.Admin) {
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

// visiblePins yields the caller's pins, or everybody's for an administrator.
func (c *call) visiblePins(yield func(*state.Pin) bool) {
	for p := range c.view.Pins() {
		if (p.User == c.UserID() || c.caller.User.Role == state.Admin) && !yield(p) {
			return
		}
	}
}

func (c *call) pinOf(p *state.Pin) api.Pin {
	here, _ := homeOf(c.api.cfg.Mesh.Self())
	wire := api.Pin{ID: p.ID, Zone: p.Home, Here: p.Home == here, Kind: string(p.Kind), By: c.Library().OtherUserName(p.User)}
	if n, is := c.view.Node(state.NodeID(p.Home)); is {
		wire.Zone = n.Name
	}
	theirs := c.LibraryOf(p.User)
	name, there := theirs.PinName(p)
	if wire.Gone = !there; wire.Gone {
		return wire
	}
	for m := range theirs.PinnedFiles(p) {
		wire.Files, wire.Bytes = wire.Files+1, wire.Bytes+m.Size()
	}
	if wire.Name = name; p.Kind == state.PinFolder {
		wire.Owner = c.Library().OtherUserName(p.In)
	} else {
		wire.Of = p.Of
	}
	return wire
}

func (c *call) listPins() error {
	list := api.PinList{Pins: []api.Pin{}}
	for p := range c.visiblePins {
		list.Pins = append(list.Pins, c.pinOf(p))
	}
	slices.SortFunc(list.Pins, func(a, b api.Pin) int {
		return cmp.Or(cmp.Compare(a.Zone, b.Zone), cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	return c.SendJSON(list)
}

func (c *call) addPin() error {
	var ask api.NewPin
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	home, err := c.findHome(ask.Zone)
	if err != nil {
		return err
	}
	p, err := c.Library().Pin(home, library.PinTarget{Folder: ask.Folder, Owner: ask.Owner, Album: ask.Album, Series: ask.Series})
	if err != nil {
		return err
	}
	return c.SendJSON(c.pinOf(&p))
}

// findHome returns the zone with the given name as pins name it, or that of this node for "".
func (c *call) findHome(zone string) (string, error) {
	if self := c.api.cfg.Mesh.Self(); zone == "" {
		home, _ := homeOf(self)
		if !self.ConvertOnly {
			return home, nil
		}
		zone = self.Zone
	}
	var names []string
	for _, n := range c.api.nodes.All() {
		if n.ConvertOnly {
			continue
		}
		home, name := homeOf(n)
		if name == zone {
			return home, nil
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return "", state.InvalidField("zone", "%q: must be one of %s", state.Shorten(zone), strings.Join(slices.Compact(names), ", "))
}

func (c *call) removePin() error {
	for fresh := false; ; fresh = true {
		for p := range c.visiblePins {
			if p.ID != c.Param("id") {
				continue
			}
			if _, err := c.Propose(state.RemovePin{ID: p.ID}); err != nil {
				return err
			}
			return c.SendJSON(api.Done{OK: true})
		}
		if fresh {
			return state.Errorf(state.NotFound, "there is no such pin")
		}
		if err := c.Refresh(); err != nil {
			return err
		}
	}
}
