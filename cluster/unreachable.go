package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/cluster/transport"
)

// A node behind a firewall or a NAT is heard, but cannot be dialed. Each node gossips which running
// nodes it cannot reach, so that all can tell users, and the leader gives such nodes no work.

// A shortID is the start of a node's ID. The zero value means no node.
type shortID [4]byte

func shorten(id state.NodeID) shortID {
	raw := rawID(id)
	return shortID(raw[:])
}

// runningWithin returns how recent a node's last load report is while that node runs.
func (g *gossip) runningWithin() time.Duration { return 2 * g.maxAge() }

// isRunning reports whether the node seems to run. One that cannot be reached is often declared dead,
// but its reports still arrive.
func (p *peer) isRunning(recent time.Duration) bool {
	return p.state == Alive || p.state == Dead && time.Since(p.loadAt) < recent
}

// heardSinceFailure reports whether the node has shown life since its checks began to fail. One that
// has died has not, although its last report may arrive late.
func (p *peer) heardSinceFailure() bool {
	settled := p.route.failedAt.Add(checkTimeout)
	return !p.route.failedAt.IsZero() && (p.loadAt.After(settled) || p.route.ackAt.After(settled))
}

// isUnreachable reports whether the node runs, but cannot be reached.
func (p *peer) isUnreachable(recent time.Duration) bool {
	return p.route.blocked && p.isRunning(recent)
}

// cannotReach reports whether the node says that it cannot reach the node with that id.
func (p *peer) cannotReach(id state.NodeID) bool {
	return id != "" && p.meta.unreached != [maxUnreached]shortID{} && slices.Contains(p.meta.unreached[:], shorten(id))
}

// matching returns the known nodes for which keep returns true, in any order.
func (t *peerTable) matching(keep func(*peer) bool) (all []peer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, p := range t.peers {
		if keep(p) {
			all = append(all, *p)
		}
	}
	return all
}

// reportUnreachable gossips the members that this node cannot reach. If there are too many, the leader
// is among those named.
func (s *localNode) reportUnreachable() {
	recent, view := s.gossip.runningWithin(), s.cfg.State.View()
	leader, _ := s.Leader()
	var ids []state.NodeID
	for _, p := range s.gossip.table.matching(func(p *peer) bool { return p.isUnreachable(recent) }) {
		if _, member := view.Node(p.meta.id); member {
			ids = append(ids, p.meta.id)
		}
	}
	slices.Sort(ids)
	if i := slices.Index(ids, leader); i >= maxUnreached {
		ids[0] = leader
	}
	var unreached [maxUnreached]shortID
	for i, id := range ids[:min(len(ids), maxUnreached)] {
		unreached[i] = shorten(id)
	}
	s.gossip.updateMeta(func(m *meta) { m.unreached = unreached })
}

// complainants returns the live nodes that cannot reach some other node, sorted by name.
func (g *gossip) complainants() []peer {
	all := g.table.matching(func(p *peer) bool { return p.meta.unreached != [maxUnreached]shortID{} && p.state == Alive })
	slices.SortFunc(all, func(a, b peer) int { return strings.Compare(a.meta.name, b.meta.name) })
	return all
}

// isIsolated computes [Member.Isolated]. leader may be "".
func isIsolated(id, leader state.NodeID, complainants []peer) bool {
	return slices.ContainsFunc(complainants, func(p peer) bool {
		return (leader == "" || p.meta.id == leader) && p.cannotReach(id) || p.meta.id == id && p.cannotReach(leader)
	})
}

// markUnreachable fills in which members cannot be reached, and which of them can get no work.
func (s *localNode) markUnreachable(members []Member) {
	complainants, leads := s.gossip.complainants(), s.IsLeader()
	leader, _ := s.Leader()
	for i := range members {
		m := &members[i]
		for _, p := range complainants {
			if p.cannotReach(m.ID) && m.State != Left {
				m.UnreachableFrom = append(m.UnreachableFrom, p.meta.name)
				m.CutOff = m.CutOff || p.meta.id == s.cfg.ID
			}
		}
		m.Isolated = isIsolated(m.ID, leader, complainants)
		m.CutOff = m.ID != s.cfg.ID && (m.CutOff || m.Isolated || leads && !s.follows(m.ID))
	}
}

