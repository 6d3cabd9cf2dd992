package httpapi

import (
	"slices"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// servedWhenIsolated is the set of routes that a node serves however long it has been isolated. They describe
// the node or the program and give access to nothing.
var servedWhenIsolated = map[string]bool{
	"/ready":           true,
	"/metrics":         true,
	"/version":         true,
	"/formats":         true,
	"/workers/stats":   true,
	"/workers/history": true,
	api.RaftPath:       true,
	"/sd":              true,
	"/openapi.json":    true,
}

// isIsolated reports whether this node may have missed commits, such as the end of a session.
func (a *API) isIsolated() bool { return a.cfg.Apart != nil && a.cfg.Apart() > 0 }

// Frozen is true while one of two voters is down: neither can commit without the other.
func (c *call) Frozen() bool {
	return c.api.cfg.Apart != nil && c.api.cfg.Mesh.Ready() != nil && !c.api.isIsolated()
}

// checkIsolation returns an error once this node has been isolated for longer than the cut_off setting. Its
// state might still accept tokens, links and files that the rest of the mesh has revoked.
func (a *API) checkIsolation(view *state.View) error {
	if a.cfg.Apart == nil {
		return nil
	}
	apart, most := a.cfg.Apart(), a.settings(view).CutOff
	if a.cfg.Excluded != nil && apart > state.DefaultCutOff { // that is no outage, so a long cut-off does not apply
		if err := a.cfg.Excluded(); err != nil {
			return err
		}
	}
	if most == 0 || apart <= most {
		return nil
	}
	return state.Errorf(state.NoLeader,
		"this node has been disconnected from the mesh for %s, which is more than the setting cut-off allows, and can no longer check your permissions: start the other nodes or check the network; if they are running, use one of them%s",
		apart.Round(time.Second), offlineHint(view))
}

// cutOff is the [nodes.CutOffFunc] of this node.
func (a *API) cutOff(view *state.View) (refuses bool, left time.Duration) {
	if a.cfg.Mesh.Begun() != nil || a.checkIsolation(view) != nil {
		return true, 0
	}
	if most := a.settings(view).CutOff; most > 0 && a.isIsolated() {
		return false, max(time.Second, most-a.cfg.Apart())
	}
	return false, 0
}

// offlineHint returns a sentence that names the setting offline, if the mesh has it turned off and
// has several zones. In one home, reconnecting the node is the cure.
func offlineHint(view *state.View) string {
	nodes := view.Nodes()
	zoned := slices.ContainsFunc(nodes, func(n state.Node) bool { return n.Zone != nodes[0].Zone })
	if _, agreed := view.Settings(); !agreed || view.OfflineMode() || !zoned {
		return ""
	}
	return ". To keep nodes working through an outage, turn on the setting offline afterwards (malla settings offline=true)"
}
