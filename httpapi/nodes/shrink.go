package nodes

import (
	"context"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// A ShrinkFunc continues a mesh of two nodes without the other one, and returns that node's name.
// by is the audit entry of the request.
type ShrinkFunc func(ctx context.Context, force bool, by state.AuditEntry) (string, error)

// shrink also runs on a node that has not been ready since its start. Its accounts may be out of
// date, so only the secret counts there.
func (c call) shrink() error {
	force, err := c.force()
	if err != nil {
		return err
	}
	by := state.AuditEntry{Kind: state.NodeRemoved, At: c.Env.Now().UTC(), From: c.Network(), By: c.UserID()}
	if by.By == state.Shell {
		by.By, by.From = "", "shell of a node, "+by.From
	} else if err := c.Mesh.Begun(); err != nil {
		return err
	}
	if c.Shrink == nil {
		return state.Errorf(state.Conflict, "this server is not one of two nodes")
	}
	removed, err := c.Shrink(c.R().Context(), force, by)
	if err != nil {
		return err
	}
	return c.SendJSON(api.Shrunk{Removed: removed})
}
