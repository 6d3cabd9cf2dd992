// Package cluster implements mesh membership and consensus. It joins a node to a mesh given only a
// secret and an address, tracks the liveness and load of nodes by gossip (memberlist), and commits
// commands to a Raft log, which all nodes apply to their [state.State] in the same order. DESIGN.md
// in this directory explains the design.
//
// # Invariants
//
//   - A node creates a mesh at most once, and never after it has tried to join one.
//   - A command is applied at most once per request ID, even if it is retried.
//   - When Propose returns, this node's own state shows the effect.
//   - Gossip only gives hints; the log decides.
//
// # Concurrency
//
// The methods of Cluster are safe for concurrent use. Raft and memberlist callbacks only record
// events and signal them. The work is done by goroutines that run from Start until Close.
package cluster

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	"golang.org/x/time/rate"

	"malla/cluster/raftlog"
	"malla/cluster/state"
	"malla/cluster/transport"
)

// Config configures a Cluster.
type Config struct {
	ID       state.NodeID // from LoadOrCreateID
	Name     string       // display name, unique in the mesh
	HostName bool         // Name is just the host name, which is not enough to replace a dead node of that name
	Zone     string       // the node's location; may be empty
	Capacity uint64       // disk space for chunks in bytes, coarsely rounded
	Version  string
	Dir      string // persistent directory for the log, snapshots and peer addresses
	Reserve  uint64 // bytes that chunks leave free on Dir's disk; 0 if they are on another disk

	Secrets   *transport.Keyring // stored in the node's data directory; only this package changes it
	Gossip    string             // gossip listen address, TCP and UDP; port 0 picks a free port
	Advertise string             // host at which other nodes reach this one; detected if empty
	HTTP      string             // address of this node's API; only its port is used
	HTTPS     bool               // whether the API uses HTTPS
	URL       string             // at which clients reach the API, if not at the advertised host and the port of HTTP

	Join            []string // gossip addresses of nodes of the mesh
	BootstrapExpect int      // number of nodes that create the mesh together; 0 or 1: this node alone, unless it joins
	Voters          int      // maximum number of voters, default 5; the leader's value applies; see CheckVoters
	Hold            bool     // do not raise the format level while this node is the leader, like the setting of that name
	Rejoin          bool     // once, move the log aside and fetch a new one from the other nodes
	ConvertOnly     bool     // join as a node that stores no copies and never votes; no effect on a member

	// SecretProven is called once Secrets are known to be those of this node's mesh. It may be nil.
	SecretProven func() error
	// Rename is called if the mesh refuses the name of a new node, and stores another for the next
	// start. With HostName, the node then reports [ErrRestart] instead of the refusal. It may be nil.
	Rename func(taken []string) (string, error)

	Link  *transport.Link // opened and served by the caller; New adds handlers to it
	State *state.State
	Work  func() Work // called every second, must not block; nil: this node does no work

	Logger *slog.Logger
	Timing Timing
	Limits Limits
	// CheckLog calls [raftlog.Check], in another process if possible. If nil, the check runs in
	// this process.
	CheckLog func(dir string) (aside []string, err error)
	// Sockets opens the gossip port and its connections; nil: the system's. The link has its own.
	Sockets transport.Sockets
	// ServeHTTP takes over connections to the gossip port that begin with a GET request. It may be nil.
	ServeHTTP func(net.Conn)
	// LocalNetwork is where nodes that have lost each other look; nil: they do not.
	LocalNetwork LocalNetwork
	// FixedLoad replaces the measured use of the CPUs, the memory and the network, so that a test
	// does not depend on what else its machine does; nil: measure.
	FixedLoad *Load
}

