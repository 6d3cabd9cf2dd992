package nodes

import (
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// changeNode pauses or resumes a node, or sets its hours.
func (c call) changeNode() error {
	n, err := c.findNode()
	if err != nil {
		return err
	}
	var change api.NodeChange
	if err := c.ReadJSON(&change); err != nil {
		return err
	}
	cmd := state.ChangeNode{ID: state.NodeID(n.ID), Paused: change.Paused}
	if change.Hours != nil {
		cmd.Hours = new(state.Hours(strings.ReplaceAll(*change.Hours, " ", "")))
	}
	if _, err := c.Propose(cmd); err != nil {
		return err
	}
	if n, err = c.Find(n.ID); err != nil {
		return err
	}
	return c.SendJSON(n.Availability)
}
