package cluster

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"malla/cluster/state"
)

// A MemberState is a node's liveness, as seen by this node.
type MemberState string

const (
	Alive MemberState = "alive" // it answers
	// Suspect means that its load reports have stopped but it is not yet declared dead. High CPU
	// load can cause this, so the node keeps its work.
	Suspect MemberState = "suspect"
	Dead    MemberState = "dead" // it does not answer any more
	Left    MemberState = "left" // it announced its shutdown
)

// A Role is a node's role in Raft.
type Role string

const (
	Leader   Role = "leader"
	Voter    Role = "voter"
	Nonvoter Role = "nonvoter" // has the whole state, but no vote
)

// A Member is a node as seen through gossip: a hint, often a second old. The replicated state has
// the authoritative list of nodes.
type Member struct {
	ID      state.NodeID
	Name    string
	Zone    string
	Version string
	Builds  uint64 // see [Cluster.SetBuilds]; 0 if not reported
	Cards   uint64 // see [Cluster.SetCards]; likewise
	HTTP    string // host:port of its API
	Peer    string // host:port of its link
	Gossip  string // host:port of its gossip
	State   MemberState
	Since   time.Time // when this node saw it enter that state
	Role    Role      // empty if not in the Raft configuration yet
	Load    Load      // zero until its first report comes
	LoadAt  time.Time // when the last report came

	Connection Connection // from this node

	UnreachableFrom []string // names of the nodes that hear it but cannot connect to it
	// Isolated means that it and the leader cannot reach each other or, without a leader, that any node cannot reach it.
	Isolated bool
	// CutOff means that it must get no work from this node: it is isolated, this node
	// cannot reach it, or, as only the leader knows, it does not follow the log.
	CutOff bool
}

// A peer is what gossip has reported about a node.
type peer struct {
	meta   meta
	gossip string // host:port
	state  MemberState
	since  time.Time
	seq    uint32 // of the last report in meta's epoch
	load   Load
	loadAt time.Time

	probed     string    // the gossip address that memberlist last accepted
	heardAt    time.Time // its last sign of life while it is [peer.unprobed]; zero otherwise
	farewell   uint64    // the epoch in which it sent a [farewell]
	connection Connection
	route      route
}

// forgetAfter is how long a dead or departed node stays in the gossip table.
const forgetAfter = time.Hour

// A peerTable holds what gossip has reported about all nodes. Memberlist's callbacks write to it
// with memberlist's locks held, so its methods must not call memberlist.
type peerTable struct {
	changed signal

	mu         sync.Mutex // guards the fields below
	peers      map[state.NodeID]*peer
	duplicates []string // link addresses of possible second processes with this node's ID
}

func newPeerTable() *peerTable {
	return &peerTable{peers: map[state.NodeID]*peer{}, changed: newSignal()}
}

// markAlive records that a node is alive, with its metadata.
func (t *peerTable) markAlive(id state.NodeID, m meta, gossip string) {
	t.mu.Lock()
	p := t.peers[id]
	if p == nil {
		p = &peer{}
		t.peers[id] = p
	}
	if p.state != Alive {
		p.state, p.since = Alive, time.Now()
	}
	p.setMeta(m, gossip)
	p.probed, p.heardAt = gossip, time.Time{}
	t.mu.Unlock()
	t.changed.notify()
}

// setMeta records what a node says about itself.
func (p *peer) setMeta(m meta, gossip string) {
	if p.meta.epoch != m.epoch || p.gossip != gossip {
		p.seq = 0 // a restarted node numbers its reports from 1
		p.loadAt = time.Now()
		p.connection.samples, p.connection.pings = 0, 0 // it may have moved
		p.route = route{due: p.gossip != "" && (p.gossip != gossip || p.host() != ipOf(gossip))}
	}
	p.route.due = p.route.due || p.gossip != "" && p.meta.others != m.others
	p.meta, p.gossip = m, gossip
}

// maxDuplicates is the number of other addresses with this node's ID that wait to be checked.
const maxDuplicates = 8

// addDuplicate records that this node's ID was seen at another address.
func (t *peerTable) addDuplicate(peerAddr string) {
	t.mu.Lock()
	news := !slices.Contains(t.duplicates, peerAddr) && len(t.duplicates) < maxDuplicates
	if news {
		t.duplicates = append(t.duplicates, peerAddr)
	}
	t.mu.Unlock()
	if news {
		t.changed.notify()
	}
}

