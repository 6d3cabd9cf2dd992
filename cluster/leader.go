package cluster

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// A leadership tracks the current leader and whether it is this node.
type leadership struct {
	id      state.NodeID
	log     *slog.Logger
	changed signal
	halts   chan struct{} // closed when Raft is halted on this node

	roleChanged func()            // called as soon as Raft has won or lost the leadership
	resigned    func(term uint64) // called when this node's leadership has ended

	mu              sync.Mutex // guards the fields below
	leader          state.NodeID
	leaderCtx       context.Context // canceled when the leader changes
	cancelLeaderCtx context.CancelFunc
	term            context.Context // non-nil while this node is the leader and its state is up to date
	number          uint64          // Raft's term number
	cancelTerm      context.CancelFunc
	caughtUpCtx     context.Context // the last leader context in which this node's state caught up
}

func newLeadership(id state.NodeID, log *slog.Logger, changed signal) *leadership {
	l := &leadership{id: id, log: log, changed: changed, halts: make(chan struct{}), roleChanged: func() {}, resigned: func(uint64) {}}
	l.leaderCtx, l.cancelLeaderCtx = context.WithCancel(context.Background())
	return l
}

// halt stops run after Raft has been halted. It must be called only once.
func (l *leadership) halt() { close(l.halts) }

// run observes Raft until ctx ends or Raft is halted. When this node becomes the leader, it calls
// committed with the commit index and the term.
func (l *leadership) run(ctx context.Context, r *raft.Raft, committed func(index, term uint64)) {
	observed := make(chan raft.Observation, 16)
	observer := raft.NewObserver(observed, false, func(o *raft.Observation) bool {
		switch o.Data.(type) {
		case raft.LeaderObservation, raft.PeerObservation:
			return true
		}
		return false
	})
	r.RegisterObserver(observer)
	defer r.DeregisterObserver(observer)
	defer l.end()
	defer l.setLeader("")
	for {
		_, leader := r.LeaderWithID()
		l.setLeader(state.NodeID(leader))
		select {
		case <-observed:
		case leads := <-r.LeaderCh():
			// The channel keeps only the last change, so true may mean lost and won again.
			l.end()
			l.roleChanged()
			if leads {
				l.begin(ctx, r, committed)
			}
		case <-l.halts:
			return
		case <-ctx.Done():
			return
		}
	}
}

// begin marks this node as the leader once its state includes everything that earlier leaders
// committed.
func (l *leadership) begin(ctx context.Context, r *raft.Raft, committed func(index, term uint64)) {
	var number uint64
	for {
		number = r.CurrentTerm()
		err := await(ctx, func() raft.Future { return r.Barrier(0) })
		index := r.CommitIndex() // read before the term, or it might be another leader's
		if err == nil && r.CurrentTerm() == number {
			committed(index, number)
			break
		}
		if r.State() != raft.Leader || ctx.Err() != nil {
			return
		}
		l.log.Warn("this node is the leader, but cannot commit to the log", "err", err)
		if !retry.Sleep(ctx, 100*time.Millisecond) {
			return
		}
	}
	l.mu.Lock()
	l.term, l.cancelTerm = context.WithCancel(ctx)
	l.number = number
	l.mu.Unlock()
	l.log.Info("this node leads the mesh")
	l.changed.notify()
}

// end ends this node's leadership, if there is one.
func (l *leadership) end() {
	l.mu.Lock()
	resign, number := l.cancelTerm, l.number
	l.term, l.cancelTerm = nil, nil
	l.mu.Unlock()
	if resign != nil {
		l.resigned(number)
		resign()
		l.log.Info("this node is no longer the leader")
		l.changed.notify()
	}
}

func (l *leadership) setLeader(id state.NodeID) {
	l.mu.Lock()
	if id == l.leader {
		l.mu.Unlock()
		return
	}
	l.cancelLeaderCtx()
	l.leader = id
	l.leaderCtx, l.cancelLeaderCtx = context.WithCancel(context.Background())
	l.mu.Unlock()
	l.changed.notify()
}

// current returns the leader, or "", and a context that is canceled when the leader changes.
func (l *leadership) current() (state.NodeID, context.Context) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.leader, l.leaderCtx
}

