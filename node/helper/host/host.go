// Package host lets helpers work for the mesh through this node. It admits them, runs their attempts, sends them the input
// of each, and checks what they return. Any member with FFmpeg is a host.
package host

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/node/convert/encode"
	"malla/node/convert/worker"
	"malla/node/helper/wire"
)

// Config configures a [Host].
type Config struct {
	Name    string // of this node
	State   *state.State
	Propose func(context.Context, state.Command) (state.Result, error)
	CatchUp func(context.Context) error // makes State as recent as the leader's
	Ready   func() error
	Secrets *transport.Keyring
	Audited func(*state.View, state.AuditEntry, ...slog.Attr) // logs a committed audit entry
	Now     func() time.Time

	Worker     *worker.Worker  // of this node
	Encoder    *encode.Encoder // nil without FFmpeg
	Reserve    func(bytes int64) (release func(), err error)
	Builds     func() uint64
	Idle       func(state.NodeID) *api.Idle // why a helper has no work; may be nil
	Processors int
	Scratch    string

	Addresses    func() []string   // URLs at which helpers reach the mesh, this node's first
	NameURL      string            // another, which would only lengthen a code; may be empty
	Port         uint16            // at which this node serves [Host.ServeHTTP] to its local network; 0: none
	LocalNetwork wire.LocalNetwork // may be nil
	Proxies      auth.Proxies
	API          http.Handler // for requests to the helpers' own ports; nil: they are refused
	Invitation   *Invitation  // nil unless the node runs for one command
	Logger       *slog.Logger
}

// A Host serves the helpers that are connected to this node. It is safe for concurrent use.
type Host struct {
	cfg     Config
	log     *slog.Logger
	guesses *auth.Throttle
	checks  chan struct{} // holds a value for each output that is being checked
	line    chan struct{} // holds a value for each helper that measures its line
	wake    chan struct{} // holds a value if the sessions must be reviewed

	tunnels, strays *listener // of helpers that are welcome, and of connections to other ports
	workers         sync.WaitGroup

	mu       sync.Mutex // guards the fields below
	sessions map[state.NodeID]*session
	gone     map[state.NodeID]Presence // of helpers that were here a moment ago
	news     uint64                    // see [Host.News]
	newsAt   time.Time                 // when that last changed
	urgent   bool                      // since then, a helper has come or gone
	loaded   bool                      // since then, the load of one has changed
}

// New returns a Host that admits nobody until Run is called.
func New(cfg Config) *Host {
	const freeGuesses = 10
	return &Host{
		cfg: cfg, log: cfg.Logger, guesses: auth.NewThrottle(freeGuesses, cfg.Now), checks: make(chan struct{}, max(2, cfg.Processors)),
		line: make(chan struct{}, lineTurns), wake: make(chan struct{}, 1), tunnels: newListener(), strays: newListener(),
		sessions: map[state.NodeID]*session{}, gone: map[state.NodeID]Presence{},
	}
}

const (
	reviewEvery = 2 * time.Second
	// reviewPause limits how often a busy log makes the host look at all its helpers.
	reviewPause = 10 * time.Millisecond
	// cutOffFor is how long a host without a leader keeps its helpers. It cannot know which were revoked, and another may do better.
	cutOffFor = 10 * time.Second
	// goneFor is how long the others are told that a helper has gone.
	goneFor = time.Minute
)

// Run serves helpers until ctx ends.
func (h *Host) Run(ctx context.Context) error {
	if err := os.RemoveAll(h.cfg.Scratch); err != nil {
		return err
	}
	quiet := slog.NewLogLogger(h.log.Handler(), slog.LevelDebug)
	inner := &http.Server{Handler: h.routes(), ConnContext: withSession, ErrorLog: quiet, BaseContext: func(net.Listener) context.Context { return ctx }}
	inner.HTTP2, inner.Protocols = wire.HTTP2(wire.HostSide)
	inner.ReadHeaderTimeout = wire.HandshakeTimeout
	outer := &http.Server{Handler: h, ReadHeaderTimeout: 5 * time.Second, IdleTimeout: time.Second, ErrorLog: quiet}
	var loops sync.WaitGroup
	loops.Go(func() { inner.Serve(h.tunnels) })
	loops.Go(func() { outer.Serve(h.strays) })
	loops.Go(func() { h.answerCalls(ctx) })
	h.watch(ctx)
	h.tunnels.Close()
	h.strays.Close()
	h.closeAll()
	inner.Close()
	outer.Close()
	loops.Wait()
	h.workers.Wait()
	return ctx.Err()
}

// ServeConn takes over a connection to another port, on which a helper may ask for a tunnel.
func (h *Host) ServeConn(conn net.Conn) { h.strays.offer(conn) }

