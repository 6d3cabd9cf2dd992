package host

import (
	"context"
	"crypto/rand"
	"math"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert/worker"
	"malla/node/helper/wire"
)

// A session is one connection of a helper.
type session struct {
	*wire.Tunnel
	id       state.NodeID
	name     string
	from     string // its network; see [auth.Network]
	since    time.Time
	admitted uint64 // log index from which the state has its record
	slots    int
	threads  int

	inLine atomic.Bool            // it waits for its turn to measure its line, or has it
	turn   atomic.Pointer[func()] // ends that

	// Guarded by the mutex of the host.
	worker     *worker.Worker // nil while it has had no task for a while
	stopWorker context.CancelFunc
	busyAt     time.Time

	mu       sync.Mutex // guards the fields below
	load     wire.Load
	reported wire.Load // as the other nodes may know it
	cards    []api.Card
	attempts []wire.Attempt
	orders   map[string]*order // by key
	version  uint64            // of its board; 0 until the first review
	changed  chan struct{}     // closed and replaced with each version
	left     bool
}

func newSession(t *wire.Tunnel, hello wire.Hello, from string, now time.Time) *session {
	return &session{
		Tunnel: t, from: from, since: now, slots: min(max(hello.Slots, 0), wire.MaxSlots), threads: min(max(hello.Threads, 1), wire.MaxSlots),
		load: hello.Load.Valid(), reported: hello.Load.Valid(), stopWorker: func() {}, orders: map[string]*order{}, changed: make(chan struct{}),
	}
}

type sessionKey struct{}

func withSession(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, sessionKey{}, conn)
}

func (s *session) presence() Presence {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := Presence{ID: s.id, State: Connected, Since: s.since, Slots: s.slots, Load: s.load}
	if s.load.Line == 0 || s.load.NoFFmpeg { // it gets nothing until its line is measured
		p.Slots = 0
	}
	return p
}

// goodbye returns [Left] if the helper has said that it stops, and otherwise "".
func (s *session) goodbye() PresenceState {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.left {
		return Left
	}
	return ""
}

// setLoad reports whether the new load changes which tasks the helper can get, and whether it is worth showing.
func (s *session) setLoad(l wire.Load) (able, notable bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	was := s.reported
	differs := func(a, b, of uint64) bool { return math.Abs(float64(a)-float64(b)) > 0.05*float64(of) }
	able = l.Encoders != was.Encoders || l.Cards != was.Cards || (l.Line == 0) != (was.Line == 0)
	notable = able || l.Line != was.Line || l.Builds != was.Builds || math.Abs(l.CPU-was.CPU) > 0.1 ||
		differs(l.MemoryUsed, was.MemoryUsed, l.MemoryTotal) || differs(l.DiskFree, was.DiskFree, was.DiskFree)
	if s.load = l; notable {
		s.reported = l
	}
	return able, notable
}

func (s *session) setCards(cards []api.Card) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cards = cards
}

// Cards returns what a connected helper has reported about its graphics cards.
func (h *Host) Cards(id state.NodeID) []api.Card {
	h.mu.Lock()
	s, connected := h.sessions[id]
	h.mu.Unlock()
	if !connected {
		return []api.Card{}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]api.Card{}, s.cards...)
}

func (s *session) memory() (used, total uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.load.MemoryUsed, s.load.MemoryTotal
}

// assign sets the attempts that the state assigns to the helper.
func (s *session) assign(attempts []wire.Attempt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.version == 0 || !slices.Equal(attempts, s.attempts) {
		s.attempts = attempts
		s.publish()
	}
}

// publish makes a new version of the board. s.mu must be held.
func (s *session) publish() {
	close(s.changed)
	s.version, s.changed = s.version+1, make(chan struct{})
}

// board returns the helper's board, and a channel that is closed when there is another.
func (s *session) board() (wire.Board, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := wire.Board{Version: s.version, Attempts: slices.Clone(s.attempts)}
	for _, o := range s.orders {
		if b.Orders = append(b.Orders, o.Listing); !slices.Contains(b.Attempts, o.Attempt) { // the worker has seen it first
			b.Attempts = append(b.Attempts, o.Attempt)
		}
	}
	return b, s.changed
}

// list puts an order on the board until the returned function is called.
func (s *session) list(o *order) (unlist func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.orders[o.Key] = o
	s.publish()
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.orders, o.Key)
		s.publish()
	}
}

func (s *session) order(key string) *order {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.orders[key]
}

// workerRest is how long the worker of a helper without tasks is kept. It has files that the next task may need, but
// wakes at every change of the state.
const workerRest = time.Minute

// tendWorker starts or stops the worker that runs a helper's attempts. h.mu must be held.
func (h *Host) tendWorker(ctx context.Context, s *session, assigned bool) {
	switch {
	case s.worker != nil && (assigned || s.worker.Busy() > 0):
		s.busyAt = time.Now()
	case s.worker != nil && time.Since(s.busyAt) > workerRest:
		s.stopWorker()
		s.worker = nil
	case s.worker == nil && assigned:
		dir := filepath.Join(h.cfg.Scratch, rand.Text())
		w := h.cfg.Worker.For(worker.Helper{Node: s.id, Slots: s.slots, Threads: s.threads, Memory: s.memory, Scratch: dir, Encoder: remote{h, s}})
		ctx, s.stopWorker = context.WithCancel(ctx)
		s.worker, s.busyAt = w, time.Now()
		h.workers.Go(func() {
			defer os.RemoveAll(dir)
			if err := w.Run(ctx); ctx.Err() == nil {
				h.log.Warn("cannot run the tasks of a convert-only node", "name", s.name, "err", err)
				s.Close()
			}
		})
	}
}
