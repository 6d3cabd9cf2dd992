// Package httpapi implements the HTTP API of a node. Every node of a mesh serves it in the same
// way.
//
// The routes are listed in routes.go and routes_*.go, each with the permission it requires.
// Handlers return errors, which one function converts to problem responses (RFC 9457). Metadata and
// rules live in the replicated state, and file contents come through interfaces. This package does
// authorization and builds the responses.
//
// Every response has the header X-Malla-Index, the index of the replicated state that it reflects.
// A request with that header is served from a state at least that new; ?consistency= selects a
// stronger or weaker guarantee, see [Consistency]. Reads keep working while the mesh has no leader,
// and their responses then have X-Malla-Stale.
//
// Package api has the request and response types and the client. Accounts, jobs, nodes and each
// protocol have their own packages and routes; see package endpoint. The routes for the library,
// playback and uploads are here.
//
// # Concurrency
//
// An API starts no goroutines. Background work is done by other parts of the node, or by Run in a
// program that has none. Event streams end with their request's context, so give the server a
// BaseContext that is canceled when the node shuts down.
package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/julienschmidt/httprouter"

	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/items"
	"malla/httpapi/nodes"
	"malla/httpapi/playback"
	"malla/httpapi/problem"
	uploadsapi "malla/httpapi/uploads"
	"malla/node/lockout"
	"malla/node/writeback"
)

// API is the HTTP handler of a node. Create it with New.
type API struct {
	cfg          Config
	env          endpoint.Env
	proxies      auth.Proxies
	sessions     *auth.Sessions
	cookies      *auth.Cookies
	browsers     *auth.Browsers
	passwords    *auth.Passwords
	links        *auth.Links
	wrongSecrets auth.Seen // recently seen invalid secrets, by network
	sited        atomic.Pointer[site]
	metrics      *metrics
	lastUsed     atomic.Int64 // when a user last sent a request, in Unix nanoseconds
	active       *recentSet   // recently used sessions
	players      *recentSet   // recent pairs of item and reader
	items        *items.Presenter
	playback     *playback.Server
	nodes        *nodes.Server

	notes     Notes
	wrongApps *auth.Throttle // wrong app passwords, by network
	guesses   Guesses
	ownNotes  *writeback.Buffer // nil if Config.Notes is set
	requests  requestLimit
	uploads   *uploadsapi.Server
	table     routeTable
	router    *httprouter.Router
	openapi   func() (http.Handler, error)
}

// New returns the API of a node. It registers its metrics.
func New(cfg Config) (*API, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	var err error
	a := &API{cfg: cfg}
	if a.proxies, err = auth.ParseProxies(cfg.TrustedProxies); err != nil {
		return nil, fmt.Errorf("httpapi: Config.TrustedProxies %w", err)
	}
	a.cookies = auth.NewCookies(cfg.MeshID, func() *url.URL { return a.site().public }, cfg.Now)
	if a.sessions, err = auth.NewSessions(cfg.TokenKeys, cfg.MeshID, cfg.Now); err != nil {
		return nil, fmt.Errorf("httpapi: %w", err)
	}
	a.browsers = auth.NewBrowsers(cfg.TokenKeys)
	a.links = auth.NewLinks(cfg.TokenKeys, cfg.Now)
	if a.passwords, err = auth.NewPasswords(cfg.Passwords); err != nil {
		return nil, fmt.Errorf("httpapi: %w", err)
	}
	a.wrongApps = auth.NewThrottle(25, cfg.Now)
	if a.guesses = cfg.Guesses; a.guesses == nil {
		a.guesses = lockout.New(a.defaultLockout())
	}
	if a.notes = cfg.Notes; a.notes == nil {
		a.ownNotes = writeback.New(writeback.Config{State: cfg.State, Proposer: cfg.Proposer, Now: cfg.Now, Logger: cfg.Logger})
		a.notes = a.ownNotes
	}
	a.items = &items.Presenter{View: cfg.State.View, Codecs: cfg.Codecs, Nodes: cfg.Mesh.Nodes, Nearby: cfg.Nearby, Now: cfg.Now}
	a.env = a.newEnv()
	a.openapi = sync.OnceValues(a.describe)
	a.active, a.players = newRecentSet(5*time.Minute, cfg.Now), newRecentSet(time.Minute, cfg.Now)
	if a.metrics, err = newMetrics(cfg.Registerer, a.active, a.players); err != nil {
		return nil, fmt.Errorf("httpapi: register metrics: %w", err)
	}
	groups, err := a.groups()
	if err != nil {
		return nil, fmt.Errorf("httpapi: %w", err)
	}
	if a.table, err = newRouteTable(groups); err != nil {
		return nil, err
	}
	a.mount()
	return a, nil
}

