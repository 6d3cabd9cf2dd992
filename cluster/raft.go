package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"malla/cluster/raftlog"
	"malla/cluster/state"
	"malla/cluster/transport"
)

const rpcTimeout = 5 * time.Second

// A raftNode is this node's Raft instance and its storage.
type raftNode struct {
	id           state.NodeID
	link         *transport.Link
	stalled      func() bool // reports whether the log's disk is stalled
	log          *raftlog.Log
	snaps        raft.SnapshotStore
	fsm          *fsm
	announcer    *announcer                       // nil before start
	pacer        *pacer                           // nil before start
	patience     func(state.NodeID) time.Duration // see [pacer]
	idle         atomic.Bool                      // this node leads an idle mesh
	acks         *acks
	filter       *raftFilter
	status       joinStatus // as read at start
	hadState     bool       // Raft state existed on disk at start
	current      atomic.Pointer[raft.Raft]
	shutdownOnce sync.Once
	shutdownErr  error // error from shutting Raft down

	generation atomic.Uint64 // of the mesh; 0 until its first recovery
	claim      recoveryClaim // changed only while joining and registering

	reloading sync.Mutex // held while Raft's settings are changed

	opening   sync.Mutex   // held while the files are opened or closed
	closed    bool         // guarded by opening
	unlockLog func() error // unlocks a log locked by [raftNode.lockLog]; nil if the log was opened normally
}

// raft returns nil before start. Requests from other nodes may arrive earlier than that.
func (a *raftNode) raft() *raft.Raft { return a.current.Load() }

// newRaftNode does not open the log yet. Corruption is reported to fail, which must not block.
func newRaftNode(cfg *Config, disk *raftlog.Disk, fail func(error)) (*raftNode, error) {
	a := &raftNode{
		id: cfg.ID, link: cfg.Link, stalled: disk.Stalled,
		fsm:  &fsm{state: cfg.State, fail: fail, dir: cfg.Dir, committed: func(index, term uint64) {}, configured: func() {}},
		acks: newAcks(), patience: func(state.NodeID) time.Duration { return 0 },
	}
	generation, err := readGeneration(cfg.Dir)
	if err != nil {
		return nil, err
	}
	a.generation.Store(generation)
	a.claim, err = readClaim(cfg.Dir)
	return a, err
}

// errClosed is returned when the log is opened during shutdown.
var errClosed = errors.New("this node is stopping")

// open checks and opens the log and the snapshots.
func (a *raftNode) open(cfg *Config, disk *raftlog.Disk) error {
	a.opening.Lock()
	defer a.opening.Unlock()
	if a.closed {
		return errClosed
	}
	aside, err := cfg.CheckLog(cfg.Dir)
	if err != nil {
		return err
	}
	for _, path := range aside {
		cfg.Logger.Warn("moved aside a corrupt snapshot that is not needed", "path", path)
	}
	log, err := raftlog.Open(disk, a.needsFollower, a.fsm.fail)
	if err != nil {
		return err
	}
	a.log = log
	if err := a.read(cfg); err != nil {
		a.log = nil
		return errors.Join(err, log.Close())
	}
	return nil
}

func (a *raftNode) read(cfg *Config) (err error) {
	if a.snaps, err = raftlog.Snapshots(cfg.Dir, newHCLog(cfg.Logger)); err != nil {
		return err
	}
	if a.hadState, err = raft.HasExistingState(a.log, a.log, a.snaps); err != nil {
		return fmt.Errorf("read the log in %s: %w", cfg.Dir, err)
	}
	if a.status, err = readJoinStatus(cfg.Dir); err != nil {
		return err
	}
	if a.status == left {
		return errLeft
	}
	if (a.status == joined || a.status == rejoined) && !a.hadState {
		// With an empty log, this node could vote for a leader that lacks entries it has
		// acknowledged.
		return fmt.Errorf("this node was in a mesh, but its log in %s is gone: %s", filepath.Dir(raftlog.File(cfg.Dir)), raftlog.RepairHint)
	}
	if a.status == joined { // otherwise the logs moved aside may still be needed
		gone, err := raftlog.PruneAside(cfg.Dir, time.Now())
		if len(gone) > 0 {
			cfg.Logger.Info("removed old corrupt logs that were moved aside", "paths", gone, "err", err)
		}
	}
	return nil
}

