package api

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"malla/blobs/retry"
)

// RotateSecret starts rotating the mesh secret. [Client.WaitRotated] waits until that is done. It
// is for administrators.
func (c *Client) RotateSecret(ctx context.Context, ask RotateRequest) (SecretStatus, error) {
	return send[SecretStatus](ctx, c, http.MethodPost, "/cluster/secret/rotate", ask)
}

// Secret returns the status of the secret rotation. It is for administrators.
func (c *Client) Secret(ctx context.Context) (SecretStatus, error) {
	return get[SecretStatus](ctx, c, "/cluster/secret")
}

// WaitRotated polls until no secret rotation is in progress. It calls seen, if not nil, after each
// poll. It keeps waiting through transient errors until ctx is done.
func (c *Client) WaitRotated(ctx context.Context, seen func(SecretStatus)) (SecretStatus, error) {
	for {
		s, err := c.Secret(ctx)
		switch {
		case err == nil:
			if seen != nil {
				seen(s)
			}
			if s.Phase == "settled" {
				return s, nil
			}
		case !Transient(err):
			return s, err
		}
		if !retry.Sleep(ctx, time.Second) {
			return s, ctx.Err()
		}
	}
}

// Backup downloads a backup of the mesh for [malla/httpapi/backup.Read], optionally with all files.
// The caller must read it to the end and close it. A truncated backup ends with an error and has no
// trailer.
func (c *Client) Backup(ctx context.Context, files bool) (io.ReadCloser, error) {
	res, err := c.send(ctx, request{method: http.MethodGet, path: fmt.Sprintf("/cluster/backup?files=%t", files)})
	if err != nil {
		return nil, err
	}
	return res.Body, nil
}