// watch keeps the sessions in line with the state.
func (h *Host) watch(ctx context.Context) {
	for ready := time.Now(); retry.Sleep(ctx, reviewPause); {
		view := h.cfg.State.View()
		var changed <-chan struct{}
		var tick <-chan time.Time
		if h.review(ctx, view) {
			changed, tick = view.Changed(), time.After(reviewEvery)
		}
		if changed == nil || h.cfg.Ready() == nil {
			ready = time.Now()
		} else if time.Since(ready) > cutOffFor {
			h.closeAll()
		}
		select {
		case <-changed:
		case <-tick:
		case <-h.wake:
			if changed == nil {
				ready = time.Now()
			}
		case <-ctx.Done():
		}
	}
}

// review ends the sessions of revoked helpers, and tells the others about their attempts. It reports whether there is
// anything to review later.
func (h *Host) review(ctx context.Context, view *state.View) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.DeleteFunc(h.gone, func(_ state.NodeID, p Presence) bool { return h.cfg.Now().Sub(p.Since) > goneFor })
	if len(h.sessions) == 0 {
		return len(h.gone) > 0
	}
	assigned := map[state.NodeID][]wire.Attempt{}
	for k := range view.TasksAssigned() {
		assigned[k.Node] = append(assigned[k.Node], wire.Attempt{Task: k.ID, Number: k.Attempt})
	}
	for id, s := range h.sessions {
		if view.Index() < s.admitted {
			continue
		}
		if record, known := view.Helper(id); !known || !record.AwaySince.IsZero() { // connecting again corrects the latter
			s.Close()
			continue
		}
		s.assign(assigned[id])
		h.tendWorker(ctx, s, len(assigned[id]) > 0)
	}
	return true
}

func (h *Host) closeAll() {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, s := range h.sessions {
		s.Close()
	}
}

// keep serves a helper until its tunnel closes.
func (h *Host) keep(s *session) {
	h.mu.Lock()
	if old := h.sessions[s.id]; old != nil {
		old.Close()
	}
	h.sessions[s.id] = s
	delete(h.gone, s.id)
	h.announce()
	h.mu.Unlock()
	h.log.Info("a convert-only node is connected", "name", s.name, "from", s.from)
	h.tunnels.offer(s)
	<-s.Closed()
	h.mu.Lock()
	defer h.mu.Unlock()
	s.stopWorker()
	if h.sessions[s.id] == s {
		p := s.presence()
		p.State, p.Since = cmp.Or(s.goodbye(), Lost), h.cfg.Now()
		delete(h.sessions, s.id)
		h.gone[s.id] = p
		h.announce()
		h.log.Info("a convert-only node is off", "name", s.name)
	}
}

// announce notes that the other nodes should ask for [Host.Presences]. h.mu must be held.
func (h *Host) announce() {
	h.urgent = true
	retry.Wake(h.wake)
}

// News returns a number that changes when the presences do. It is 0 until a helper has connected, and takes six
// bits of a gossip message. Call it about once a second.
func (h *Host) News() uint64 {
	const loadEvery, values = 5 * time.Second, 63
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.urgent || h.loaded && time.Since(h.newsAt) >= loadEvery {
		h.news = cmp.Or(h.news, rand.Uint64())%values + 1 // at random at first, so that a restart is news too
		h.urgent, h.loaded, h.newsAt = false, false, time.Now()
	}
	return h.news
}

// A PresenceState says whether a helper is connected.
type PresenceState string

// The states of a [Presence].
const (
	Connected PresenceState = "connected"
	Lost      PresenceState = "lost" // it may come back, or find another host
	Left      PresenceState = "left" // it has said that it stops
)

// A Presence is what a host knows about a helper.
type Presence struct {
	ID    state.NodeID  `json:"id"`
	State PresenceState `json:"state"`
	Since time.Time     `json:"since"` // by the mesh's clock
	Slots int           `json:"slots"`
	Load  wire.Load     `json:"load"`
}

// Presences returns those of the helpers that are connected to this node, or were a moment ago.
func (h *Host) Presences() (all []Presence) {
	h.mu.Lock()
	defer h.mu.Unlock()
	all = slices.Grow(all, len(h.sessions)+len(h.gone))
	for _, s := range h.sessions {
		all = append(all, s.presence())
	}
	for _, p := range h.gone {
		all = append(all, p)
	}
	return all
}

// Progress returns that of a helper's tasks, and whether it is connected to this node.
func (h *Host) Progress(id state.NodeID) (map[state.TaskID]worker.Progress, bool) {
	h.mu.Lock()
	s, connected := h.sessions[id]
	var w *worker.Worker
	if connected {
		w = s.worker
	}
	h.mu.Unlock()
	if w == nil {
		return nil, connected
	}
	return w.Progress(), true
}
