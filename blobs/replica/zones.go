package replica

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"malla/blobs"
)

// ZonePolicy holds the rules for copying between zones. The zero value has no special rules.
type ZonePolicy struct {
	Grace  time.Duration // replaces Config.Grace, if it is longer, while all nodes of a zone are offline
	Rate   int64         // bytes per second that this node sends for copies in other zones; 0: no limit
	Paused bool          // make no copies in other zones now, except those that an upload waits for
}

// errPaused means that a chunk was not fetched because only other zones may have it.
var errPaused = errors.New("copying between zones is paused by its schedule")

// zoneOf returns a node's zone. A node without one is a zone of its own.
func zoneOf(p blobs.Peer) string { return cmp.Or(p.Zone, p.ID) }

func (m members) peer(node string) blobs.Peer { return m.nodes[m.index(node)] }

// inOtherZone reports whether a node was put in another zone than this one.
func (m members) inOtherZone(p blobs.Peer) bool { return p.Zone != m.zone }

// far reports whether chunks go to and from a node in pieces; see [download].
func (m members) far(p blobs.Peer) bool { return p.Distant || m.policy.Rate > 0 && m.inOtherZone(p) }

// anyFar reports whether some live node is far.
func (m members) anyFar() bool {
	return slices.ContainsFunc(m.nodes, func(p blobs.Peer) bool { return p.Alive && m.far(p) })
}

// byDistance splits nodes into near and far ones, in the order in which to ask them for a chunk.
// Those that are likely to have it come first, the nearest of them first. Otherwise the order stays.
func (m members) byDistance(nodes []string, likely func(node string) bool) (near, far []string) {
	rank := func(node string) (unlikely int, distance time.Duration) {
		switch p := m.peer(node); {
		case p.Distant:
			distance = p.Latency
		case m.inOtherZone(p):
			distance = 1
		}
		if !likely(node) {
			unlikely = 1
		}
		return unlikely, distance
	}
	slices.SortStableFunc(nodes, func(a, b string) int {
		aUnlikely, aDistance := rank(a)
		bUnlikely, bDistance := rank(b)
		return cmp.Or(aUnlikely-bUnlikely, cmp.Compare(aDistance, bDistance))
	})
	for _, node := range nodes {
		if m.far(m.peer(node)) {
			far = append(far, node)
		} else {
			near = append(near, node)
		}
	}
	return near, far
}

// zonesToAck returns how many zones a write waits for: two, if a second one can be reached.
func (m members) zonesToAck() int {
	zones := map[string]bool{}
	for _, p := range m.nodes {
		if p.AcceptsChunks() {
			zones[zoneOf(p)] = true
		}
	}
	return min(2, m.copies, len(zones))
}

// Chunks returns the refs of a blob's chunks and of its manifest.
func (r *Replica) Chunks(ctx context.Context, blob blobs.Blob) ([]blobs.Ref, error) {
	m, small := deriveManifest(blob)
	if !small {
		var err error
		if m, err = r.Manifest(r.withOrigins(ctx, blob.Ref), blob.Ref); err != nil {
			return nil, err
		}
	}
	return append(slices.Clone(m.Chunks), blob.Ref), nil
}

// Here reports whether this node can read a whole blob without another node.
func (r *Replica) Here(ctx context.Context, blob blobs.Blob) bool {
	has := func(ref blobs.Ref) bool {
		_, err := r.cfg.Local.Stat(ctx, ref)
		if err != nil && r.cfg.Cache != nil {
			_, err = r.cfg.Cache.Stat(ctx, ref)
		}
		return err == nil
	}
	if _, small := deriveManifest(blob); !small && !has(blob.Ref) {
		return false
	}
	refs, err := r.Chunks(ctx, blob)
	return err == nil && !slices.ContainsFunc(refs[:len(refs)-1], func(ref blobs.Ref) bool { return !has(ref) })
}

// ZonesWith asks the live nodes for a blob's chunks, and returns the zones that store all of them.
func (r *Replica) ZonesWith(ctx context.Context, blob blobs.Blob) (zones []string, err error) {
	all, err := r.Chunks(ctx, blob)
	if err != nil {
		return nil, err
	}
	m, stored := r.members(), map[string]refs{}
	var mu sync.Mutex // guards stored
	note := func(node string, ref blobs.Ref, yes bool) {
		mu.Lock()
		defer mu.Unlock()
		if zone := m.peer(node).Zone; stored[zone] == nil {
			stored[zone] = refs{ref: yes}
		} else if yes {
			stored[zone][ref] = true
		}
	}
	for _, ref := range all {
		note(m.self, ref, r.answer(ctx, queryOffer, "", ref))
	}
	forEachNode(m.others(func(blobs.Peer) bool { return true }), func(node string) {
		// A node that does not answer has nothing to offer.
		_ = r.peers.ask(ctx, node, queryOffer, "", all, func(ref blobs.Ref, yes bool) { note(node, ref, yes) })
	})
	for zone, has := range stored {
		if has.all(all) {
			zones = append(zones, zone)
		}
	}
	slices.Sort(zones)
	return zones, nil
}

// Parallel returns how many chunks of an upload to replicate at once. Between distant nodes, the
// connection would otherwise be idle for a round trip after each chunk.
func (r *Replica) Parallel() int {
	if r.members().anyFar() {
		return 2
	}
	return 1
}