// Timing holds timeouts and intervals. A zero field means its default.
type Timing struct {
	Network Network       // sets the defaults of the next three fields; default LAN
	Raft    time.Duration // election timeout, and the leader's lease
	Commit  time.Duration // after which the leader repeats the commit index, in case its announcement was lost
	Probe   time.Duration // between gossip probes; other gossip intervals scale with it
	Report  time.Duration // between load reports in a small mesh, 1 s
	Meet    time.Duration // between attempts to find missing nodes, 3 s
	Join    time.Duration // between attempts to join, 1 s
	Overlap time.Duration // from the last node's switch to a new secret until the old one is dropped, 10 s
	Propose time.Duration // timeout of a proposal whose context has no deadline, 5 s
	Disk    time.Duration // timeout of one log write, 10 s; a leader stops sending after twice Raft
	Rest    time.Duration // idle time after which the leader sends fewer heartbeats, 10 s
	Vote    time.Duration // between health checks that decide who votes, 500 ms
	Stable  time.Duration // how long a node must be healthy before it votes, 5 s; ignored below three voters
	Lost    time.Duration // how long a voter must be unhealthy before it is replaced, 30 s
}

// Limits bounds the size of the log on disk. A zero field means its default.
type Limits struct {
	Snapshot uint64        // entries after which a snapshot is taken, 8192
	Trailing uint64        // entries kept behind a snapshot, 10240; far more than a deposed leader can add (raft #697)
	Interval time.Duration // between checks whether a snapshot is due, 1 minute
}

func (c *Config) setDefaults() {
	c.Timing.setDefaults()
	setDefault(&c.Timing.Report, time.Second)
	setDefault(&c.Timing.Meet, 3*time.Second)
	setDefault(&c.Timing.Join, time.Second)
	setDefault(&c.Timing.Overlap, 10*time.Second)
	setDefault(&c.Timing.Propose, 5*time.Second)
	setDefault(&c.Timing.Disk, 10*time.Second)
	setDefault(&c.Timing.Rest, 10*time.Second)
	setDefault(&c.Timing.Vote, 500*time.Millisecond)
	setDefault(&c.Timing.Stable, 5*time.Second)
	setDefault(&c.Timing.Lost, 30*time.Second)
	setDefault(&c.Voters, 5)
	setDefault(&c.Limits.Snapshot, 8192)
	setDefault(&c.Limits.Trailing, 10240)
	setDefault(&c.Limits.Interval, time.Minute)
	setDefault(&c.Logger, slog.New(slog.DiscardHandler))
	if c.CheckLog == nil {
		c.CheckLog = raftlog.Check
	}
}

// openDisk starts monitoring the log's disk. A leader sends nothing while that disk is stalled.
func (c *Config) openDisk() (*raftlog.Disk, error) {
	return raftlog.OpenDisk(c.Dir, c.Reserve, 2*c.Timing.Raft, c.Timing.Disk)
}

