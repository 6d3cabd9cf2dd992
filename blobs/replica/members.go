package replica

import (
	"cmp"
	"slices"
	"time"

	"malla/blobs"
)

// members is a snapshot of the mesh's membership, used for one decision.
type members struct {
	self        string
	notDraining int // number of nodes that are not draining; at least 1
	copies      int // copies wanted of each chunk, at most takers
	overrides   *copyOverrides
	grace       time.Duration
	since       time.Time    // when this node started; no node counts as offline for longer
	nodes       []blobs.Peer // sorted by id
	counting    []bool       // node -> whether it counts as a holder
	absent      bool         // nodes that already have chunks may still join
	places      *blobs.Placement
	zone        string          // of this node
	zoned       bool            // the nodes are in several zones
	liveZones   map[string]bool // zones with a live node
	policy      ZonePolicy
}

func (r *Replica) members() members {
	m := members{
		self:      r.cfg.Self,
		overrides: &r.overrides,
		grace:     r.cfg.Grace,
		since:     r.started,
		absent:    r.cfg.Absent(),
		liveZones: map[string]bool{},
		policy:    r.cfg.Zones(),
	}
	m.nodes = r.cfg.Peers.Nodes() // after Absent, so that a node that joins in between is not missed by both
	known := false
	for i := range m.nodes {
		if m.nodes[i].ID == m.self {
			known = true
			m.nodes[i].Alive, m.zone = true, m.nodes[i].Zone
		}
		switch p := &m.nodes[i]; {
		case p.ConvertOnly:
		case p.Alive:
			m.liveZones[p.Zone] = true
		case !p.Gone.IsZero():
			r.goneSince.Store(p.ID, p.Gone)
		default:
			if since, known := r.goneSince.Load(p.ID); known {
				p.Gone = since.(time.Time)
			}
		}
		if !m.nodes[i].Draining {
			m.notDraining++
		}
	}
	if !known {
		m.nodes = append(m.nodes, blobs.Peer{Holder: blobs.Holder{ID: m.self, Weight: 1}, Alive: true})
		m.notDraining++
	}
	m.notDraining = max(1, m.notDraining)
	m.copies = min(r.target.Load().copies, m.notDraining)
	slices.SortFunc(m.nodes, func(a, b blobs.Peer) int { return cmp.Compare(a.ID, b.ID) })
	all := make([]blobs.Holder, len(m.nodes))
	m.counting = make([]bool, len(m.nodes))
	for i, p := range m.nodes {
		all[i] = p.Holder
		m.counting[i] = m.counts(p)
		m.zoned = m.zoned || p.Zone != m.nodes[0].Zone
	}
	m.places = blobs.NewPlacement(all)
	return m
}

// acks returns how many copies must be durable before a write is acknowledged.
func (m members) acks(ack Ack) int {
	if ack == AckAll {
		return m.copies
	}
	return m.copies/2 + 1
}

// draining reports whether this node's copies do not count, because it is being drained or its disk
// was given up.
func (m members) draining() bool { return !m.nodes[m.index(m.self)].CopiesCount() }

// handsOver reports whether other nodes still need the chunks on this one.
func (m members) handsOver() bool { return m.draining() && !m.peer(m.self).ConvertOnly }

// emptying reports whether this node is being drained on purpose, not because its disk failed.
func (m members) emptying() bool {
	p := m.nodes[m.index(m.self)]
	return p.Draining && !p.GivenUp
}

// index returns the node's index in m.nodes, or -1.
func (m members) index(node string) int {
	i, found := slices.BinarySearchFunc(m.nodes, node, func(p blobs.Peer, id string) int { return cmp.Compare(p.ID, id) })
	if !found {
		return -1
	}
	return i
}

// place orders the nodes that pass the filter by [blobs.Place].
func (m members) place(ref blobs.Ref, pass func(blobs.Peer) bool) []string {
	order := m.places.Order(ref, m.copies, func(i int) bool { return !pass(m.nodes[i]) })
	ids := make([]string, len(order))
	for i, k := range order {
		ids[i] = m.nodes[k].ID
	}
	return ids
}

