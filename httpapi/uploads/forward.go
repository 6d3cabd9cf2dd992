package uploads

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/problem"
	"malla/httpapi/transfer"
)

// Peers sends requests to other nodes.
type Peers interface {
	// Do sends the request, whose URL is only a path, to exactly that node.
	Do(ctx context.Context, node string, req *http.Request) (*http.Response, error)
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
	if c.Forwarded() || c.Peers == nil {
		return upload.ErrMoved
	}
	req, err := http.NewRequestWithContext(c.R().Context(), c.R().Method, c.R().URL.EscapedPath(), c.R().Body)
	if err != nil {
		return err
	}
	if req.ContentLength = c.R().ContentLength; req.ContentLength == 0 {
		req.Body = http.NoBody // otherwise the length counts as unknown
	}
	for name, values := range c.R().Header {
		if strings.HasPrefix(name, "Upload-") || strings.HasPrefix(name, "Tus-") ||
			name == "Content-Type" || name == "Expect" || name == "Prefer" || name == "Range" {
			req.Header[name] = values
		}
	}
	c.ActAsCaller(req)
	defer c.ReleaseView()()
	res, err := c.Peers.Do(c.R().Context(), node, req)
	switch {
	case err != nil && transfer.IsTimeout(c.RequestBody().Failed()):
		return transfer.ErrTooSlow
	case err != nil && c.RequestBody().Failed() != nil:
		return errors.Join(blobs.ErrUnavailable, err) // the sender is gone
	case err != nil:
		c.Env.Logger.Warn("forwarding an upload failed", "req", c.ID(), "to", node, "err", err)
		return problem.Unavailable.With("the node that has this upload is not responding: try again in a moment")
	}
	defer res.Body.Close()
	h := c.W().Header()
	for _, name := range forwardedHeaders {
		if values := res.Header.Values(name); len(values) > 0 {
			h[http.CanonicalHeaderKey(name)] = values
		}
	}
	c.W().WriteHeader(res.StatusCode)
	dst := c.PacedWriter(func(*state.View) bool { return c.StillSignedIn() })
	defer dst.Release()
	if _, err := io.Copy(transfer.WriteOnly(dst), res.Body); err != nil {
		return transfer.ErrAborted
	}
	return nil
}
