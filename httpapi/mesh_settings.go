package httpapi

import (
	"time"

	"malla/cluster/state"
)

// oldSettings builds settings from the individual Config fields, for programs that do not set
// Config.Settings.
func (c *Config) oldSettings() state.Settings {
	s := state.Settings{
		Signup: state.SignupClosed, PublicURL: c.PublicURL, Copies: 3, Ack: "majority", Voters: 5,
		TrashKeep: c.TrashKeep, JobsKeep: state.DefaultJobRetention, MaxDuration: 100 * time.Hour,
	}
	if c.SignupOpen {
		s.Signup = state.SignupOpen
	}
	return s
}

// settings returns the mesh's settings, or this node's startup settings if the mesh has none yet.
func (a *API) settings(view *state.View) state.Settings {
	if s, agreed := view.Settings(); agreed {
		return s
	}
	return a.cfg.Settings
}

func (c *call) Settings() state.Settings { return c.api.settings(c.view) }