func setDefault[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

// A Cluster is this node's membership in the mesh. The caller of New must close it. Each embedded
// part depends only on the parts listed before it.
type Cluster struct {
	*localNode    // state shared by all parts
	*leaderClient // requests to the leader
	*rotation     // secret rotation
	*membership   // adds and removes nodes, on the leader
	*voterManager // chooses the voters

	memberCheck *memberCheck // checks that this node is still a member
	joiner      *joiner      // joins the mesh

	loops     sync.WaitGroup
	closeOnce sync.Once
	closeErr  error
}

// New opens the files on disk, binds the gossip address and adds its handlers to the link. It sends
// nothing yet. On error, nothing is left open.
func New(cfg Config) (*Cluster, error) {
	cfg.setDefaults()
	if !cfg.Timing.Network.Valid() {
		return nil, fmt.Errorf("network %q: want auto, lan, wan or local", cfg.Timing.Network)
	}
	if !idPattern.MatchString(string(cfg.ID)) {
		return nil, fmt.Errorf("node id %q: want 32 hex digits", cfg.ID)
	}
	if err := state.CheckNodeName(cfg.Name); err != nil {
		return nil, err
	}
	if err := CheckVoters(cfg.Voters); err != nil {
		return nil, fmt.Errorf("voters: %w", err)
	}
	s := &localNode{cfg: cfg, log: cfg.Logger, fatal: make(chan error, 1), dialBackWarnings: rate.Sometimes{Interval: time.Minute}}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	if err := s.open(); err != nil {
		return nil, err
	}
	c := &Cluster{localNode: s, leaderClient: newLeaderClient(s)}
	c.rotation = &rotation{leaderClient: c.leaderClient, mu: newSlowLock(), lost: map[string]time.Time{}}
	c.membership = &membership{leaderClient: c.leaderClient, changes: newSlowLock()}
	c.voterManager = newVoterManager(c.membership)
	c.memberCheck = &memberCheck{leaderClient: c.leaderClient, members: c.membership, run: rand.Text()}
	c.joiner = &joiner{leaderClient: c.leaderClient, members: c.membership, memberCheck: c.memberCheck}
	c.registerHandlers()
	return c, nil
}

// Start starts gossip and Raft in the background. A node that is not yet in a mesh keeps trying to
// join or create one, as its Config says. Unrecoverable errors are delivered through Fatal.
func (c *Cluster) Start() error {
	if err := c.gossip.start(); err != nil {
		return err
	}
	waits := c.raft.logLocked() || c.joiner.mayBeSplitBrain()
	if !waits {
		if err := c.startRaft(); err != nil {
			return err
		}
	}
	c.loops.Go(func() { c.gossip.run(c.ctx) })
	c.loops.Go(func() { directory{c.localNode}.savePeers(c.ctx) })
	c.loops.Go(func() { c.sendProposals(c.ctx) })
	c.loops.Go(func() { c.rotation.run(c.ctx) })
	c.loops.Go(func() { c.followDistance(c.ctx) })
	c.loops.Go(func() { c.watchAddress(c.ctx) })
	c.loops.Go(func() { c.checkRoutes(c.ctx) })
	c.loops.Go(func() { c.discover(c.ctx) })
	if !waits {
		c.startRaftLoops()
		return nil
	}
	c.loops.Go(func() {
		if err := c.joiner.begin(c.ctx); err == nil {
			c.startRaftLoops()
		} else if c.ctx.Err() == nil {
			c.fail(err)
		}
	})
	return nil
}

// startRaftLoops starts the goroutines that need Raft.
func (c *Cluster) startRaftLoops() {
	c.tuneRaft()
	c.loops.Go(func() { c.lead.run(c.ctx, c.raft.raft(), c.raft.announcer.commit) })
	c.loops.Go(func() { c.trackContact(c.ctx) })
	c.loops.Go(func() { c.keepWarm(c.ctx) })
	c.loops.Go(func() { c.watchDisk(c.ctx) })
	c.loops.Go(func() { c.catchUp(c.ctx) })
	c.loops.Go(func() { c.probeLeader(c.ctx) })
	c.loops.Go(func() { c.joiner.joinMesh(c.ctx) })
	c.loops.Go(func() { c.memberCheck.watch(c.ctx) })
	c.loops.Go(func() { c.RunAsLeader(c.ctx, c.drive) })
	c.loops.Go(func() { c.RunAsLeader(c.ctx, c.raiseLevel) })
	c.loops.Go(func() { c.RunAsLeader(c.ctx, c.recordElection) })
	c.loops.Go(func() { c.RunAsLeader(c.ctx, c.releaseConvertOnly) })
	c.loops.Go(func() { c.RunAsLeader(c.ctx, c.runAutopilot) })
	c.loops.Go(func() { c.awaitVote(c.ctx) })
	c.loops.Go(func() { c.logFaultTolerance(c.ctx) })
	c.loops.Go(func() { c.logOutages(c.ctx) })
	c.loops.Go(func() { c.memberCheck.watchGenerations(c.ctx) })
}

// Close transfers leadership, notifies the other nodes and stops everything that Start started. The
// node remains a member and is expected to return. Close takes a few seconds at most. It may be
// called more than once, and without Start.
func (c *Cluster) Close() error {
	c.closeOnce.Do(func() {
		// Stop the background loops first, so that they start nothing new. Then transfer leadership
		// while gossip still knows all addresses. Only then announce the departure, and close Raft,
		// the streams, gossip and the files in reverse order of their start.
		c.stopLoops()
		c.raft.handOver(c.log)
		err := runWithTimeout(3*time.Second, func() error { return c.gossip.leave(time.Second) })
		if err != nil {
			c.log.Info("could not tell the other nodes that this node is leaving", "err", err)
		}
		c.closeErr = errors.Join(c.raft.close(), c.gossip.close())
	})
	return c.closeErr
}

// Kill stops everything at once, like a crash: it neither transfers leadership nor notifies other
// nodes. It is used for a second Ctrl-C and in crash tests.
func (c *Cluster) Kill() {
	c.closeOnce.Do(func() {
		c.cancel()
		c.cfg.Link.Raft().Close() // disconnect first, so that no node notices the steps below
		c.closeErr = errors.Join(c.gossip.close(), c.raft.close())
		c.stopLoops()
	})
}

func (c *Cluster) stopLoops() {
	c.cancel()
	// A loop may be blocked in a memberlist call to an unresponsive node. Such a call cannot be
	// canceled, but ends by itself.
	runWithTimeout(2*time.Second, func() error { c.loops.Wait(); return nil })
}

// registerHandlers registers the handlers for requests from other nodes.
func (c *Cluster) registerHandlers() {
	leading := func(serve func(context.Context, []byte) (response, error)) http.Handler {
		return c.handler(func(ctx context.Context, _ state.NodeID, body []byte) (response, error) {
			if r := c.raft.raft(); r == nil || r.State() != raft.Leader {
				return response{}, errNoLeader
			}
			return serve(ctx, body)
		})
	}
	for path, serve := range map[string]func(context.Context, []byte) (state.Result, error){
		pathIndex:   c.readIndex,
		pathAdmit:   c.admit,
		pathReadmit: c.readmit,
		pathRemove:  c.remove,
		pathKnows:   c.serveKnows,
	} {
		c.cfg.Link.Handle("POST "+path, leading(func(ctx context.Context, body []byte) (response, error) {
			result, err := serve(ctx, body)
			return response{Result: result}, err
		}))
	}
	c.cfg.Link.Handle("POST "+pathPropose, leading(func(ctx context.Context, entry []byte) (response, error) {
		each, err := c.raft.applyAll(ctx, entry)
		if len(each) == 1 {
			return each[0], err
		}
		return response{Each: each}, err
	}))
	for path, serve := range map[string]func(context.Context, state.NodeID, []byte) (state.Result, error){
		pathJoin:    c.joiner.serveJoin,
		pathRejoin:  c.joiner.serveRejoin,
		pathPromise: c.joiner.servePromise,
		pathBelong:  c.memberCheck.serveIsMember,
		pathTwin:    c.memberCheck.serveDuplicateID,
	} {
		c.cfg.Link.HandleAny("POST "+path, c.handler(func(ctx context.Context, from state.NodeID, body []byte) (response, error) {
			result, err := serve(ctx, from, body)
			return response{Result: result}, err
		}))
	}
	c.cfg.Link.Handle("GET "+pathStanding, http.HandlerFunc(c.serveLogStatus))
	c.cfg.Link.Handle("GET "+pathProgress, http.HandlerFunc(c.serveProgress))
	c.cfg.Link.Handle("POST "+pathSecret, http.HandlerFunc(c.rotation.serve))
}

// runWithTimeout runs f and stops waiting for it after the given time.
func runWithTimeout(patience time.Duration, f func() error) error {
	done := make(chan error, 1)
	go func() { done <- f() }()
	select {
	case err := <-done:
		return err
	case <-time.After(patience):
		return fmt.Errorf("timed out after %v", patience)
	}
}
