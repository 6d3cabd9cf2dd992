package httpapi

import (
	"slices"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
)

func (c *call) fileCopies() error {
	m, err := c.items().InScope("")
	if err != nil {
		return err
	}
	blob := c.view.ParentOf(&m).Content.Blob
	answer := api.FileCopies{Wanted: min(c.Settings().Copies, max(1, len(c.view.StorageNodes()))), External: c.view.InPlace(blob.Ref)}
	answer.Enough = !answer.External && (c.api.cfg.TooFew == nil || len(c.api.cfg.TooFew(c.r.Context(), []blobs.Blob{blob})) == 0)
	return c.SendJSON(api.FileLocations{FileCopies: answer, Zones: c.zonesWith(blob)})
}

// zonesWith returns the zones that have a blob, as far as they can be reached. It returns nil if
// the mesh does not have several.
func (c *call) zonesWith(blob blobs.Blob) (zones []string) {
	nodes := c.view.StorageNodes()
	if c.api.cfg.ZonesWith == nil || !slices.ContainsFunc(nodes, func(n state.Node) bool { return n.Zone != nodes[0].Zone }) {
		return nil
	}
	zones, _ = c.api.cfg.ZonesWith(c.r.Context(), blob) // no zone that answers has it
	_, origins := c.view.Origins(blob.Ref)
	for _, n := range nodes {
		if slices.Contains(origins, n.ID) {
			zones = append(zones, n.Zone)
		}
	}
	slices.Sort(zones)
	return slices.DeleteFunc(slices.Compact(zones), func(zone string) bool { return zone == "" })
}
