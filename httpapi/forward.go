package httpapi

import (
	"context"
	"net/http"
	"strconv"

	"malla/httpapi/api"
	"malla/httpapi/auth"
)

// forwardedKey is the context key that marks a request as forwarded by another node.
type forwardedKey struct{}

// PeerHandler serves user requests under /files/, /waiting-uploads and /dav/ that other nodes forwarded. Mount it
// only on the mutually authenticated connection between nodes.
func (a *API) PeerHandler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		a.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), forwardedKey{}, true)))
	})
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