// lacksLog reports whether the leader or, if there is none, any node says that it cannot reach a node.
func (s *localNode) lacksLog(id state.NodeID) bool {
	leader, led := s.Leader()
	return slices.ContainsFunc(s.gossip.complainants(), func(p peer) bool { return (!led || p.meta.id == leader) && p.cannotReach(id) })
}

// ports names the ports that other nodes must be able to reach.
func (p *peer) ports() string {
	return fmt.Sprintf("%d (TCP) and %d (TCP and UDP)", p.meta.peerPort, p.gossipPort())
}

// networkProblem explains what keeps this node from talking to the mesh and what to do, or returns "".
func (s *localNode) networkProblem() string {
	leader, led := s.Leader()
	if p, _ := s.gossip.table.get(leader); led && p.isUnreachable(s.gossip.runningWithin()) {
		return fmt.Sprintf("this node cannot reach %s, which leads the mesh: open the ports %s in the firewall of %[1]s", p.meta.name, p.ports())
	}
	if led {
		return ""
	}
	if why := s.joinRefusal.Load(); why != nil && !s.isMeshMember() {
		return *why
	}
	if s.HasNoNetwork() {
		return "this machine has no network connection to the other nodes: check its cable or Wi-Fi, and the router. The node reconnects by itself"
	}
	if s.IsLostAfterMove() {
		return fmt.Sprintf("this node has a new address, and has not found the others yet. Start them. If they are running, "+
			"open UDP port 1900 in all firewalls, or restart them once with --join %s", s.gossip.addr())
	}
	var names []string
	for _, p := range s.gossip.complainants() {
		if p.cannotReach(s.cfg.ID) {
			names = append(names, p.meta.name)
		}
	}
	if self := s.gossip.selfPeer(); len(names) > 0 {
		return fmt.Sprintf("%s cannot reach this node at %s, so it gets no changes: open its --peer port %d (TCP) and its --gossip port %d (TCP and UDP) in its firewall",
			strings.Join(names, ", "), self.host(), self.meta.peerPort, self.gossipPort())
	}
	return ""
}

// dialBackField marks the refusal of a node that cannot be dialed.
const dialBackField = "advertise"

// dialBack returns an error with advice if this node cannot reach one that asks to join. Otherwise
// that node would become a member that never gets the log.
func (s *localNode) dialBack(ctx context.Context, n state.RegisterNode) error {
	p, _ := s.gossip.table.get(n.ID)
	port, err := portOf(n.Peer)
	if err != nil || !ipOf(n.Gossip).IsValid() {
		return state.Errorf(state.Invalid, "the record has no valid addresses")
	}
	p.meta.id, p.meta.peerPort, p.gossip, p.route.caller = n.ID, port, n.Gossip, transport.CallerIP(ctx)
	r := s.check(ctx, p)
	if r.passed() {
		if r.host != ipOf(p.gossip) {
			s.gossip.dialFailed(string(n.ID))
		}
		return nil
	}
	blocked := "ports " + p.ports()
	switch {
	case !r.gossipBlocked:
		blocked = fmt.Sprintf("port %d (TCP)", port)
	case r.host.IsValid():
		blocked = fmt.Sprintf("port %d (TCP and UDP)", p.gossipPort())
	}
	cure := "open the " + blocked + " in its firewall"
	if from := p.route.caller; !r.host.IsValid() && !from.IsLoopback() && !slices.Contains(p.announced(), from) {
		cure = fmt.Sprintf("its connections come from %s. If that address in --advertise is wrong, correct it. "+
			"If it runs in a container, in a virtual machine or behind a router, use the host's network, or forward the ports %s to it", from, p.ports())
	}
	s.dialBackWarnings.Do(func() {
		s.log.Warn("a node asks to join, but cannot be reached", "other", n.Name, "address", ipOf(p.gossip), "blocked", blocked)
	})
	return &state.Error{Kind: state.Busy, Field: dialBackField,
		Msg: fmt.Sprintf("the mesh cannot reach this node at %s: %s. It joins as soon as it can be reached", ipOf(p.gossip), cure)}
}
