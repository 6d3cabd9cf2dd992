package httpapi

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"runtime/debug"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/cluster/tracing"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/problem"
	"malla/httpapi/transfer"
)

// response wraps a ResponseWriter and records what the log and the metrics need.
type response struct {
	http.ResponseWriter
	id     string // request id
	route  string // route pattern; "" until one matches
	status int    // 0 until the header is written
	bytes  int64  // body bytes written

	reqBody *transfer.Body // the request body; nil if there is none
	head    head           // set for HEAD requests
}

func (w *response) WriteHeader(status int) {
	if status < 200 || w.status != 0 {
		if status == http.StatusSwitchingProtocols {
			w.status = status // no other header follows
		}
		w.ResponseWriter.WriteHeader(status)
		return
	}
	w.status = w.head.status(status)
	if w.head == "" {
		w.sendHeader()
	}
}

func (w *response) sendHeader() {
	if !w.reqBody.Drain() {
		w.Header().Set("Connection", "close")
	}
	if w.reqBody.AwaitsContinue() {
		w.Header().Set("Transfer-Encoding", "identity") // see [transfer.Body.Linger]
	}
	w.ResponseWriter.WriteHeader(w.status)
}

func (w *response) Write(b []byte) (int, error) {
	if w.status == 0 {
		w.WriteHeader(http.StatusOK)
	}
	if w.head != "" {
		w.bytes += int64(len(b))
		return len(b), nil
	}
	n, err := w.ResponseWriter.Write(b)
	w.bytes += int64(n)
	return n, err
}

// ReadFrom implements [io.ReaderFrom], so that files are sent with sendfile.
func (w *response) ReadFrom(src io.Reader) (int64, error) {
	if w.status == 0 {
		w.WriteHeader(http.StatusOK)
	}
	if w.head != "" {
		return io.Copy(transfer.WriteOnly(w), src)
	}
	n, err := io.Copy(w.ResponseWriter, src)
	w.bytes += n
	return n, err
}

// SetReadDeadline is called by third-party handlers through [http.ResponseController]. A deadline
// in the past interrupts reading. Other deadlines are ignored, because the body's [transfer.Pace] sets them.
func (w *response) SetReadDeadline(t time.Time) error {
	if w.reqBody != nil && !t.IsZero() && !t.After(time.Now()) {
		w.reqBody.Interrupt()
	}
	return nil
}

// Unwrap lets [http.ResponseController] reach the connection.
func (w *response) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// requestID returns the id of the request that w answers, or "".
func requestID(w http.ResponseWriter) string {
	if ans, ok := w.(*response); ok {
		return ans.id
	}
	return ""
}

// ServeHTTP handles one request. It does the work common to all requests, then dispatches to a
// route or a page.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	began := time.Now()
	r = a.proxies.Visitor(r).With(r)
	ans := &response{
		ResponseWriter: w,
		id:             cmp.Or(tracing.HeaderRequestID(r), rand.Text()[:16]),
		reqBody:        transfer.WrapBody(w, r),
		head:           applyMethodOverride(r),
	}
	arrive := tracing.StartUntrusted
	if tracing.Traced(r) && a.mayTrace(r) {
		arrive = tracing.StartTrusted
	}
	r, step := arrive(r, ans.id)
	defer func() { step.EndRequest(r.Method, ans.route, ans.status) }()
	a.respond(ans, r, began)
	ans.reqBody.Linger(r.Context(), http.NewResponseController(w).Flush)
}

// mayTrace reports whether a request may choose its trace and force it to be sampled. Only
// administrators may, because storing traces has a cost.
func (a *API) mayTrace(r *http.Request) bool {
	token, given := auth.Bearer(r)
	if !given {
		token = a.cookies.Token(r)
	}
	u, _, err := a.sessions.Check(a.cfg.State.View(), token)
	return err == nil && u.Role == state.Admin
}

func (a *API) respond(ans *response, r *http.Request, began time.Time) {
	defer a.finish(ans, r, began)
	setSecurityHeaders(ans.Header())
	ans.Header().Set(tracing.Header, ans.id)
	a.setIndex(ans.Header(), a.cfg.State.View().Index())
	if a.toHTTPS(ans, r) || cors(ans, r) {
		return
	}
	if err := a.catchUp(ans, r); err != nil {
		problem.Write(ans, problem.Of(err), requestID(ans))
		return
	}
	if a.table.roots[r.URL.Path] {
		r.URL.Path += "/"
	}
	if !a.servePathRef(ans, r) {
		a.router.ServeHTTP(ans, r)
	}
}

