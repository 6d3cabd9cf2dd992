package zones

import (
	"cmp"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/node/library"
)

// visiblePins yields the caller's pins, or everybody's for an administrator.
func (c call) visiblePins(yield func(*state.Pin) bool) {
	for p := range c.View().Pins() {
		if (p.User == c.UserID() || c.Caller().User.Role == state.Admin) && !yield(p) {
			return
		}
	}
}

func (c call) pinOf(p *state.Pin) api.Pin {
	here, _ := homeOf(c.Nodes.Mesh.Self())
	wire := api.Pin{ID: p.ID, Zone: p.Home, Here: p.Home == here, Kind: string(p.Kind), By: c.Library().OtherUserName(p.User)}
	if n, is := c.View().Node(state.NodeID(p.Home)); is {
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

func (c call) listPins() error {
	list := api.PinList{Pins: []api.Pin{}}
	for p := range c.visiblePins {
		list.Pins = append(list.Pins, c.pinOf(p))
	}
	slices.SortFunc(list.Pins, func(a, b api.Pin) int {
		return cmp.Or(cmp.Compare(a.Zone, b.Zone), cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	return c.SendJSON(list)
}

func (c call) addPin() error {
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
func (c call) findHome(zone string) (string, error) {
	if self := c.Nodes.Mesh.Self(); zone == "" {
		home, _ := homeOf(self)
		if !self.ConvertOnly {
			return home, nil
		}
		zone = self.Zone
	}
	var names []string
	for _, n := range c.Nodes.All() {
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

func (c call) removePin() error {
	for fresh := false; ; fresh = true {
		for p := range c.visiblePins {
			if p.ID != c.Param("id") {
				continue
			}
			return endpoint.Commit(c, state.RemovePin{ID: p.ID})
		}
		if fresh {
			return state.Errorf(state.NotFound, "there is no such pin")
		}
		if err := c.Refresh(); err != nil {
			return err
		}
	}
}
