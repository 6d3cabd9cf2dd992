package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"

	"golang.org/x/time/rate"

	"malla/cluster/state"
	"malla/cluster/transport"
)

// Paths of requests between nodes. Only the leader answers those in the last group. It never
// forwards them, so a request makes one hop.
const (
	pathJoin    = "/cluster/join"    // to any member: join the mesh
	pathRejoin  = "/cluster/rejoin"  // to any member: rejoin after losing the log
	pathPromise = "/cluster/promise" // to any node: promise to bootstrap only with the sender
	pathSecret  = "/cluster/secret"  // to any member: fetch the next secret and old token keys

	pathStanding = "/cluster/standing" // to any node: report its log status
	pathProgress = "/cluster/progress" // to the leader: report how far all logs are
	pathBelong   = "/cluster/belong"   // to any member: is the sender a member?
	pathTwin     = "/cluster/twin"     // to a process with the same ID: which started first?

	pathPropose = "/cluster/propose"
	pathIndex   = "/cluster/index"
	pathAdmit   = "/cluster/admit"
	pathReadmit = "/cluster/readmit"
	pathRemove  = "/cluster/remove"
	pathKnows   = "/cluster/knows"
)

// A response is the reply to a request between nodes.
type response struct {
	Result state.Result `json:"result"`
	Error  *state.Error `json:"error,omitempty"`
	Each   []response   `json:"each,omitempty"` // one per command, for a batch
}

// outcome returns the result and error of a single response.
func (a response) outcome() (state.Result, error) {
	if a.Error != nil {
		return a.Result, a.Error
	}
	return a.Result, nil
}

// A peerRPC sends requests to other nodes and serves theirs.
type peerRPC struct {
	*localNode
	clockWarnings rate.Sometimes // limits warnings about clock skew
	leaderProbe   leaderProbe    // whether the leader can be reached
}

// call sends a request to a node and returns its single result.
func (m *peerRPC) call(ctx context.Context, id state.NodeID, path string, body []byte) (state.Result, error) {
	a, err := m.send(ctx, id, path, body)
	if err != nil {
		return state.Result{}, err
	}
	return a.outcome()
}

// send sends a request to one node.
func (m *peerRPC) send(ctx context.Context, id state.NodeID, path string, body []byte) (response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, path, bytes.NewReader(body))
	if err != nil {
		return response{}, err
	}
	resp, err := m.cfg.Link.Do(ctx, string(id), req)
	var op *net.OpError
	switch {
	case errors.As(err, &op) && op.Op == "dial":
		return response{}, errNoLeader // nothing was sent
	case err != nil:
		return response{}, err
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusForbidden {
		why, _ := io.ReadAll(io.LimitReader(resp.Body, 1024))
		refusal := state.Errorf(state.NoLeader, "node %s does not recognize node %s as a member of the mesh", id, m.cfg.ID) // the request had no effect
		return response{}, fmt.Errorf("%w: %w: %s", refusal, transport.ErrNotMember, bytes.TrimSpace(why))
	}
	var a response
	if err := json.NewDecoder(io.LimitReader(resp.Body, maxEntry)).Decode(&a); err != nil {
		return response{}, fmt.Errorf("answer of node %s to %s (status %d): %w", id, path, resp.StatusCode, err)
	}
	return a, nil
}

// handler wraps serve as an HTTP handler. A *state.Error is sent with its kind; any other error
// only tells the caller to retry.
func (m *peerRPC) handler(serve func(ctx context.Context, from state.NodeID, body []byte) (response, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxEntry+1024))
		if err != nil {
			return // the caller has gone or is not a malla node
		}
		ctx, cancel := context.WithTimeout(r.Context(), 2*tryTimeout)
		defer cancel()
		a, err := serve(ctx, state.NodeID(transport.PeerID(r)), body)
		if err != nil && !errors.As(err, &a.Error) {
			m.log.Debug("a node's request failed", "from", transport.PeerID(r), "path", r.URL.Path, "err", err)
			a.Error = errLeaderLost
		}
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(a)
	})
}