// finish is deferred for every request. It recovers from panics, completes the response, and
// records metrics and the log entry.
func (a *API) finish(ans *response, r *http.Request, began time.Time) {
	fault := recover()
	if fault != nil && fault != http.ErrAbortHandler {
		a.cfg.Logger.Error("request panicked", "req", ans.id, "route", ans.route, "err", fmt.Sprint(fault), "stack", string(debug.Stack()))
		if ans.status == 0 {
			problem.Write(ans, problem.Internal.With("something went wrong on our side: search the node's log for the id of this request"), requestID(ans))
			fault = nil
		} else {
			fault = http.ErrAbortHandler
		}
	}
	if ans.status == 0 && fault == nil {
		ans.WriteHeader(http.StatusOK) // as net/http does when the handler returns
	}
	if ans.head != "" && fault == nil {
		ans.sendHead()
	}
	took := time.Since(began)
	a.metrics.request(ans.route, r.Method, ans.status, took)
	path := r.URL.Path
	for _, prefix := range a.table.secretPaths {
		if strings.HasPrefix(path, prefix) {
			path = prefix // the rest grants access
		}
	}
	a.cfg.Logger.Debug("request", "req", ans.id, "method", r.Method, "route", ans.route, "path", path, "status", ans.status, "bytes", ans.bytes, "took", took)
	if fault != nil {
		panic(fault)
	}
}

// setSecurityHeaders sets the security headers of every response. Routes that serve files or pages
// add more.
func setSecurityHeaders(h http.Header) {
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("Permissions-Policy", "camera=(), microphone=(), geolocation=(), payment=(), usb=()")
}

const exposed = "Accept-Ranges, Content-Disposition, Content-Length, Content-Range, ETag, Location, Malla-Media-Id, Malla-Media-Name, Malla-Waiting-Id, Preference-Applied, Retry-After, " +
	"Tus-Extension, Tus-Max-Size, Tus-Resumable, Tus-Version, Upload-Expires, Upload-Length, Upload-Metadata, Upload-Offset, X-Malla-Index, X-Malla-Stale, X-Malla-Waiting, X-Request-Id"

// cors lets pages of any origin call the API with a bearer token, but not with cookies. It answers
// preflight requests, and reports whether it did.
func cors(w http.ResponseWriter, r *http.Request) bool {
	if r.Header.Get("Origin") == "" {
		return false
	}
	h := w.Header()
	h.Set("Access-Control-Allow-Origin", "*")
	h.Set("Access-Control-Expose-Headers", exposed)
	if r.Method != http.MethodOptions || r.Header.Get("Access-Control-Request-Method") == "" {
		return false
	}
	h.Set("Access-Control-Allow-Methods", "GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS")
	if asked := r.Header.Get("Access-Control-Request-Headers"); asked != "" && len(asked) < 4<<10 {
		h.Set("Access-Control-Allow-Headers", asked)
	}
	h.Add("Vary", "Access-Control-Request-Headers")
	h.Set("Access-Control-Max-Age", "600")
	w.WriteHeader(http.StatusNoContent)
	return true
}

// fail sends err as an error response. It logs server errors, unless the handler returned a
// *Problem: those have already been logged where necessary.
func (c *call) fail(err error) {
	if errors.Is(err, transfer.ErrAborted) || c.w.status != 0 {
		panic(http.ErrAbortHandler)
	}
	// The error may be based on a state newer than the call's view.
	c.api.setIndex(c.w.Header(), c.api.cfg.State.View().Index())
	p := problem.Of(err)
	var known *api.Problem
	if p.Status >= 500 && !errors.As(err, &known) && c.r.Context().Err() == nil {
		log := c.api.cfg.Logger.Warn
		if p.Status == http.StatusInternalServerError {
			log = c.api.cfg.Logger.Error
		}
		log("request failed", "req", c.w.id, "route", c.w.route, "status", p.Status, "err", err)
	}
	if p.Status == http.StatusUnauthorized && c.api.setupOpen(c.view) {
		needed := *p
		needed.SetupNeeded, p = true, &needed
	}
	if !c.Refuse(p) {
		problem.Write(c.w, p, c.ID())
	}
}

// Refuse lets the route write p in its own protocol's format, and reports whether it did.
func (c *call) Refuse(p *api.Problem) bool {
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

// bodyError converts an error from reading the request body to a client error.
func (c *call) bodyError(err error) error {
	if errors.Is(err, transfer.ErrBody) {
		c.api.cfg.Logger.Debug("upload interrupted", "req", c.w.id, "err", err)
		return transfer.Interrupted(err)
	}
	return err
}
