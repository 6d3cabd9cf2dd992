package zones

import (
	"slices"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
)

func (c call) fileCopies() error {
	m, err := c.viewer.InScope("")
	if err != nil {
		return err
	}
	blob := c.View().ParentOf(&m).Content.Blob
	answer := api.FileCopies{Wanted: min(c.Settings().Copies, max(1, len(c.View().StorageNodes()))), External: c.View().InPlace(blob.Ref)}
	answer.Enough = !answer.External && (c.TooFew == nil || len(c.TooFew(c.R().Context(), []blobs.Blob{blob})) == 0)
	return c.SendJSON(api.FileLocations{FileCopies: answer, Zones: c.zonesWith(blob)})
}

// zonesWith returns the zones that have a blob, as far as they can be reached. It returns nil if
// the mesh does not have several.
func (c call) zonesWith(blob blobs.Blob) (zones []string) {
	nodes := c.View().StorageNodes()
	if c.ZonesWith == nil || !slices.ContainsFunc(nodes, func(n state.Node) bool { return n.Zone != nodes[0].Zone }) {
		return nil
	}
	zones, _ = c.ZonesWith(c.R().Context(), blob) // no zone that answers has it
	_, origins := c.View().Origins(blob.Ref)
	for _, n := range nodes {
		if slices.Contains(origins, n.ID) {
			zones = append(zones, n.Zone)
		}
	}
	slices.Sort(zones)
	return slices.DeleteFunc(slices.Compact(zones), func(zone string) bool { return zone == "" })
}