// duplicate returns the next address to check for a process with this node's ID.
func (t *peerTable) duplicate() (peerAddr string, seen bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.duplicates) == 0 {
		return "", false
	}
	return t.duplicates[0], true
}

// dropDuplicate forgets the address that [peerTable.duplicate] returned.
func (t *peerTable) dropDuplicate() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.duplicates = t.duplicates[1:]
}

// markGone records that the process with the metadata m has left or died.
func (t *peerTable) markGone(id state.NodeID, m meta) {
	t.mu.Lock()
	switch p := t.peers[id]; {
	case p == nil:
	case p.state == Alive && m.epoch < p.meta.epoch: // the node has moved
		p.heardAt = time.Now()
	default:
		p.state, p.since, p.heardAt = p.goneState(), time.Now(), time.Time{}
		if m.leaving && m.epoch == p.meta.epoch {
			p.state = Left
		}
	}
	for other, p := range t.peers {
		if p.state != Alive && time.Since(p.since) > forgetAfter {
			delete(t.peers, other)
		}
	}
	t.mu.Unlock()
	t.changed.notify()
}

// report records a node's load and reports whether it was new.
func (t *peerTable) report(r report) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := t.peers[r.id]
	if p == nil || p.meta.epoch != r.epoch || r.seq <= p.seq {
		return false // unknown node, earlier epoch, duplicate or replay
	}
	p.seq, p.load, p.loadAt = r.seq, r.load, time.Now()
	return true
}

// update changes what is known of a node, if anything is.
func (t *peerTable) update(id state.NodeID, change func(*peer)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if p := t.peers[id]; p != nil {
		change(p)
	}
}

// get returns a copy of what is known of a node.
func (t *peerTable) get(id state.NodeID) (peer, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := t.peers[id]
	if p == nil {
		return peer{}, false
	}
	return *p, true
}

// livePeers returns the live nodes, sorted by ID.
func (t *peerTable) livePeers() []peer {
	t.mu.Lock()
	defer t.mu.Unlock()
	var all []peer
	for _, p := range t.peers {
		if p.state == Alive {
			all = append(all, *p)
		}
	}
	slices.SortFunc(all, func(a, b peer) int { return cmp.Compare(a.meta.id, b.meta.id) })
	return all
}

// count returns the number of live nodes, including this one.
func (t *peerTable) count() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	n := 0
	for _, p := range t.peers {
		if p.state == Alive {
			n++
		}
	}
	return n
}

// members returns all known nodes, sorted by name. Nodes whose last report is older than silence
// are suspect.
func (t *peerTable) members(silence time.Duration) []Member {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := make([]Member, 0, len(t.peers))
	for id, p := range t.peers {
		m := Member{
			ID: id, Name: p.meta.name, Zone: p.meta.zone, Version: p.meta.version, Builds: p.meta.builds, Cards: p.meta.cards,
			HTTP: p.httpAddr(), Peer: p.peerAddr(), Gossip: p.gossip,
			State: p.state, Since: p.since, Load: p.load, LoadAt: p.loadAt, Connection: p.connection,
		}
		if p.state == Alive && time.Since(p.loadAt) > silence {
			m.State, m.Since = Suspect, p.loadAt.Add(silence)
		}
		if p.seq == 0 {
			m.Load, m.LoadAt = Load{}, time.Time{}
		}
		all = append(all, m)
	}
	slices.SortFunc(all, func(a, b Member) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	return all
}

// A signal wakes all waiters by closing a channel.
type signal struct {
	mu *sync.Mutex // guards what ch points to
	ch *chan struct{}
}

func newSignal() signal {
	ch := make(chan struct{})
	return signal{mu: new(sync.Mutex), ch: &ch}
}

// wait returns a channel that is closed at the next change. To miss no change, get the channel
// before reading the state.
func (s signal) wait() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return *s.ch
}

func (s signal) notify() {
	s.mu.Lock()
	defer s.mu.Unlock()
	close(*s.ch)
	*s.ch = make(chan struct{})
}
