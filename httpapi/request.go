package httpapi

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"strconv"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/problem"
	"malla/httpapi/transfer"
)

// The methods in this file, and the other exported ones of call, implement [endpoint.Request].

func (c *call) W() http.ResponseWriter         { return c.w }
func (c *call) R() *http.Request               { return c.r }
func (c *call) ID() string                     { return c.w.id }
func (c *call) Status() int                    { return c.w.status }
func (c *call) Sent() int64                    { return c.w.bytes }
func (c *call) RequestBody() *transfer.Body    { return c.w.reqBody }
func (c *call) Body() io.Reader                { return transfer.MarkErrors(c.r.Body) }
func (c *call) Problem(err error) *api.Problem { return problem.Of(c.bodyError(err)) }
func (c *call) Caller() auth.Caller            { return c.caller }
func (c *call) View() *state.View              { return c.view }
func (c *call) SameOrigin() bool               { return c.api.site().origin.Check(c.r) == nil }

func (c *call) SendContent(data []byte) {
	http.ServeContent(&problem.Writer{ResponseWriter: c.w, RequestID: c.ID()}, endpoint.OneRange(c.r), "", time.Time{}, bytes.NewReader(data))
}

func (c *call) Repeat(node string, headers ...string) {
	if c.Forwarded() || c.api.cfg.Peers == nil {
		return
	}
	ctx, cancel := context.WithTimeout(c.r.Context(), time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, c.r.Method, c.r.URL.EscapedPath(), http.NoBody)
	if err != nil {
		return
	}
	for _, name := range headers {
		req.Header.Set(name, c.r.Header.Get(name))
	}
	res, err := c.api.cfg.Peers.Do(ctx, node, req)
	if err != nil {
		c.api.cfg.Logger.Debug("request not retried on another node", "req", c.w.id, "node", node, "err", err)
		return
	}
	res.Body.Close()
}

func (c *call) Admit() error {
	c.w.reqBody.SetAuthCheck(c.StillSignedIn)
	return c.checkRequestLimit()
}

func (c *call) CatchUp() {
	if c.api.cfg.Mesh.Ready() == nil {
		_ = c.refreshWithin(time.Second) // on error, use the local state
	}
}

func (c *call) MayChange() error {
	if err := c.caller.CheckPlaybackOnly(http.MethodPut, auth.All); err != nil {
		return err
	}
	if c.caller.Session.Scope&auth.Files == 0 {
		return state.Errorf(state.Denied, "this app has read-only access: create another app password that can change files")
	}
	return nil
}

func (c *call) PacedWriter(allowed func(*state.View) bool) *transfer.Writer {
	a := c.api
	return &transfer.Writer{ResponseWriter: c.w, Stall: a.cfg.Timing.WriteStall, Recheck: a.cfg.Timing.Recheck, Allowed: func() bool {
		view := a.cfg.State.View()
		return a.checkIsolation(view) == nil && allowed(view)
	}}
}

// Limit returns the requested page size; 0 means all.
func (c *call) Limit() (int, error) {
	text := c.Query("limit")
	if text == "" {
		return 0, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil {
		return 0, state.InvalidField("limit", "must be a number")
	}
	return min(max(n, 1), api.MaxPage), nil
}
