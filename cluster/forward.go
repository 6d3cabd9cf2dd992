package cluster

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	mathrand "math/rand/v2"
	"time"

	"golang.org/x/time/rate"

	"malla/blobs/retry"
	"malla/cluster/state"
)

const (
	// maxEntry is the maximum size of a log entry. Larger entries would delay heartbeats.
	maxEntry = 256 << 10
	// tryTimeout limits one request to the leader. Retrying is safe.
	tryTimeout = 2 * time.Second
)

var (
	errNoLeader   = state.Errorf(state.NoLeader, "the mesh has no leader at the moment")
	errLeaderLost = &state.Error{Kind: state.NoLeader, Msg: "lost contact with the leader during the request", Unsure: true}
)

// A leaderClient sends proposals and read-index requests to the leader, which may be this node.
type leaderClient struct {
	*peerRPC
	proposals *proposalQueue // waiting to be sent to the leader
}

func newLeaderClient(s *localNode) *leaderClient {
	return &leaderClient{peerRPC: &peerRPC{localNode: s, clockWarnings: rate.Sometimes{Interval: time.Minute}}, proposals: newProposalQueue()}
}

// Propose commits a command and returns its result. It may be called on any node. A command that is
// retried internally is applied only once.
//
// After the commit, Propose waits until this node's own state shows the command, even if ctx ends
// meanwhile, but at most Timing.Propose. So compare the state's index with the result's before
// concluding that something is missing.
//
// If the state rejects the command, the error is a *state.Error, the same on every node. If the
// mesh cannot commit before the deadline of ctx (by default a few seconds), the error has kind
// NoLeader; if it is also Unsure, the command may still take effect. If ctx is canceled, Propose
// returns ctx.Err(), joined with an Unsure error if the command may still take effect.
func (c *leaderClient) Propose(ctx context.Context, cmd state.Command) (state.Result, error) {
	return c.ProposeAs(ctx, cmp.Or(state.RequestOf(cmd), rand.Text()), cmd)
}

// ProposeAs is like Propose with the given request ID, for callers that may repeat the request
// much later.
func (c *leaderClient) ProposeAs(ctx context.Context, request string, cmd state.Command) (state.Result, error) {
	entry, err := state.EncodeSince(c.cfg.State.Index(), request, cmd)
	if err != nil {
		return state.Result{}, err
	}
	if len(entry) > maxEntry {
		return state.Result{}, state.Errorf(state.Invalid, "the request is too large: %d bytes, at most %d", len(entry), maxEntry)
	}
	if err := c.Halted(); err != nil {
		return state.Result{}, err
	}
	ctx, cancel := c.withDefaultTimeout(ctx)
	defer cancel()
	p := &proposal{ctx: ctx, entry: entry, done: make(chan struct{})}
	c.proposals.add(p)
	select {
	case <-p.done:
	case <-c.ctx.Done():
		return state.Result{}, c.stoppingError(!p.abandon())
	case <-ctx.Done():
		certain := p.abandon()
		switch canceled := errors.Is(ctx.Err(), context.Canceled); {
		case canceled && certain:
			return state.Result{}, ctx.Err()
		case canceled:
			return state.Result{}, errors.Join(errLeaderLost, ctx.Err())
		}
		return state.Result{}, &state.Error{Kind: state.NoLeader, Msg: c.noQuorumReason(), Unsure: !certain}
	}
	c.awaitState(ctx, p.result.Index)
	if p.err != nil {
		return state.Result{}, p.err
	}
	return p.result, nil
}

// awaitState waits until this node's state has reached index. This applies to rejected commands
// too, so that the state shows the cause. It ignores the cancellation of ctx: a caller that gave up
// may still read the state, and must find what was just confirmed.
func (c *leaderClient) awaitState(ctx context.Context, index uint64) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), c.cfg.Timing.Propose)
	defer cancel()
	defer context.AfterFunc(c.ctx, cancel)()
	if c.cfg.State.WaitIndex(ctx, index) != nil {
		// The command is committed anyway. Returning an error would make the caller propose it
		// again.
		c.log.Warn("this node lags behind the mesh", "index", index, "own", c.cfg.State.Index())
	}
}

// withDefaultTimeout adds the default proposal timeout to ctx if it has no deadline.
func (c *leaderClient) withDefaultTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, has := ctx.Deadline(); has {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, c.cfg.Timing.Propose)
}

// atLeader runs a request on the leader: by calling serve if this node is the leader, otherwise
// over the link. While there is no leader or it does not respond, it retries until ctx ends.
func (c *leaderClient) atLeader(
	ctx context.Context, path string, body []byte, serve func(context.Context, []byte) (state.Result, error),
) (state.Result, error) {
	if err := c.Halted(); err != nil {
		return state.Result{}, err // a halted node no longer learns who the leader is
	}
	doubt := false
	for failures := 1; ; failures++ {
		leader, reign := c.lead.current()
		result, err := c.tryLeader(ctx, leader, reign, path, body, serve)
		var refusal *state.Error
		if err == nil || (errors.As(err, &refusal) && refusal.Kind != state.NoLeader) {
			return result, err
		}
		doubt = doubt || mayHaveApplied(err)
		if leader != "" {
			c.log.Debug("the leader did not answer", "leader", leader, "path", path, "err", err)
		}
		select {
		case <-time.After(leaderDelay(failures)):
		case <-reign.Done():
		case <-c.ctx.Done():
			return state.Result{}, c.stoppingError(doubt)
		case <-ctx.Done():
			if errors.Is(ctx.Err(), context.Canceled) {
				return state.Result{}, ctx.Err()
			}
			return state.Result{}, &state.Error{Kind: state.NoLeader, Msg: c.noQuorumReason(), Unsure: doubt}
		}
	}
}

// leaderDelay returns how long to wait before the leader is asked again. It is random, so that nodes do not all ask at once.
func leaderDelay(failures int) time.Duration {
	delay := retry.Backoff{First: 20 * time.Millisecond, Max: 200 * time.Millisecond}.After(failures)
	return delay/2 + mathrand.N(delay)
}

// tryLeader makes one attempt. It returns early if the leader changes.
func (c *leaderClient) tryLeader(ctx context.Context, leader state.NodeID, reign context.Context, path string, body []byte, serve func(
	context.Context, []byte,
) (state.Result, error)) (state.Result, error) {
	switch leader {
	case "":
		return state.Result{}, errNoLeader
	case c.cfg.ID:
		return serve(ctx, body)
	}
	ctx, cancel := context.WithTimeout(ctx, tryTimeout)
	defer cancel()
	defer context.AfterFunc(reign, cancel)()
	a, err := c.sendToLeader(ctx, leader, path, body)
	if err != nil {
		return state.Result{}, err
	}
	return a.outcome()
}