var errNoWrites = errors.New("the log's disk is not writable")

// start starts Raft.
func (a *raftNode) start(cfg *Config) error {
	a.opening.Lock()
	defer a.opening.Unlock()
	if a.closed {
		return errClosed
	}
	log := newHCLog(cfg.Logger)
	conf := raft.DefaultConfig()
	conf.LocalID = raft.ServerID(a.id)
	conf.HeartbeatTimeout, conf.ElectionTimeout = cfg.Timing.Raft, cfg.Timing.Raft
	conf.LeaderLeaseTimeout = cfg.Timing.Raft // an idle leader sends fewer heartbeats
	conf.CommitTimeout = cfg.Timing.Commit
	conf.SnapshotThreshold, conf.TrailingLogs = cfg.Limits.Snapshot, cfg.Limits.Trailing
	conf.SnapshotInterval = cfg.Limits.Interval
	conf.NoLegacyTelemetry = true
	conf.ShutdownOnRemove = false // a leader that demotes itself continues as a follower
	conf.Logger = log
	trans := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream:          streamLayer{a.link.Raft()},
		MaxPool:         3,
		MaxRPCsInFlight: 1, // followers wedge after a disk stall with pipelining, which gains nothing (raft #503, #541)
		Timeout:         rpcTimeout,
		Logger:          log,
	})
	a.filter = newRaftFilter(trans, &a.generation)
	a.filter.stepDown.patience, a.filter.stepDown.cooldown = 10*cfg.Timing.Raft, 2*cfg.Timing.Lost
	if a.status == rejoining {
		a.filter.open.Store(allowNone)
		conf.HeartbeatTimeout, conf.ElectionTimeout = noElection, noElection
	}
	a.announcer = newAnnouncer(trans.AppendEntries)
	a.fsm.committed = a.announcer.commit
	a.pacer = &pacer{patience: a.patience, followers: map[raft.ServerID]*pacedFollower{}}
	wrapped := raftTransport{a.filter, a.id, a.log.AwaitWritten, a.announcer, a.acks, a.stalled, a.pacer}
	a.pacer.send = func(id raft.ServerID, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
		return wrapped.send(id, raft.ServerAddress(id), req, resp)
	}
	a.fsm.snapshotted = func() {
		if err := a.scaleSnapshotThreshold(cfg.Limits); err != nil {
			cfg.Logger.Warn("could not adjust the snapshot frequency to the size of the state", "err", err)
		}
	}
	// Raft writes its term immediately. If that fails, the log terminates the calling goroutine.
	r, err := (*raft.Raft)(nil), errNoWrites
	done := make(chan struct{})
	go func() {
		defer close(done)
		r, err = raft.NewRaft(conf, a.fsm, a.log, a.log, a.snaps, wrapped)
	}()
	<-done
	if err != nil {
		return errors.Join(fmt.Errorf("start Raft: %w", cmp.Or(a.fsm.tooOld, err)), a.filter.Close())
	}
	a.current.Store(r)
	a.fsm.snapshotted()
	return nil
}

// reload changes Raft's settings at run time.
func (a *raftNode) reload(change func(*raft.ReloadableConfig)) error {
	a.reloading.Lock()
	defer a.reloading.Unlock()
	r := a.raft()
	if r == nil {
		return nil
	}
	conf := r.ReloadableConfig()
	change(&conf)
	return r.ReloadConfig(conf)
}

// bootstrap creates a Raft cluster with only this node.
func (a *raftNode) bootstrap(ctx context.Context) error {
	return await(ctx, func() raft.Future { return a.raft().BootstrapCluster(a.singleNodeConfig()) })
}

