package httpapi

import (
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"malla/cluster/state"
	"malla/httpapi/accounts"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/problem"
)

// health reports whether this node can serve at all. In contrast, ready reports whether it can
// commit changes.
func (c *call) health() error {
	if c.api.cfg.Health != nil {
		if err := c.api.cfg.Health(); err != nil {
			c.api.cfg.Logger.Warn("node is not healthy", "req", c.w.id, "err", err)
			return problem.Unavailable.With("this node cannot serve requests: check its log")
		}
	}
	return c.SendJSON(api.Done{OK: true})
}

func (c *call) ready() error {
	err := c.api.cfg.Mesh.Ready()
	if err == nil && c.api.cfg.Seated != nil {
		err = c.api.cfg.Seated()
	}
	if err != nil {
		return problem.Of(state.Errorf(state.NoLeader, "this node is not ready: %s", err))
	}
	return c.SendJSON(api.Done{OK: true})
}

func (c *call) version() error {
	mode, provider := c.Settings().Signup, accounts.ProviderName(c.Settings().Provider)
	if auth.IsThroughLent(c.r.Context()) {
		mode, provider = state.SignupClosed, ""
	}
	return c.SendJSON(api.VersionInfo{
		Version:    c.api.cfg.Version,
		Node:       c.api.cfg.Mesh.Self().Name,
		Mesh:       c.api.cfg.MeshID,
		SignupOpen: mode == state.SignupOpen || mode == state.SignupApproval,
		Signup:     string(mode),
		SetupNeed:  c.api.setupOpen(c.view),
		Provider:   provider,
	})
}

// scrape serves the Prometheus metrics.
func (c *call) scrape() error {
	promhttp.HandlerFor(c.api.cfg.Gatherer, promhttp.HandlerOpts{}).ServeHTTP(c.w, c.r)
	return nil
}
