package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/julienschmidt/httprouter"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/transfer"
	"malla/node/uploads"
)

const proposeTime = endpoint.ProposeTime

// A call is one request to a route, with the state needed to handle it.
type call struct {
	endpoint.Downloads
	endpoint.Uploads

	api    *API
	w      *response
	r      *http.Request
	params httprouter.Params
	view   *state.View // the state that the response reflects; nil while it is released
	caller auth.Caller
	refuse func(endpoint.Request, *api.Problem) bool // the route's own error writer; may be nil
}

// run authenticates and authorizes the caller, then runs the handler.
func (c *call) run(rt endpoint.Route) error {
	if auth.IsThroughLent(c.r.Context()) && opensAccounts(rt) {
		return state.Errorf(state.Denied, "a convert-only node does not pass this on: use the address of a node that stores files")
	}
	unsure := c.identify(rt.Right)
	if err := auth.Authorize(c.caller, rt.Right); err != nil {
		return cmp.Or(unsure, err)
	}
	if err := cmp.Or(c.caller.CheckScope(rt.Scope), c.caller.CheckPlaybackOnly(rt.Method, rt.Scope)); err != nil {
		return err
	}
	if err := c.checkRequestLimit(); err != nil {
		return err
	}
	c.setNodesHeader()
	if err := c.checkOrigin(rt.Path); err != nil {
		return err
	}
	if c.caller.SignedIn() {
		c.w.reqBody.SetAuthCheck(c.StillSignedIn)
	}
	if c.caller.Session.Cookie {
		if err := c.api.site().origin.Check(c.r); err != nil {
			return state.Errorf(state.Denied, "this change was requested by a page from another origin: use a bearer token for cross-origin requests")
		}
		if c.api.cookies.NeedsRenewal(c.caller.Session) && !c.api.isIsolated() {
			if err := c.renewCookie(); err != nil {
				return err
			}
		}
	}
	return c.bodyError(rt.Handle(c))
}

// opensAccounts reports whether a route can give an account to somebody who has no password for one.
func opensAccounts(rt endpoint.Route) bool {
	return rt.Right == auth.Anyone && strings.HasPrefix(rt.Path, "/auth/") && rt.Path != "/auth/login" &&
		(rt.Method != http.MethodGet || rt.Path == "/auth/provider/callback")
}

// identify authenticates the caller. Invalid credentials count as none, so public routes still
// work. An error means that the mesh might know the credentials but cannot be reached.
func (c *call) identify(right auth.Right) error {
	token, given := auth.Bearer(c.r)
	if right == auth.Scraper {
		c.caller.Scraper = c.api.cfg.MetricsToken == "" || auth.ConstantTimeEqual(token, c.api.cfg.MetricsToken)
		return nil
	}
	if right == auth.Link {
		c.caller.Linked = auth.HasSignature(c.r.URL.Query())
	}
	if !given {
		token = c.api.cookies.Token(c.r)
	}
	if token == "" {
		return nil
	}
	u, session, err := c.api.sessions.Check(c.view, token)
	if level, _ := consistencyOf(c.r); errors.Is(err, auth.ErrUnknown) && level == api.Session {
		if err := c.Refresh(); err != nil {
			return err
		}
		u, session, err = c.api.sessions.Check(c.view, token)
	}
	if err != nil {
		return nil
	}
	session.Cookie = !given
	c.caller.User, c.caller.Session = u, session
	c.api.active.add(session.ID)
	c.recordUse()
	return nil
}

// StillSignedIn reports whether the caller's session or token is still valid.
func (c *call) StillSignedIn() bool {
	return !c.api.sessions.Ended(c.api.cfg.State.View(), c.caller.User, c.caller.Session)
}

func (c *call) Param(name string) string { return c.params.ByName(name) }

func (c *call) Query(name string) string { return c.r.URL.Query().Get(name) }

func (c *call) UserID() state.UserID { return c.caller.User.ID }

// Propose commits a command. Afterwards the call's view includes it, and the response has its
// index.
func (c *call) Propose(cmd state.Command) (state.Result, error) {
	ctx, cancel := context.WithTimeout(c.r.Context(), proposeTime)
	defer cancel()
	if _, is := cmd.(state.EditPlaylist); is {
		ctx = uploads.WithSender(ctx, c.api.uploads.Credential(c))
	}
	cmd, tell := c.withAudit(cmd)
	done, err := c.api.cfg.Proposer.Propose(ctx, cmd)
	if err != nil {
		return done, err
	}
	tell()
	c.Agreed(done.Index)
	return done, c.view.Shows(done)
}

// Agreed updates the call's view and the response's index after a change was committed at index.
func (c *call) Agreed(index uint64) {
	c.view = c.api.cfg.State.View()
	c.api.setIndex(c.w.Header(), max(index, c.view.Index()))
	if n := c.api.cfg.Waiting(c.UserID()); n > 0 {
		c.w.Header().Set(api.WaitingHeader, strconv.Itoa(n))
	}
}

// ReleaseView releases the call's view before something that may take hours, such as a download. Holding
// it would keep all data that changes meanwhile in memory. Calling back gives the call the newest
// view.
func (c *call) ReleaseView() (back func()) {
	if c.view == nil {
		return func() {} // already released; the outer caller restores it
	}
	c.view = nil
	return func() { c.view = c.api.cfg.State.View() }
}

// SendJSON responds with 200 and v as JSON.
func (c *call) SendJSON(v any) error {
	body, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("write the response: %w", err)
	}
	c.sendText(append(body, '\n'))
	return nil
}

// ReadJSON decodes the body, a JSON object, into the struct that v points to. An unknown field or a
// wrong type causes an error that names the field.
func (c *call) ReadJSON(v any) error { return c.ReadLongJSON(v, api.MaxJSON) }

// ReadLongJSON is like ReadJSON for a body of up to limit bytes.
func (c *call) ReadLongJSON(v any, limit int64) error {
	body, err := endpoint.ReadJSONText(c, limit)
	if err != nil {
		return err
	}
	return endpoint.ReadObject(body, v)
}

// ReadBody reads the whole body, which may have at most limit bytes.
func (c *call) ReadBody(limit int64) ([]byte, error) {
	if coding := c.r.Header.Get("Content-Encoding"); coding != "" && coding != "identity" {
		return nil, api.StatusProblem(http.StatusUnsupportedMediaType, "compressed requests are not supported")
	}
	if c.r.ContentLength > limit {
		return nil, &http.MaxBytesError{Limit: limit}
	}
	body, err := io.ReadAll(http.MaxBytesReader(c.w, c.r.Body, limit))
	if err == nil {
		return body, nil
	}
	var tooMuch *http.MaxBytesError
	switch {
	case errors.As(err, &tooMuch):
		return nil, err
	case transfer.IsTimeout(err):
		return nil, transfer.ErrTooSlow
	}
	return nil, state.Errorf(state.Invalid, "the request body is incomplete")
}
