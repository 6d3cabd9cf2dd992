package api

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"time"
)

const (
	// RespondAsync is the value of the header Prefer (RFC 7240) with which a client allows its
	// upload to wait on an offline node. The answer is then 202 and an [OfflineUpload].
	RespondAsync = "respond-async"
	// WaitingIDHeader is the id of the waiting upload in an answer with status 202.
	WaitingIDHeader = "Malla-Waiting-Id"
	// WaitingPath lists the waiting uploads.
	WaitingPath = "/waiting-uploads"
)

// Values of [OfflineUpload].State.
const (
	UploadWaits   = "waiting" // it syncs by itself as soon as possible
	UploadRefused = "refused" // it stays until somebody removes the reason, retries or discards it
	UploadDone    = "done"    // it is in the library
)

// An OfflineUpload is a complete upload that only one node has, and that is not in the library yet.
type OfflineUpload struct {
	ID     string    `json:"id"`
	Name   string    `json:"name"`
	Path   string    `json:"path,omitempty"` // that it gets in the library
	Size   int64     `json:"size"`           // bytes
	SHA256 string    `json:"sha256"`
	Owner  string    `json:"owner"` // user name; empty if the account was erased
	Node   string    `json:"node"`  // name of the node that has it
	Since  time.Time `json:"since"`
	State  string    `json:"state"` // waiting, refused or done
	// why it waits or was refused: offline, unavailable, full, quota, account, role, credential or invalid; empty while it syncs
	Reason string `json:"reason,omitempty"`
	Detail string `json:"detail,omitempty"` // the reason and what to do, in English
	Media  string `json:"media,omitempty"`  // id of the file, once it is done
}

// OfflineUploads is the response to GET /waiting-uploads.
type OfflineUploads struct {
	Uploads     []OfflineUpload `json:"uploads"`               // oldest first
	Unreachable []string        `json:"unreachable,omitempty"` // names of nodes that may have more
}

// WaitingUploads lists the caller's waiting uploads on all nodes that can be reached.
func (c *Client) WaitingUploads(ctx context.Context) (OfflineUploads, error) {
	return get[OfflineUploads](ctx, c, WaitingPath)
}

// AllWaitingUploads lists the waiting uploads of all users. It is for administrators.
func (c *Client) AllWaitingUploads(ctx context.Context) (OfflineUploads, error) {
	return get[OfflineUploads](ctx, c, WaitingPath+"?all=true")
}

func waitingPath(id string) string { return WaitingPath + "/" + url.PathEscape(id) }

// WaitingUpload returns the state of an upload that got status 202.
func (c *Client) WaitingUpload(ctx context.Context, id string) (OfflineUpload, error) {
	return get[OfflineUpload](ctx, c, waitingPath(id))
}

// RetryUpload has a waiting upload synced again, with the caller's credential. It does not wait
// for the result.
func (c *Client) RetryUpload(ctx context.Context, id string) (OfflineUpload, error) {
	return send[OfflineUpload](ctx, c, http.MethodPost, waitingPath(id)+"/retry", nil)
}

// DiscardUpload deletes a waiting upload permanently.
func (c *Client) DiscardUpload(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodDelete, waitingPath(id), nil, nil)
}

// DownloadUpload writes the content of a waiting upload to dst.
func (c *Client) DownloadUpload(ctx context.Context, id string, dst io.Writer) (int64, error) {
	res, err := c.send(ctx, request{method: http.MethodGet, path: waitingPath(id) + "/file"})
	if err != nil {
		return 0, err
	}
	defer res.Body.Close()
	return io.Copy(dst, res.Body)
}

// preferAsync adds the header that lets an upload wait, if the client allows that.
func (c *Client) preferAsync(a request) request {
	if c.MayWait {
		a.header.Set("Prefer", RespondAsync)
	}
	return a
}

// uploaded returns the file that a response to an upload names. ok is false if it names none.
func (c *Client) uploaded(ctx context.Context, f File, h http.Header) (m Media, ok bool, err error) {
	if id := h.Get(WaitingIDHeader); id != "" {
		m = Media{ID: id, Name: f.Name, Size: f.Size}
		m.Waiting = WaitingUpload
		return m, true, nil
	}
	if id := h.Get(MediaIDHeader); id != "" {
		if f.Temporary {
			return Media{ID: id, Name: f.Name, Size: f.Size}, true, nil
		}
		m, err = c.Info(ctx, id)
		return m, true, err
	}
	return m, false, nil
}
