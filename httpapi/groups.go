package httpapi

import (
	"context"
	"errors"
	"slices"

	"malla/cluster/state"
	"malla/httpapi/accounts"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/dav"
	"malla/httpapi/endpoint"
	"malla/httpapi/jellyfin"
	"malla/httpapi/jobs"
	"malla/httpapi/links"
	"malla/httpapi/nodes"
	"malla/httpapi/podcast"
	"malla/httpapi/problem"
	"malla/httpapi/s3"
	"malla/httpapi/subsonic"
	"malla/httpapi/transfer"
	"malla/httpapi/webhooks"
)

// groups creates the servers of the other packages and returns their routes. DLNA is not included:
// it has its own port and no users.
func (a *API) groups() []endpoint.Group {
	cfg, env := &a.cfg, a.env()
	a.nodes = &nodes.Server{Env: env, Mesh: cfg.Mesh, History: cfg.History, Look: cfg.Look, NewJoinCode: cfg.NewJoinCode, Shrink: cfg.Shrink}
	a.jobs = &jobs.Server{
		Env: env, Progress: cfg.Progress, Missing: cfg.Missing, Check: cfg.CheckConversion, Extension: a.extension, Queued: func() { a.metrics.jobs.Inc() }, Ready: func() error { return cfg.Mesh.Ready() },
		AsPreset: cfg.AsPreset, CheckRule: cfg.CheckRule, PreviewRule: cfg.PreviewRule,
		Formats: api.Conversions{Formats: cfg.Formats, Purposes: cfg.Purposes, Extensions: cfg.Extensions, Options: cfg.Options},
		Convert: func(ctx context.Context, m state.Media, ask state.Conversion) (state.Job, uint64, error) {
			return cfg.Library.Convert(ctx, m, ask)
		},
	}
	people := &accounts.Server{
		Env: env, Sessions: a.sessions, Cookies: a.cookies, Browsers: a.browsers, Passwords: a.passwords, SetupToken: cfg.SetupToken,
		SignedIn:     func() { a.metrics.logins.Inc() },
		FailedSignIn: func(from string, to state.UserID, what string) { a.notes.FailedSignIn(from, to, what) },
	}
	public := &links.Server{Env: env}
	return slices.Concat(people.Routes(), []endpoint.Group{
		a.jobs.Routes(),
		a.jobs.AutomationRoutes(),
		webhooks.New(env),
		subsonic.New(env),
		jellyfin.New(env, cfg.JellyfinDir),
		dav.New(env),
		s3.New(env),
		public.Routes(),
		podcast.New(public),
	}, a.nodes.Routes())
}

func (a *API) env() endpoint.Env {
	cfg := &a.cfg
	return endpoint.Env{
		Version: cfg.Version, MeshID: cfg.MeshID, Now: cfg.Now, Keys: cfg.TokenKeys, Links: a.links, Codecs: cfg.Codecs, Logger: cfg.Logger,
		Settings: a.settings, Isolated: a.checkIsolation,
		View: func() *state.View { return cfg.State.View() },
		Propose: func(ctx context.Context, cmd state.Command) (state.Result, error) {
			return cfg.Proposer.Propose(ctx, cmd)
		},
		Self:       func() string { return cfg.Mesh.Self().ID },
		CountLater: func(file state.FillInbox) { a.notes.Brought(file) },
		EvenTime:   cfg.Timing.UploadStep,
	}
}

func routesOf(g endpoint.Group) (all []mounted) {
	for _, rt := range g.Routes {
		if g.Public {
			rt.Right, rt.Scope = auth.Anyone, auth.AnyScope
		}
		handle := func(c *call) error { return c.bodyError(rt.Handle(c)) }
		all = append(all, mounted{route{rt.Method, rt.Path, rt.Right, rt.Scope, handle, rt.Doc}, g.Foreign, rt.Refuse})
	}
	return all
}

// bodyError converts an error from reading the request body to a client error.
func (c *call) bodyError(err error) error {
	if errors.Is(err, transfer.ErrBody) {
		return c.truncatedBody(err)
	}
	return err
}

// writeProtocolError lets the route write p in its own protocol's format, and reports whether it did.
func (c *call) writeProtocolError(p *api.Problem) bool {
	if c.refuse == nil {
		return false
	}
	h := c.w.Header()
	problem.DropSuccessHeaders(h)
	h.Set("Cache-Control", "no-store")
	if after := problem.Headers(p)["Retry-After"]; after != "" {
		h.Set("Retry-After", after)
	}
	return c.refuse(c, p)
}
