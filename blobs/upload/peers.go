package upload

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"

	"malla/blobs"
)

const (
	uploadsPath = "/uploads/"
	maxClaim    = 1 << 20 // bytes
)

// claim is a node's response to GET /uploads/ID. Nodes at format level 7 use the same format.
type claim struct {
	Info     Info    `json:"info"`
	Handler  handler `json:"taken"`
	Promised handler `json:"promised"` // equal to Handler, for nodes at format level 7
	Lines    int     `json:"lines"`
	Mine     bool    `json:"mine"`   // the journal names this node as the handler
	Active   bool    `json:"active"` // and the node has not restarted since the last request

	node string // the node that responded; empty for this one
}

func (s *Store) claim(u *upload) claim {
	info := u.info()
	u.mu.Lock()
	defer u.mu.Unlock()
	by := u.state.handler
	return claim{Info: info, Handler: by, Promised: by, Lines: u.state.lines, Mine: by.Node == s.cfg.Self, Active: u.active.Load()}
}

func (h handler) compare(o handler) int {
	return cmp.Or(cmp.Compare(h.Gen, o.Gen), cmp.Compare(h.Node, o.Node))
}

func (c claim) newer(o claim) bool {
	if d := c.Handler.compare(o.Handler); d != 0 {
		return d > 0
	}
	if c.Mine != o.Mine {
		return c.Mine
	}
	return c.Lines > o.Lines
}

// Handler serves requests from other nodes under /uploads/. Mount it only on the mutually
// authenticated link between nodes.
func (s *Store) Handler() http.Handler {
	mux := http.NewServeMux()
	handle := func(method, suffix string, serve func(w http.ResponseWriter, r *http.Request, id string) error) {
		mux.HandleFunc(method+" "+uploadsPath+"{id}"+suffix, func(w http.ResponseWriter, r *http.Request) {
			switch err := serve(w, r, r.PathValue("id")); {
			case errors.Is(err, ErrNotFound):
				http.Error(w, err.Error(), http.StatusNotFound)
			case errors.Is(err, ErrMoved):
				http.Error(w, err.Error(), http.StatusConflict)
			case err != nil:
				http.Error(w, err.Error(), http.StatusServiceUnavailable)
			}
		})
	}
	handle("GET", "", s.serveClaim)
	// Only nodes at format level 7 send these; see level7.go.
	handle("POST", "/promise", s.serveClaim)
	handle("GET", "/record", s.serveJournal)
	handle("PUT", "", s.keepCopy)
	handle("DELETE", "", s.dropCopy)
	return mux
}

func (s *Store) serveClaim(w http.ResponseWriter, _ *http.Request, id string) error {
	u, err := s.get(id)
	if err != nil {
		return err
	}
	c := s.claim(u)
	if c.Info.Created.IsZero() {
		return ErrNotFound // it is not resumable
	}
	return json.NewEncoder(w).Encode(c)
}

func (s *Store) ask(ctx context.Context, node, id string) (c claim, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Patience)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, uploadsPath+id, nil)
	if err != nil {
		return c, err
	}
	resp, err := s.cfg.Peers.Do(ctx, node, req)
	if err != nil {
		return c, err
	}
	defer resp.Body.Close()
	switch resp.StatusCode {
	case http.StatusOK:
		c.node = node
		err = json.NewDecoder(io.LimitReader(resp.Body, maxClaim)).Decode(&c)
		return c, err
	case http.StatusNotFound:
		return c, ErrNotFound
	}
	return c, fmt.Errorf("ask %s for an upload: status %d", node, resp.StatusCode)
}

// ActiveAt reports whether the node responds and is receiving the upload.
func (s *Store) ActiveAt(ctx context.Context, node, id string) bool {
	c, err := s.ask(ctx, node, id)
	return err == nil && c.Active
}

// Alive reports whether the node is a member that is not known to be dead.
func (s *Store) Alive(node string) bool {
	return slices.ContainsFunc(s.cfg.Peers.Nodes(), func(p blobs.Peer) bool { return p.ID == node && p.Alive })
}

// Answers reports whether the node responds when it is asked for an upload, even if it does not have it.
func (s *Store) Answers(ctx context.Context, node, id string) bool {
	_, err := s.ask(ctx, node, id)
	return err == nil || errors.Is(err, ErrNotFound)
}

// Locate asks all live nodes for an upload that has no record in the replicated state. It returns
// the node with the newest journal, or "" for this node. The error is [ErrNotFound] if no node has
// a journal, and [blobs.ErrUnavailable] if a live node that may be the handler did not respond.
func (s *Store) Locate(ctx context.Context, id string) (info Info, node string, err error) {
	if !validID.MatchString(id) {
		return Info{}, "", ErrNotFound
	}
	var best claim
	var mu sync.Mutex // guards best and err
	note := func(c claim, failed error) {
		mu.Lock()
		defer mu.Unlock()
		if failed == nil && c.Info.Generation == 0 && c.newer(best) { // a generation means that it had a record, which was removed
			best = c
		} else if failed != nil && !errors.Is(failed, ErrNotFound) {
			err = fmt.Errorf("%w: a node that may have the upload does not answer: %v", blobs.ErrUnavailable, failed)
		}
	}
	if u, failed := s.get(id); failed != nil {
		note(claim{}, failed)
	} else if note(s.claim(u), nil); best.Active {
		return best.Info, "", nil
	}
	var asking sync.WaitGroup
	for _, p := range s.cfg.Peers.Nodes() {
		if p.Alive && p.ID != s.cfg.Self {
			asking.Go(func() { note(s.ask(ctx, p.ID, id)) })
		}
	}
	asking.Wait()
	if best.Lines == 0 || err != nil && !best.Mine { // the unresponsive node may be far ahead of this copy
		return Info{}, "", cmp.Or(err, ErrNotFound)
	}
	return best.Info, best.node, nil
}
