package uploads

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
	"malla/httpapi/endpoint"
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
func (c *call) allowWaiting() { c.mayWait = prefersAsync(c.R().Header) && c.MayWait() }

// checkOnline refuses an upload of at least size bytes before they are sent, if this node is
// offline and the upload cannot wait.
func (c *call) checkOnline(size int64) error {
	const offline = "this node cannot reach most of the others, so the mesh cannot save changes or store this file safely: "
	switch {
	case !c.Env.Offline():
		return nil
	case c.mayWait:
		return c.manager.Backlog.CheckQuota(c.UserID(), size)
	case c.Env.View().OfflineMode():
		return state.Errorf(state.NoLeader,
			offline+"try again later. Only uploads from the web page, malla put, or the API with Prefer: respond-async can wait on a node")
	}
	return state.Errorf(state.NoLeader, offline+"use another node, or try again later. With the setting offline, uploads can wait on a node")
}

// startOverAfter is how long an outage must last before it is worth repeating an upload. Clients
// retry for longer than that.
const startOverAfter = 20 * time.Second

// shouldStartOver reports whether the client should give up an upload that cannot be resumed without
// the mesh, because a new one could wait on this node.
func (c *call) shouldStartOver(err error) bool {
	return errors.Is(err, blobs.ErrUnavailable) && c.mayWait && c.R().Method != http.MethodDelete &&
		c.Env.Offline() && c.Apart != nil && c.Apart() > startOverAfter
}

// storeContext returns the context for storing this request's bytes. It must not be used for the
// import, which needs all copies.
func (c *call) storeContext() context.Context {
	if c.mayWait && c.Mesh.Ready() != nil {
		return upload.Locally(c.R().Context())
	}
	return blobs.Temporary(c.R().Context(), c.temporary)
}

// Credential returns what is needed to check the caller again later.
func (s *Server) Credential(c endpoint.Core) uploads.Credential {
	return uploads.Credential{
		User: c.UserID(), Token: c.Caller().Session.Token, SignIn: c.Caller().Session.SignIn, Number: c.Caller().User.Session,
		Key: uploads.KeyID(s.Env.Keys()[0]), At: s.Env.Now().UTC(),
	}
}

// orWait takes the error from the import of a finished upload. If the upload can wait instead, it
// sets c.waits and returns nil.
func (c *call) orWait(err error, id string, file state.Arrival) error {
	unavailable := errors.Is(err, blobs.ErrUnavailable) || errors.Is(err, state.ErrNoLeader)
	if !c.mayWait || !c.MayWait() || !unavailable || c.Mesh.Ready() == nil {
		return err
	}
	ctx := context.WithoutCancel(c.R().Context())
	var w uploads.Waiting
	refused := c.Examine(ctx, file)
	if refused == nil {
		w, refused = c.manager.Backlog.Add(id, file, c.Credential(c))
	}
	switch unsure, _ := errors.AsType[*state.Error](err); {
	case refused == nil:
		c.waits = &w
	case unsure != nil && unsure.Unsure: // the import may be committed, so the data must stay
		return err
	case isFinal(refused):
		c.manager.Discard(ctx, id)
	}
	return refused
}

// sendWaiting answers an upload that waits.
func (c *call) sendWaiting() error {
	h := c.W().Header()
	if c.R().Header.Get("Tus-Resumable") != "" {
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
	body, err := json.Marshal(c.offlineUpload(w, c.Mesh.Self().Name))
	if err != nil {
		return err
	}
	h := c.W().Header()
	h.Set("Content-Type", "application/json")
	h.Set("Content-Length", strconv.Itoa(len(body)))
	h.Set("Cache-Control", "no-store")
	c.W().WriteHeader(http.StatusAccepted)
	c.W().Write(body) // an error only means that the client is gone
	return nil
}

// resumeWaiting answers a tus request for an upload that waits on this node.
func (c *call) resumeWaiting(info upload.Info) error {
	w, err := uploads.WaitingOf(info)
	switch {
	case err != nil:
		return err
	case c.R().Method == http.MethodDelete:
		if err := c.manager.Backlog.Discard(c.R().Context(), w.ID); err != nil {
			return err
		}
		c.W().Header().Set("Tus-Resumable", "1.0.0")
		c.W().WriteHeader(http.StatusNoContent)
		return nil
	case !prefersAsync(c.R().Header):
		return problem.Unavailable.With("only one node has this upload so far: keep the original, and try again later")
	}
	if now, known := c.manager.Backlog.Get(w.ID); known {
		w = now
	}
	c.waits = &w
	return c.sendWaiting()
}