// electNow makes a node that has just created its cluster skip the wait for another leader. Raft checks for one
// whenever its timeout gets shorter.
func (a *raftNode) electNow() {
	for _, by := range []time.Duration{1, -1} {
		_ = a.reload(func(c *raft.ReloadableConfig) {
			c.HeartbeatTimeout, c.ElectionTimeout = c.HeartbeatTimeout+by, c.ElectionTimeout+by
		}) // otherwise it waits
	}
}

// roles maps each node in the Raft configuration to Voter or Nonvoter.
func (a *raftNode) roles() map[state.NodeID]Role {
	all := map[state.NodeID]Role{}
	r := a.raft()
	if r == nil {
		return all
	}
	for _, s := range r.GetConfiguration().Configuration().Servers {
		role := Nonvoter
		if s.Suffrage == raft.Voter {
			role = Voter
		}
		all[state.NodeID(s.ID)] = role
	}
	return all
}

// needsFollower reports whether this node is the leader and needs another voter to commit.
func (a *raftNode) needsFollower() bool {
	r := a.raft()
	if r == nil || r.State() != raft.Leader {
		return false
	}
	voters := 0
	for _, s := range r.GetConfiguration().Configuration().Servers {
		if s.Suffrage == raft.Voter {
			voters++
		}
	}
	return voters > 1
}

// apply commits an entry with one command. This node must be the leader.
func (a *raftNode) apply(ctx context.Context, entry []byte) (state.Result, error) {
	answers, err := a.applyAll(ctx, entry)
	if err != nil {
		return state.Result{}, err
	}
	return answers[0].outcome()
}

// applyAll is the leader's side of Propose. It returns one response per command in the entry.
func (a *raftNode) applyAll(ctx context.Context, entry []byte) ([]response, error) {
	// An entry that cannot be applied must not reach the log, where it would stop every node.
	forget, err := a.fsm.state.Check(entry)
	if err != nil {
		return nil, state.Errorf(state.Internal, "the change was altered on its way to the log: %v", err)
	}
	defer forget()
	var future raft.ApplyFuture
	err = await(ctx, func() raft.Future {
		future = a.raft().Apply(entry, tryTimeout)
		return future
	})
	switch {
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrEnqueueTimeout), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return nil, errNoLeader // it is not in the log
	case err != nil:
		return nil, fmt.Errorf("apply: %w", err) // it may still be in the log
	}
	done, ok := future.Response().(applyResult)
	if !ok {
		return nil, fmt.Errorf("apply: unexpected answer %T", future.Response())
	}
	answers := make([]response, len(done.outcomes))
	for i, o := range done.outcomes {
		answers[i] = response{Result: o.Result, Error: o.Refusal}
	}
	return answers, done.err
}

// handOver transfers leadership to another voter if this node is the leader. Raft can get stuck in
// a transfer (raft #696), so this is used only at shutdown. A leader that keeps running demotes
// itself instead.
func (a *raftNode) handOver(log *slog.Logger) {
	r := a.raft()
	if r == nil || r.State() != raft.Leader {
		return
	}
	if countVoters(a.roles()) < 2 {
		return
	}
	err := runWithTimeout(2*time.Second, func() error { return r.LeadershipTransfer().Error() })
	if err != nil {
		log.Info("could not transfer leadership", "err", err)
	}
}

// shutdown shuts Raft down. After that this node writes nothing to the log.
func (a *raftNode) shutdown() error {
	a.shutdownOnce.Do(func() {
		r := a.raft()
		if r == nil {
			return
		}
		ended := r.Shutdown()
		a.link.Raft().Close() // or Raft would wait for unresponsive nodes
		if err := runWithTimeout(10*time.Second, ended.Error); err != nil {
			a.shutdownErr = fmt.Errorf("stop Raft: %w", err)
			return
		}
		a.announcer.close()
		a.pacer.close()
	})
	return a.shutdownErr
}

