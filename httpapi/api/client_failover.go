package api

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"malla/blobs/retry"
)

// A request has no timeout, because a node may need minutes for it. Instead, a client that knows
// other nodes asks a quiet node for its version, which tells a busy node from a frozen one.
const (
	quietTime   = time.Second     // without data from a node, until it is probed
	probeTime   = 3 * time.Second // for the answer
	frozenLimit = time.Minute     // until a request fails although no other node answers either
)

// ErrUncertain is added to a network error if the node may have received the change.
var ErrUncertain = errors.New("the change may have been made: check that before you repeat it")

var (
	errFrozen    = errors.New("the node stopped responding")
	errOtherMesh = errors.New("this server is not in the mesh that you logged in to")
)

// An unsentError means that a request was held back, so that it is safe to send elsewhere.
type unsentError struct{ error }

func (e unsentError) Unwrap() error { return e.error }

// Clone returns an independent client that starts with all that c knows.
func (c *Client) Clone() *Client {
	to := c.At(c.Base)
	c.mu.Lock()
	defer c.mu.Unlock()
	to.Others, to.Trusted, to.MeshID, to.chosen, to.heard = slices.Clone(c.Others), c.Trusted, c.MeshID, c.chosen, maps.Clone(c.heard)
	to.named = c.named
	return to
}

// do sends a request to the node at base, unless that is frozen or belongs to another mesh.
func (c *Client) do(base string, req *http.Request) (*http.Response, error) {
	if c.Trusted == "" {
		return c.http().Do(req)
	}
	if err := c.checkNode(base, req); err != nil {
		return nil, &url.Error{Op: req.Method, URL: base, Err: unsentError{err}}
	}
	if c.countOthers() == 0 {
		return c.http().Do(req)
	}
	ctx, cancel := context.WithCancelCause(req.Context())
	body := &watchedBody{cancel: cancel}
	go c.watch(ctx, base, body)
	res, err := c.http().Do(req.WithContext(ctx))
	if err != nil {
		if context.Cause(ctx) == errFrozen { // HTTP/2 does not report the cause
			err = &url.Error{Op: req.Method, URL: base, Err: errFrozen}
		}
		cancel(nil)
		return nil, err
	}
	if !isGatewayError(res.StatusCode) {
		c.recordAnswer(base)
	}
	body.ReadCloser, res.Body = res.Body, body
	return res, nil
}

func (c *Client) http() *http.Client {
	if c.HTTP == nil {
		return defaultHTTP
	}
	return c.HTTP
}

// checkNode returns why req must not go to the node at base. A change cannot move to another node
// once it is sent, so it goes only to a node that has just answered.
func (c *Client) checkNode(base string, req *http.Request) error {
	c.mu.Lock()
	heard, mesh := c.heard[base], c.MeshID
	c.mu.Unlock()
	ctx := req.Context()
	if heard.IsZero() && mesh != "" && base != c.Trusted {
		there, err := c.probe(ctx, base)
		if err == nil && there.Mesh != mesh {
			return errOtherMesh
		}
		return err
	}
	if c.countOthers() > 0 && !isRead(req.Method) && time.Since(heard) > quietTime {
		if _, err := c.probe(ctx, base); err != nil && c.otherAnswers(ctx, base) {
			return err
		}
	}
	return nil
}

func isRead(method string) bool { return method == http.MethodGet || method == http.MethodHead }

// isGatewayError reports whether a status means that a proxy got no answer from the node.
func isGatewayError(status int) bool {
	return status == http.StatusBadGateway || status == http.StatusGatewayTimeout
}

// probe asks a server for its version, without credentials. It fails only if there is no answer.
func (c *Client) probe(ctx context.Context, base string) (v VersionInfo, err error) {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/version", nil)
	if err != nil {
		return v, err
	}
	req.Header.Set("User-Agent", UserAgent)
	res, err := c.http().Do(req)
	if err == nil {
		defer res.Body.Close()
		_ = json.NewDecoder(io.LimitReader(res.Body, MaxJSON)).Decode(&v) // any other answer names no mesh
	}
	if ctx.Err() != nil || err == nil && isGatewayError(res.StatusCode) {
		return v, errFrozen
	}
	return v, errors.Unwrap(err)
}

// otherAnswers reports whether any node but base answers. If none does, the client's own connection
// may just be slow.
func (c *Client) otherAnswers(ctx context.Context, base string) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	nodes, _ := c.nodes()
	nodes = slices.DeleteFunc(nodes, func(node string) bool { return node == base })
	results := make(chan error, len(nodes))
	for _, node := range nodes {
		go func() {
			_, err := c.probe(ctx, node)
			results <- err
		}()
	}
	for range nodes {
		if <-results == nil {
			return true
		}
	}
	return false
}

// watch aborts a request if its node freezes. It returns when the request has ended.
func (c *Client) watch(ctx context.Context, base string, body *watchedBody) {
	for alive := time.Now(); retry.Sleep(ctx, quietTime); {
		var err error
		if !body.moved.Swap(false) {
			_, err = c.probe(ctx, base)
		}
		switch {
		case err == nil, body.moved.Load(), errors.Is(err, syscall.ECONNREFUSED): // a stopping node still finishes its requests
			alive = time.Now()
		case c.otherAnswers(ctx, base), time.Since(alive) > frozenLimit:
			c.avoid(base)
			body.frozen.Store(true)
			body.cancel(errFrozen)
		}
	}
}

// A watchedBody is the body of a response, and tells [Client.watch] whether data arrives.
type watchedBody struct {
	io.ReadCloser
	cancel        context.CancelCauseFunc // ends the request
	moved, frozen atomic.Bool
}

func (b *watchedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.moved.Store(true)
	if err != nil && err != io.EOF && b.frozen.Load() {
		err = errFrozen
	}
	return n, err
}

func (b *watchedBody) Close() error {
	defer b.cancel(nil)
	return b.ReadCloser.Close()
}

func (c *Client) recordAnswer(base string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.heard == nil {
		c.heard = map[string]time.Time{}
	}
	c.heard[base] = time.Now()
}

// avoid makes the next request start at another node than base.
func (c *Client) avoid(base string) {
	nodes, _ := c.nodes()
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.heard, base)
	if nodes[c.chosen%len(nodes)] == base {
		c.chosen = (c.chosen + 1) % len(nodes)
	}
}

func (c *Client) countOthers() int {
	nodes, _ := c.nodes()
	return len(nodes) - 1
}