// lacksFunc reports whether the full node with the given index lacks the chunk.
type lacksFunc func(node int, ref blobs.Ref) bool

// holders appends the indexes of the nodes that should store the chunk to dst, best first. An
// offline node still counts during the grace period, because it may only be restarting. A full node
// counts for the chunks it already has; otherwise they would move away and back forever.
func (m members) holders(dst []int, ref blobs.Ref, lacks lacksFunc) []int {
	copies, home := m.wanted(ref)
	skip := func(i int) bool { return i == home || !m.counting[i] || m.nodes[i].Full && lacks(i, ref) }
	first := m.firstHolders(ref, copies, skip)
	if first == nil {
		return m.places.First(dst, ref, copies, skip)
	}
	if dst = append(dst, first...); len(first) == copies {
		return dst
	}
	return m.places.First(dst, ref, copies-len(first), func(i int) bool { return skip(i) || slices.Contains(first, i) })
}

// holds reports whether this node should store the chunk, ignoring full disks.
func (m members) holds(ref blobs.Ref) bool {
	return slices.Contains(m.holders(nil, ref, nobodyLacks), m.index(m.self))
}

func nobodyLacks(int, blobs.Ref) bool { return false }

// counts reports whether a node counts as a holder. If a whole zone is offline, its connection is
// more likely to have failed than its disks, so the others wait longer.
func (m members) counts(p blobs.Peer) bool {
	grace := m.grace
	if p.Zone != "" && !m.liveZones[p.Zone] {
		grace = max(grace, m.policy.Grace)
	}
	return p.CopiesCount() && (p.Alive || time.Since(m.goneSince(p)) < grace)
}

func (m members) goneSince(p blobs.Peer) time.Time {
	if p.Gone.Before(m.since) {
		return m.since
	}
	return p.Gone
}

// writers returns the nodes that currently accept the chunk: its holders first, then the fallbacks.
func (m members) writers(ref blobs.Ref) []string {
	return m.place(ref, blobs.Peer.AcceptsChunks)
}

// readers returns the other live nodes in the order in which to ask them for the chunk: the nodes
// with the original file or else its holders, nearest first, then the fallbacks, then nodes whose
// copies do not count.
func (m members) readers(ref blobs.Ref, origins []string) (near, far []string) {
	order := m.place(ref, func(p blobs.Peer) bool { return p.Alive && p.ID != m.self && p.CopiesCount() })
	listed := map[string]bool{m.self: true}
	for _, id := range order {
		listed[id] = true
	}
	for _, p := range m.nodes {
		if p.Alive && !listed[p.ID] {
			order = append(order, p.ID)
		}
	}
	holders := m.holders(nil, ref, nobodyLacks)
	if _, home := m.wanted(ref); home >= 0 {
		holders = append(holders, home)
	}
	return m.byDistance(order, func(node string) bool {
		return slices.Contains(origins, node) || origins == nil && slices.Contains(holders, m.index(node))
	})
}

// others returns the live nodes that pass the filter, without this one.
func (m members) others(pass func(blobs.Peer) bool) []string {
	var ids []string
	for _, p := range m.nodes {
		if p.Alive && p.ID != m.self && pass(p) {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// differ reports whether the membership has changed in a way that may affect placement.
func (m members) differ(before members) bool {
	return m.copies != before.copies || m.absent != before.absent || !slices.Equal(m.counting, before.counting) ||
		!slices.EqualFunc(m.nodes, before.nodes, func(a, b blobs.Peer) bool {
			return (a.ConvertOnly || a.Alive == b.Alive && a.Full == b.Full) && placedAlike(a, b)
		})
}

// full reports whether this node's disk is full.
func (m members) full() bool { return m.nodes[m.index(m.self)].Full }

// moved reports whether the placement of chunks has changed. It ignores the chunks that full nodes
// lack, which [repair.askFull] handles.
func (m members) moved(now members) bool {
	return m.copies != now.copies || !slices.Equal(m.counting, now.counting) || !slices.EqualFunc(m.nodes, now.nodes, placedAlike)
}

func placedAlike(a, b blobs.Peer) bool {
	return a.Holder == b.Holder && a.Draining == b.Draining && a.GivenUp == b.GivenUp
}
