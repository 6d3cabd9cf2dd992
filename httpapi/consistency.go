package httpapi

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/problem"
)

const maxIndexLag = 5 * time.Second // longest wait for the requested state

// consistencyOf returns the consistency level of a request.
func consistencyOf(r *http.Request) (api.Consistency, error) {
	if !strings.Contains(r.URL.RawQuery, "consistency") {
		return api.Session, nil
	}
	asked := r.URL.Query()
	if !asked.Has("consistency") {
		return api.Session, nil
	}
	level := api.Consistency(asked.Get("consistency"))
	switch level {
	case api.Stale, api.Session, api.Strong:
		return level, nil
	}
	return "", state.InvalidField("consistency", "%q must be one of %s, %s, %s", state.Shorten(string(level)), api.Stale, api.Session, api.Strong)
}

// catchUp waits until this node's state is as new as the request demands, and sets the index and
// stale headers.
func (a *API) catchUp(w http.ResponseWriter, r *http.Request) error {
	level, err := consistencyOf(r)
	if err == nil {
		err = a.waitAs(level, r)
	}
	a.setIndex(w.Header(), a.cfg.State.View().Index())
	if err == nil && level == api.Strong {
		return nil // a strong read is never stale
	}
	if unready := a.cfg.Mesh.Ready(); unready != nil {
		w.Header().Set(api.StaleHeader, unready.Error())
	}
	return err
}

func (a *API) waitAs(level api.Consistency, r *http.Request) error {
	if level == api.Stale {
		return nil
	}
	if level == api.Strong {
		if err := a.readIndex(r.Context()); err != nil {
			return err
		}
	}
	text := r.Header.Get(api.IndexHeader)
	if text == "" {
		return nil
	}
	index, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		p := api.StatusProblem(http.StatusBadRequest, "%s must be a number from an earlier response", api.IndexHeader)
		p.Field = api.IndexHeader
		return p
	}
	return a.waitFor(r.Context(), index)
}

// Refresh updates the call's view to include every confirmed change. A handler calls it before
// reporting that something does not exist, because another node may have just created it. A change
// waits longer than a read, because it has to wait for a busy mesh anyway.
func (c *call) Refresh() error {
	reads := c.r.Method == http.MethodGet || c.r.Method == http.MethodHead || c.r.Method == "PROPFIND"
	if reads || c.api.cfg.Mesh.Ready() != nil {
		return c.refreshWithin(time.Second)
	}
	return c.refreshWithin(maxIndexLag)
}

func (c *call) refreshWithin(patience time.Duration) error {
	ctx, cancel := context.WithTimeout(c.r.Context(), patience)
	defer cancel()
	if _, err := c.api.cfg.Proposer.ReadIndex(ctx); err != nil {
		if c.api.cfg.Offline() {
			return problem.Unavailable.With("this node is offline and cannot check whether the others have this: try again when they are back")
		}
		return problem.Unavailable.With("this node may be behind the mesh and cannot check right now: try again in a moment")
	}
	c.view = c.api.cfg.State.View()
	return nil
}

// readIndex waits until the local state includes every confirmed change.
func (a *API) readIndex(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, maxIndexLag)
	defer cancel()
	_, err := a.cfg.Proposer.ReadIndex(ctx)
	if errors.Is(err, state.ErrNoLeader) {
		return state.Errorf(state.NoLeader,
			"a strong read needs a majority of nodes: %v; without ?consistency=strong, this node responds from its local state", err)
	}
	return err
}

func (a *API) waitFor(ctx context.Context, index uint64) error {
	ctx, cancel := context.WithTimeout(ctx, maxIndexLag)
	defer cancel()
	if err := a.cfg.State.WaitIndex(ctx, index); err != nil {
		return problem.Unavailable.With("this node is behind the others: try again in a moment, use another node, or accept older data with ?consistency=stale")
	}
	return nil
}

// setIndex sets the header with the state index of a response.
func (a *API) setIndex(h http.Header, index uint64) {
	h.Set(api.IndexHeader, strconv.FormatUint(index, 10))
}