// ownTerm returns the context of this node's leadership, or nil.
func (l *leadership) ownTerm() context.Context {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.term
}

// ownTermNumber is like [leadership.ownTerm] but also returns the term number.
func (l *leadership) ownTermNumber() (context.Context, uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.term, l.number
}

// caughtUp returns the last leader context in which this node's state caught up, or nil.
func (l *leadership) caughtUp() context.Context {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.caughtUpCtx
}

// setCaughtUp records that this node's state has caught up with the given leader's.
func (l *leadership) setCaughtUp(reign context.Context) {
	l.mu.Lock()
	l.caughtUpCtx = reign
	l.mu.Unlock()
	l.changed.notify()
}

// Leader returns the current leader, as far as this node knows.
func (s *localNode) Leader() (id state.NodeID, ok bool) {
	id, _ = s.lead.current()
	return id, id != ""
}

// IsLeader reports whether this node is the leader and its state is up to date. The answer may be
// stale at once, so a leader's decisions must still go through the log.
func (s *localNode) IsLeader() bool { return s.lead.ownTerm() != nil }

// RunAsLeader calls duties each time this node becomes the leader, until ctx ends or the Cluster is
// closed. The context passed to duties is canceled when leadership ends. If duties returns early,
// it is not called again until the next term. Calls never overlap on one node, but two nodes may
// briefly both believe they are the leader, so duties must be safe to run twice.
func (s *localNode) RunAsLeader(ctx context.Context, duties func(ctx context.Context)) {
	for ctx.Err() == nil && s.ctx.Err() == nil {
		changed := s.Changed()
		if term := s.lead.ownTerm(); term != nil {
			merged, cancel := context.WithCancel(ctx)
			stop := context.AfterFunc(term, cancel)
			duties(merged)
			stop()
			cancel()
			changed = term.Done()
		}
		select {
		case <-changed:
		case <-ctx.Done():
		case <-s.ctx.Done():
		}
	}
}

// Ready returns nil if this node can serve: the mesh has a leader, and this node's state has caught
// up with it since it was elected. Otherwise it returns an error that is suitable for users.
func (s *localNode) Ready() error {
	if err := s.Halted(); err != nil {
		return err
	}
	leader, reign := s.lead.current()
	if leader != "" && s.lead.caughtUp() == reign {
		return nil
	}
	switch why := s.networkProblem(); {
	case leader == "" && s.cfg.Link.SecretMismatch():
		return errSecretRotated
	case leader == "" && s.raft.steppedDown():
		return errUnreachable
	case why != "":
		return &state.Error{Kind: state.NoLeader, Msg: why}
	case leader == "" && !s.isMeshMember():
		return state.Errorf(state.NoLeader, "this node has not joined the mesh yet")
	case leader == "":
		return state.Errorf(state.NoLeader, "the mesh has no leader at the moment%s", s.startAdvice())
	}
	return state.Errorf(state.NoLeader, "this node is catching up with the mesh")
}

// Begun returns nil if this node has a state to serve: it has been ready at least once, or has
// loaded what it knew before it was restarted. Otherwise it returns the error of Ready.
func (s *localNode) Begun() error {
	if s.lead.caughtUp() != nil || s.offline.loaded.Load() {
		return nil
	}
	return s.Ready()
}

// catchUp waits, after each change of leader, until this node's state has caught up with the new
// leader's.
func (c *leaderClient) catchUp(ctx context.Context) {
	for ctx.Err() == nil {
		leader, reign := c.lead.current()
		if leader != "" {
			attempt, cancel := context.WithTimeout(ctx, rpcTimeout)
			stop := context.AfterFunc(reign, cancel)
			_, err := c.ReadIndex(attempt)
			stop()
			cancel()
			if err != nil {
				retry.Sleep(ctx, c.cfg.Timing.Raft/10)
				continue
			}
			c.notMemberReason.Store(nil) // also if this node is the leader
			c.lead.setCaughtUp(reign)
		}
		select {
		case <-reign.Done():
		case <-ctx.Done():
		}
	}
}