// close ends raft and closes the files.
func (a *raftNode) close() error {
	a.opening.Lock()
	defer a.opening.Unlock()
	a.closed = true
	if err := a.shutdown(); err != nil {
		return err // leave the files open: something may still be writing
	}
	if a.log == nil {
		return a.unlockLog()
	}
	return runWithTimeout(10*time.Second, a.log.Close)
}

// await waits for a Raft future until ctx ends. Raft's own timeouts cover only the time to enqueue
// a request.
func await(ctx context.Context, ask func() raft.Future) error {
	done := make(chan error, 1)
	go func() { done <- ask().Error() }() // never ends if raft shuts down with the request in a queue
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// A raftTransport is Raft's network transport with these changes:
//
//   - Heartbeats go through Raft's main loop. The fast path races with that loop and can make logs
//     diverge (raft #695).
//   - Nodes are addressed by ID, which also binds a vote to a node instead of an address.
//   - A leader with a stalled disk stops sending, so that another is elected. Raft would keep
//     sending heartbeats while nothing is written (raft #503).
//   - Successful appends are reported to the announcer, and recorded to confirm leadership for
//     reads.
//   - Distant followers get fewer heartbeats; see [pacer].
type raftTransport struct {
	*raftFilter
	id        state.NodeID
	written   func(index uint64) error // waits until this node's own disk has the entry
	announcer *announcer
	acks      *acks
	stalled   func() bool
	pacer     *pacer
}

var (
	errStalled     = errors.New("the disk with this node's log is not responding")
	errSteppedDown = errors.New("most voters cannot reach this node: another node must lead")
)

// AppendEntries implements raft.Transport. It also carries the heartbeats.
func (t raftTransport) AppendEntries(id raft.ServerID, target raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if t.stalled() {
		return errStalled
	}
	if t.stepDown.muted(req.Term) {
		return errSteppedDown
	}
	if t.pacer.answers(id, req) {
		*resp = raft.AppendEntriesResponse{Term: req.Term, Success: true}
		return nil
	}
	return t.send(id, target, req, resp)
}

// send sends a request to a follower and records its answer.
func (t raftTransport) send(id raft.ServerID, target raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	sent := t.acks.nextSeq()
	if len(req.Entries) > 0 && t.pacer.patience(state.NodeID(id)) > 0 {
		t.announcer.recordSending(id, req)
	}
	err := t.NetworkTransport.AppendEntries(id, target, req, resp)
	if err == nil {
		t.pacer.record(id, req, resp)
	}
	if err == nil && resp.Success {
		t.acks.record(state.NodeID(id), req.Term, sent)
	}
	if n := len(req.Entries); err == nil && n > 0 {
		err = t.written(req.Entries[n-1].Index)
	}
	if err == nil && resp.Success {
		t.announcer.recordAppend(id, target, req)
		t.announcer.recordLog(id, req, resp)
	}
	return err
}

// RequestPreVote implements raft.WithPreVote. A node that stepped down ignores granted pre-votes
// while the others elect a new leader.
func (t raftTransport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, req *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	err := t.NetworkTransport.RequestPreVote(id, target, req, resp)
	if err == nil {
		resp.Granted = t.stepDown.acceptPreVote(resp.Granted)
	}
	return err
}

// SetHeartbeatHandler implements raft.Transport by not setting it.
func (raftTransport) SetHeartbeatHandler(func(raft.RPC)) {}

// LocalAddr implements raft.Transport.
func (t raftTransport) LocalAddr() raft.ServerAddress { return raft.ServerAddress(t.id) }

// streamLayer adapts the link to raft.StreamLayer. An address is a node ID, which the link resolves.
type streamLayer struct{ *transport.RaftLayer }

// Dial implements raft.StreamLayer.
func (s streamLayer) Dial(id raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	conn, err := s.RaftLayer.Dial(string(id), timeout)
	if err != nil {
		return nil, err
	}
	return &slowLineConn{Conn: conn}, nil
}