// Handler returns the handler of all routes and pages.
func (a *API) Handler() http.Handler { return a }

// mount builds the router from the route table.
func (a *API) mount() {
	r := httprouter.New()
	r.RedirectFixedPath = false // paths must match exactly
	for _, rt := range a.table.routes {
		r.Handle(rt.Method, rt.Path, a.serve(rt.Route))
		if rt.Method == http.MethodGet {
			r.Handle(http.MethodHead, rt.Path, a.serve(rt.Route))
		}
	}
	for _, method := range []string{http.MethodGet, http.MethodHead} {
		r.HandlerFunc(method, "/", a.page) // otherwise "/" would accept only the methods of file managers
	}
	r.NotFound = http.HandlerFunc(a.page)
	r.MethodNotAllowed = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		problem.Write(w, api.StatusProblem(http.StatusMethodNotAllowed, "this address only accepts %s", w.Header().Get("Allow")), requestID(w))
	})
	a.router = r
}

// serve wraps a route's handler with authentication, authorization and error handling.
func (a *API) serve(rt endpoint.Route) httprouter.Handle {
	return func(w http.ResponseWriter, r *http.Request, params httprouter.Params) {
		ans, ok := w.(*response)
		if !ok {
			ans = &response{ResponseWriter: w}
		}
		ans.route = rt.Path
		err := a.waitStarted(r.Context(), rt)
		c := &call{api: a, w: ans, r: r, params: params, refuse: rt.Refuse, view: a.cfg.State.View()}
		c.Downloads, c.Uploads = a.playback.For(c), a.uploads.For(c)
		a.setIndex(w.Header(), c.view.Index())
		if err == nil && !servedWhenIsolated[rt.Path] {
			err = a.checkIsolation(c.view)
		}
		if err == nil {
			err = c.run(rt)
		}
		if err != nil {
			c.fail(err)
		}
	}
}

// statelessRoutes is the set of routes that describe the node and do not read the state.
var statelessRoutes = map[string]bool{"/health": true, "/ready": true, "/metrics": true, "/version": true, "/openapi.json": true}

// waitStarted waits until a starting node has loaded its state. Before that, it would tell users that
// they do not exist. A node that loses contact with the mesh later keeps serving reads.
func (a *API) waitStarted(ctx context.Context, rt endpoint.Route) error {
	if statelessRoutes[rt.Path] || rt.Path == api.ShrinkPath { // without shrinking, the node may never be ready
		return nil
	}
	begun := func() error {
		if servedWhenIsolated[rt.Path] && a.cfg.Loaded != nil && a.cfg.Loaded() {
			return nil
		}
		return a.cfg.Mesh.Begun()
	}
	err := begun()
	if err == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, a.cfg.Timing.StartupWait)
	defer cancel()
	for err != nil && retry.Sleep(ctx, 20*time.Millisecond) {
		err = begun()
	}
	if err != nil {
		return state.Errorf(state.NoLeader, "this node has just started and is not ready: %s%s", err, offlineHint(a.cfg.State.View()))
	}
	return nil
}

// page handles requests that match no route: it serves the web pages, or 404.
func (a *API) page(w http.ResponseWriter, r *http.Request) {
	if a.cfg.Pages == nil {
		problem.Write(w, api.StatusProblem(http.StatusNotFound, "there is nothing at this address"), requestID(w))
		return
	}
	if ans, ok := w.(*response); ok {
		ans.route = "pages"
	}
	if a.cfg.PagesCSP != nil {
		w.Header().Set("Content-Security-Policy", a.cfg.PagesCSP())
	}
	a.cfg.Pages.ServeHTTP(&problem.Writer{ResponseWriter: w, RequestID: requestID(w)}, r)
}
