package sources

import (
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// listDirectory lists a folder on a node's machine, so that an administrator can choose one to serve.
func (c call) listDirectory() error {
	node := c.Nodes.Mesh.Self()
	id, name := node.ID, node.Name
	if asked := c.Query("node"); asked != "" {
		n, err := c.Nodes.Find(asked)
		if err != nil {
			return err
		}
		id, name = n.ID, n.Name
	}
	if c.Browse == nil || c.View().IsConvertOnly(state.NodeID(id)) { // a borrowed machine shows nothing of itself
		return state.Errorf(state.Conflict, "%s serves no folders: choose another node", name)
	}
	dir := strings.TrimSpace(c.Query("path"))
	if err := api.CheckSourceDir("path", dir); err != nil {
		return err
	}
	d, err := c.Browse(c.R().Context(), state.NodeID(id), dir)
	if err != nil {
		return err
	}
	d.Node = name
	return c.SendJSON(d)
}
