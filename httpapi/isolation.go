package httpapi

import (
	"time"

	"malla/cluster/state"
)

// servedWhenIsolated is the set of routes that a node serves however long it has been isolated. They describe
// the node or the program and give access to nothing.
var servedWhenIsolated = map[string]bool{"/health": true, "/ready": true, "/metrics": true, "/version": true, "/formats": true, "/workers/stats": true, "/workers/history": true, "/sd": true, "/openapi.json": true}

// isIsolated reports whether this node may have missed commits, such as the end of a session.
func (a *API) isIsolated() bool { return a.cfg.Apart != nil && a.cfg.Apart() > 0 }

// checkIsolation returns an error once this node has been isolated for longer than the cut_off setting. Its
// state might still accept tokens, links and files that the rest of the mesh has revoked.
func (a *API) checkIsolation(view *state.View) error {
	if a.cfg.Apart == nil {
		return nil
	}
	apart, most := a.cfg.Apart(), a.settings(view).CutOff
	if most == 0 || apart <= most {
		return nil
	}
	return state.Errorf(state.NoLeader, "this node has been disconnected from the mesh for %s, which is more than the setting cut-off allows, and can no longer check your permissions: use another node, or try again when it reconnects", apart.Round(time.Second))
}
