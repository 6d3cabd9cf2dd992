package httpapi

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/problem"
	"malla/httpapi/transfer"
)

// Peers sends requests to other nodes.
type Peers interface {
	// Do sends the request, whose URL is only a path, to exactly that node.
	Do(ctx context.Context, node string, req *http.Request) (*http.Response, error)
}

// forwardedKey is the context key that marks a request as forwarded by another node.
type forwardedKey struct{}

// PeerHandler serves user requests under /files/, /waiting-uploads and /dav/ that other nodes forwarded. Mount it
// only on the mutually authenticated connection between nodes.
func (a *API) PeerHandler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		a.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), forwardedKey{}, true)))
	})
}

// forwardedHeaders lists the headers that are copied from a forwarded request's response.
var forwardedHeaders = []string{
	"Cache-Control", "Content-Type", api.IndexHeader, api.MediaIDHeader, api.MediaNameHeader, "Retry-After", "Tus-Resumable", "Tus-Version",
	"Upload-Concat", "Upload-Defer-Length", "Upload-Expires", "Upload-Length", "Upload-Metadata", "Upload-Offset",
	api.WaitingIDHeader, "Preference-Applied", "Accept-Ranges", "Content-Disposition", "Content-Range", "Content-Security-Policy",
}

// forward forwards the request to the node that has the upload. The caller was authorized here, and
// is checked again there.
func (c *call) forward(node string) error {
	if c.Forwarded() || c.api.cfg.Peers == nil {
		return upload.ErrMoved
	}
	req, err := http.NewRequestWithContext(c.r.Context(), c.r.Method, c.r.URL.EscapedPath(), c.r.Body)
	if err != nil {
		return err
	}
	if req.ContentLength = c.r.ContentLength; req.ContentLength == 0 {
		req.Body = http.NoBody // otherwise the length counts as unknown
	}
	for name, values := range c.r.Header {
		if strings.HasPrefix(name, "Upload-") || strings.HasPrefix(name, "Tus-") || name == "Content-Type" || name == "Expect" || name == "Prefer" || name == "Range" {
			req.Header[name] = values
		}
	}
	c.ActAsCaller(req)
	defer c.ReleaseView()()
	res, err := c.api.cfg.Peers.Do(c.r.Context(), node, req)
	switch {
	case err != nil && transfer.IsTimeout(c.w.reqBody.Failed()):
		return transfer.ErrTooSlow
	case err != nil && c.w.reqBody.Failed() != nil:
		return errors.Join(blobs.ErrUnavailable, err) // the sender is gone
	case err != nil:
		c.api.cfg.Logger.Warn("forwarding an upload failed", "req", c.w.id, "to", node, "err", err)
		return problem.Unavailable.With("the node that has this upload is not responding: try again in a moment")
	}
	defer res.Body.Close()
	h := c.w.Header()
	for _, name := range forwardedHeaders {
		if values := res.Header.Values(name); len(values) > 0 {
			h[http.CanonicalHeaderKey(name)] = values
		}
	}
	c.w.WriteHeader(res.StatusCode)
	dst := c.PacedWriter(func(*state.View) bool { return c.StillSignedIn() })
	defer dst.Release()
	if _, err := io.Copy(transfer.WriteOnly(dst), res.Body); err != nil {
		return transfer.ErrAborted
	}
	return nil
}

// ActAsCaller gives a request to another node the caller's credential.
func (c *call) ActAsCaller(req *http.Request) {
	token, given := auth.Bearer(c.r)
	if !given {
		token = c.api.cookies.Token(c.r)
	}
	req.Header.Set("Authorization", "Bearer "+token)
	if c.api.cfg.Mesh.Ready() == nil { // without a leader, it could not catch up
		req.Header.Set(api.IndexHeader, strconv.FormatUint(c.view.Index(), 10)) // so that it knows the same users as this node
	}
}

// Forwarded reports whether the request comes from another node.
func (c *call) Forwarded() bool { return c.r.Context().Value(forwardedKey{}) != nil }
