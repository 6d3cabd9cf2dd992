package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/problem"
	"malla/node/uploads"
)

// prefersAsync reports whether a request has the preference respond-async (RFC 7240).
func prefersAsync(h http.Header) bool {
	for preference := range strings.SplitSeq(strings.Join(h.Values("Prefer"), ","), ",") {
		if name, _, _ := strings.Cut(preference, ";"); strings.EqualFold(strings.TrimSpace(name), api.RespondAsync) {
			return true
		}
	}
	return false
}

// allowWaiting lets this request's upload wait on this node, if its client and the mesh want that.
// Only handlers that can answer 202 call it.
func (c *call) allowWaiting() { c.mayWait = prefersAsync(c.r.Header) && c.api.cfg.MayWait() }

// checkOnline refuses an upload of at least size bytes before they are sent, if this node is
// offline and the upload cannot wait.
func (c *call) checkOnline(size int64) error {
	const offline = "this node cannot reach most of the others, so the mesh cannot save changes or store this file safely: "
	switch {
	case !c.api.cfg.Offline():
		return nil
	case c.mayWait:
		return c.api.Backlog().CheckQuota(c.UserID(), size)
	case c.api.cfg.State.View().OfflineMode():
		return state.Errorf(state.NoLeader, offline+"try again later. Only uploads from the web page, malla put, or the API with Prefer: respond-async can wait on a node")
	}
	return state.Errorf(state.NoLeader, offline+"use another node, or try again later. With the setting offline, uploads can wait on a node")
}

// startOverAfter is how long an outage must last before it is worth repeating an upload. Clients
// retry for longer than that.
const startOverAfter = 20 * time.Second

// shouldStartOver reports whether the client should give up an upload that cannot be resumed without
// the mesh, because a new one could wait on this node.
func (c *call) shouldStartOver(err error) bool {
	return errors.Is(err, blobs.ErrUnavailable) && c.mayWait && c.r.Method != http.MethodDelete &&
		c.api.cfg.Offline() && c.api.cfg.Apart != nil && c.api.cfg.Apart() > startOverAfter
}

// storeContext returns the context for storing this request's bytes. It must not be used for the
// import, which needs all copies.
func (c *call) storeContext() context.Context {
	if c.mayWait && c.api.cfg.Mesh.Ready() != nil {
		return upload.Locally(c.r.Context())
	}
	return blobs.Temporary(c.r.Context(), c.temporary)
}

// credential returns what is needed to check the caller again later.
func (c *call) credential() uploads.Credential {
	return uploads.Credential{
		User: c.UserID(), Token: c.caller.Session.Token, SignIn: c.caller.Session.SignIn, Number: c.caller.User.Session,
		Key: uploads.KeyID(c.api.cfg.TokenKeys()[0]), At: c.api.cfg.Now().UTC(),
	}
}

// orWait takes the error from the import of a finished upload. If the upload can wait instead, it
// sets c.waits and returns nil.
func (c *call) orWait(err error, id string, file state.Arrival) error {
	unavailable := errors.Is(err, blobs.ErrUnavailable) || errors.Is(err, state.ErrNoLeader)
	if !c.mayWait || !c.api.cfg.MayWait() || !unavailable || c.api.cfg.Mesh.Ready() == nil {
		return err
	}
	ctx := context.WithoutCancel(c.r.Context())
	var w uploads.Waiting
	refused := c.api.cfg.Examine(ctx, file)
	if refused == nil {
		w, refused = c.api.Backlog().Add(id, file, c.credential())
	}
	switch unsure, _ := errors.AsType[*state.Error](err); {
	case refused == nil:
		c.waits = &w
	case unsure != nil && unsure.Unsure: // the import may be committed, so the data must stay
		return err
	case isFinal(refused):
		c.api.uploads.Discard(ctx, id)
	}
	return refused
}

// sendWaiting answers an upload that waits.
func (c *call) sendWaiting() error {
	h := c.w.Header()
	if c.r.Header.Get("Tus-Resumable") != "" {
		size := strconv.FormatInt(c.waits.Blob.Size, 10)
		h.Set("Tus-Resumable", "1.0.0")
		h.Set("Upload-Offset", size)
		h.Set("Upload-Length", size)
		h.Set("Location", api.FilesPath+c.waits.Upload)
	} else {
		h.Set("Location", api.WaitingPath+"/"+string(c.waits.ID))
	}
	h.Set("Preference-Applied", api.RespondAsync)
	h.Set(api.WaitingIDHeader, string(c.waits.ID))
	return c.sendAccepted(*c.waits)
}

// sendAccepted responds with 202 and a waiting upload.
func (c *call) sendAccepted(w uploads.Waiting) error {
	body, err := json.Marshal(c.api.offlineUpload(w, c.api.cfg.Mesh.Self().Name))
	if err != nil {
		return err
	}
	h := c.w.Header()
	h.Set("Content-Type", "application/json")
	h.Set("Content-Length", strconv.Itoa(len(body)))
	h.Set("Cache-Control", "no-store")
	c.w.WriteHeader(http.StatusAccepted)
	c.w.Write(body) // an error only means that the client is gone
	return nil
}

// resumeWaiting answers a tus request for an upload that waits on this node.
func (c *call) resumeWaiting(info upload.Info) error {
	w, err := uploads.WaitingOf(info)
	switch {
	case err != nil:
		return err
	case c.r.Method == http.MethodDelete:
		if err := c.api.Backlog().Discard(c.r.Context(), w.ID); err != nil {
			return err
		}
		c.w.Header().Set("Tus-Resumable", "1.0.0")
		c.w.WriteHeader(http.StatusNoContent)
		return nil
	case !prefersAsync(c.r.Header):
		return problem.Unavailable.With("only one node has this upload so far: keep the original, and try again later")
	}
	if now, known := c.api.Backlog().Get(w.ID); known {
		w = now
	}
	c.waits = &w
	return c.sendWaiting()
}
