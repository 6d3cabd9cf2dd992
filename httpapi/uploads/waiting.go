package uploads

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/problem"
	"malla/node/uploads"
)

// offlineUpload converts a waiting upload on the named node to its API type.
func (s *Server) offlineUpload(w uploads.Waiting, node string) api.OfflineUpload {
	view := s.Env.View()
	owner, _ := view.User(view.Successor(w.Owner))
	wire := api.OfflineUpload{
		ID: string(w.ID), Name: w.Name, Path: w.Path, Size: w.Blob.Size, SHA256: w.Blob.SHA256.String(), Owner: owner.Name, Node: node,
		Since: api.WireTime(w.Since), State: api.UploadWaits, Reason: w.Reason, Detail: w.Detail, Media: string(w.Media),
	}
	if w.Media != "" {
		wire.State = api.UploadDone
	} else if w.Refused {
		wire.State = api.UploadRefused
	}
	return wire
}

func (c *call) ownsWaiting(w uploads.Waiting) bool { return c.View().Successor(w.Owner) == c.UserID() }

// managesWaiting returns an error unless the caller may deal with the uploads of other users.
func (c *call) managesWaiting() error {
	if err := auth.Authorize(c.Caller(), auth.Admin); err != nil {
		return err
	}
	return c.Caller().CheckScope(auth.All)
}

func (c *call) listWaiting() error {
	all := c.Query("all")
	switch all {
	case "", "false":
	case "true":
		if err := c.managesWaiting(); err != nil {
			return err
		}
	default:
		return state.InvalidField("all", "must be true or false")
	}
	list, self := api.OfflineUploads{Uploads: []api.OfflineUpload{}}, c.Mesh.Self().Name
	for _, w := range c.manager.Backlog.List() {
		if all == "true" || c.ownsWaiting(w) {
			list.Uploads = append(list.Uploads, c.offlineUpload(w, self))
		}
	}
	list.Unreachable = askHolders(c, api.WaitingPath+"?all="+all, func(_ string, theirs api.OfflineUploads) {
		list.Uploads = append(list.Uploads, theirs.Uploads...)
	})
	slices.SortStableFunc(list.Uploads, func(a, b api.OfflineUpload) int { return a.Since.Compare(b.Since) })
	return c.SendJSON(list)
}

// askTimeout is how long another node has to say what waits there.
const askTimeout = 3 * time.Second

// askHolders gets path as the caller from the other nodes that may have waiting uploads. It calls
// found with each answer but 404, and returns the names of the nodes that gave none.
func askHolders[T any](c *call, path string, found func(node string, answer T)) (unreachable []string) {
	if c.Forwarded() || c.Peers == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.R().Context(), askTimeout)
	defer cancel()
	var asking sync.WaitGroup
	var mu sync.Mutex // guards unreachable, and is held for found
	for _, n := range c.Mesh.Nodes() {
		if n.Self || n.WaitingUploads == 0 && !c.View().MayHoldUploads(state.NodeID(n.ID)) {
			continue
		}
		asking.Go(func() {
			answer, err := askNode[T](ctx, c, n, path)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				unreachable = append(unreachable, n.Name)
			} else if answer != nil {
				found(n.ID, *answer)
			}
		})
	}
	asking.Wait()
	slices.Sort(unreachable)
	return unreachable
}

// askNode gets path from another node as the caller. The answer is nil for 404.
func askNode[T any](ctx context.Context, c *call, n api.NodeStatus, path string) (*T, error) {
	if n.State != "alive" {
		return nil, fmt.Errorf("%s is %s", n.Name, n.State)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, path, nil)
	if err != nil {
		return nil, err
	}
	c.ActAsCaller(req)
	res, err := c.Peers.Do(ctx, n.ID, req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	switch res.StatusCode {
	case http.StatusNotFound:
		return nil, nil
	case http.StatusOK:
		answer := new(T)
		return answer, json.NewDecoder(res.Body).Decode(answer)
	}
	return nil, fmt.Errorf("%s answered %s", n.Name, res.Status)
}

// onWaiting returns a handler that runs on the node that has the waiting upload.
func onWaiting(handle func(*call, uploads.Waiting) error) func(*call) error {
	return func(c *call) error {
		id := c.Param("id")
		if w, here := c.manager.Backlog.Get(state.MediaID(id)); here && (c.ownsWaiting(w) || c.managesWaiting() == nil) {
			return handle(c, w)
		}
		if m, there := c.View().File(state.MediaID(id)); there && m.Owner == c.UserID() && m.Source == "" && c.Caller().CheckScope(auth.Read) == nil {
			return handle(c, uploads.Waiting{
				ID:    m.ID,
				Media: m.ID,
				Owner: m.Owner,
				Name:  m.Name,
				Path:  c.View().PathOf(&m),
				Blob:  m.Content.Blob,
				Since: m.CreatedAt,
			})
		}
		var holder string
		unreachable := askHolders(c, api.WaitingPath+"/"+url.PathEscape(id), func(node string, _ api.OfflineUpload) { holder = node })
		switch {
		case holder != "":
			return c.forward(holder)
		case len(unreachable) > 0:
			return problem.Unavailable.With("this upload may wait on a node that cannot be reached: " + strings.Join(unreachable, ", "))
		}
		return state.Errorf(state.NotFound, "no such waiting upload: it was discarded, or synced more than an hour ago")
	}
}

func (c *call) showWaiting(w uploads.Waiting) error {
	return c.SendJSON(c.offlineUpload(w, c.Mesh.Self().Name))
}

func (c *call) downloadWaiting(w uploads.Waiting) error {
	if w.Media != "" {
		return state.Errorf(state.Conflict, "this upload is in the library now: download it from there")
	}
	if !c.ownsWaiting(w) && !w.Refused {
		return state.Errorf(state.Denied, "only its owner may download an upload that was not refused")
	}
	body, err := c.OpenBlob(c.R().Context(), w.Blob.Ref)
	if err != nil {
		return err
	}
	defer body.Close()
	file, how := state.Media{ID: w.ID, Name: w.Name}, endpoint.SendOptions{Changed: w.Since, Allowed: func(*state.View) bool { return c.StillSignedIn() }}
	return c.Downloads(c.Core).SendBlob(file, body, how)
}

func (c *call) retryWaiting(w uploads.Waiting) error {
	err := c.manager.Backlog.Retry(c.R().Context(), w.ID, c.Credential(c))
	if now, known := c.manager.Backlog.Get(w.ID); known {
		w = now
	}
	if err != nil && w.Media == "" {
		return err
	}
	return c.sendAccepted(w)
}

func (c *call) discardWaiting(w uploads.Waiting) error {
	if err := c.manager.Backlog.Discard(c.R().Context(), w.ID); err != nil {
		return err
	}
	c.Env.Logger.Info("a waiting upload was discarded", "req", c.ID(), "upload", w.ID, "user", c.Caller().User.Name)
	return c.SendJSON(api.Deleted{OK: true, ID: string(w.ID), Name: w.Name})
}

// DeleteWaiting answers a request to delete a file, if the file is an upload of the caller that waits on this node.
// It reports whether it is.
func (s *Server) DeleteWaiting(r endpoint.Core, id state.MediaID) (bool, error) {
	c := &call{Core: r, Server: s}
	if w, here := s.manager.Backlog.Get(id); here && w.Media == "" && c.ownsWaiting(w) {
		return true, c.discardWaiting(w)
	}
	return false, nil
}
