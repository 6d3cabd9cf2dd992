package settings

import (
	"encoding/json"
	"strings"
	"time"

	"malla/cluster/state"
)

// switchOfflineMode adjusts the settings that depend on offline mode. body is the requested change.
func (c call) switchOfflineMode(now *state.Settings, before state.Settings, body []byte) {
	if now.Offline != before.Offline && !namesCutOff(body) {
		now.CutOff = cutOffFor(*now)
	}
	switch {
	case c.View().Level() < state.DurableLevel:
		now.Offline = now.Offline && !c.View().ImpliesOfflineMode(*now)
	case now.Offline:
		now.Unsynced = ""
	case before.Offline:
		var nodes []string
		for _, n := range c.View().Nodes() {
			nodes = append(nodes, string(n.ID))
		}
		now.Unsynced = strings.Join(nodes, " ")
	}
}

// namesCutOff reports whether a change of the settings has a value for cut_off.
func namesCutOff(body []byte) bool {
	var fields struct {
		CutOff *json.RawMessage `json:"cut_off"`
	}
	return json.Unmarshal(body, &fields) == nil && fields.CutOff != nil
}

// cutOffFor returns the cut-off after offline mode was turned on or off.
func cutOffFor(s state.Settings) time.Duration {
	switch {
	case s.Offline && s.CutOff == state.DefaultCutOff:
		return state.OfflineCutOff
	case !s.Offline && (s.CutOff == 0 || s.CutOff > state.DefaultCutOff):
		return state.DefaultCutOff
	}
	return s.CutOff
}
