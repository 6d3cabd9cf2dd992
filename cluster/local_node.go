package cluster

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"

	"golang.org/x/time/rate"

	"malla/cluster/raftlog"
	"malla/cluster/state"
	"malla/cluster/transport"
)

// A localNode holds what all parts of a Cluster share: the configuration, gossip and Raft.
type localNode struct {
	cfg    Config
	log    *slog.Logger
	gossip *gossip
	raft   *raftNode
	disk   *raftlog.Disk // of the log
	lead   *leadership
	clock  clock

	offline offlineState
	patient atomic.Bool // a voter is distant, so this node waits longer for its leader

	joinRefusal      atomic.Pointer[string] // why the mesh cannot dial this node, if that kept it from joining
	dialBackWarnings rate.Sometimes

	ctx             context.Context // of the background loops; canceled by Close
	cancel          context.CancelFunc
	fatal           chan error
	notMemberReason atomic.Pointer[string] // why this node is not considered a member; nil if it is, as far as it knows
}

// open opens the files on disk and binds the gossip address. On error, nothing is left open.
func (s *localNode) open() (err error) {
	if s.disk, err = s.cfg.openDisk(); err != nil {
		return err
	}
	if s.gossip, err = openGossip(&s.cfg); err != nil {
		return err
	}
	s.gossip.disk = s.disk
	if err := s.openLog(); err != nil {
		return errors.Join(err, s.gossip.close())
	}
	s.gossip.updateMeta(func(m *meta) { m.generation, m.forced = s.raft.generation.Load(), s.raft.claim == forced })
	s.raft.fsm.configured = s.gossip.table.changed.notify
	s.lead = newLeadership(s.cfg.ID, s.log, s.gossip.table.changed)
	s.lead.roleChanged, s.raft.patience = s.tuneRaft, s.patienceOf
	s.lead.resigned = func(term uint64) { s.raft.filter.lastLeader.record(s.cfg.ID, term) }
	s.cfg.Link.SetResolver(directory{s}.address)
	s.cfg.Link.Observe(transport.Observer{DialFailed: s.gossip.dialFailed, Accepted: s.gossip.accepted})
	s.patient.Store(s.cfg.Timing.Network == WAN)
	s.cfg.Link.Admit(transport.Admission{Key: directory{s}.keyOf, Member: directory{s}.isMember})
	return nil
}

// openLog opens the log, or only locks it if --rejoin may move it aside.
func (s *localNode) openLog() error {
	anew, err := s.cfg.needsNewLog(len(s.gossip.known.all()) > 0)
	if err != nil {
		return err
	}
	if s.raft, err = newRaftNode(&s.cfg, s.disk, s.fail); err != nil {
		return err
	}
	if anew {
		return s.raft.lockLog(&s.cfg)
	}
	return s.raft.open(&s.cfg, s.disk)
}

// Fatal delivers the error that keeps this node from continuing, such as a name conflict or a
// damaged log. The caller must then close everything and exit, or restart if the error is
// [ErrRestart].
func (s *localNode) Fatal() <-chan error { return s.fatal }

// fail reports a fatal error. Only the first is kept, since later ones follow from it.
func (s *localNode) fail(err error) {
	select {
	case s.fatal <- err:
		if _, planned := err.(restartError); !planned && !(s.cfg.ConvertOnly && errors.Is(err, ErrRemoved)) { // it may go on as a helper
			s.log.Error("this node cannot continue", "err", err)
		}
	default:
	}
}

// GossipAddr returns the address that other nodes can use in Config.Join.
func (s *localNode) GossipAddr() string { return s.gossip.addr() }

// isMeshMember reports whether this node is in the Raft configuration.
func (s *localNode) isMeshMember() bool { return s.raft.roles()[s.cfg.ID] != "" }

// hasOtherMembers reports whether the Raft configuration contains another node. A node removed from
// a mesh of two has a configuration of one node that is not itself.
func (s *localNode) hasOtherMembers() bool {
	roles := s.raft.roles()
	return len(roles) > 1 || len(roles) == 1 && roles[s.cfg.ID] == ""
}

// nameOf returns a node's name, or its ID if it has no record yet.
func (s *localNode) nameOf(id state.NodeID) string {
	if n, ok := s.cfg.State.View().Node(id); ok {
		return n.Name
	}
	return string(id)
}

// isAlive reports whether gossip considers a node alive.
func (s *localNode) isAlive(id state.NodeID) bool {
	p, ok := s.gossip.table.get(id)
	return ok && p.state == Alive
}

// canAck reports whether a node can acknowledge entries, as far as this node knows: it is alive and
// can be reached, and its log is writable.
func (s *localNode) canAck(id state.NodeID) bool {
	if s.lacksLog(id) {
		return false
	}
	if id == s.cfg.ID {
		return s.Halted() == nil
	}
	p, _ := s.gossip.table.get(id)
	return p.state == Alive && !p.load.LogHalted
}

// Roles returns the role of every node in the Raft configuration, including dead ones.
func (s *localNode) Roles() map[state.NodeID]Role {
	roles := s.raft.roles()
	if leader, ok := s.Leader(); ok {
		roles[leader] = Leader
	}
	return roles
}

// SetBuilds gossips a number that tells this node's builds of its encoders from other builds.
func (s *localNode) SetBuilds(builds uint64) {
	s.gossip.updateMeta(func(m *meta) { m.builds = builds })
}

// SetCards is like [Cluster.SetBuilds] for this node's graphics cards.
func (s *localNode) SetCards(cards uint64) {
	s.gossip.updateMeta(func(m *meta) { m.cards = cards })
}

// Members returns all nodes known through gossip, including this one, sorted by name. The data is a
// hint and may be seconds old.
func (s *localNode) Members() []Member {
	all := s.gossip.table.members(s.gossip.suspectAfter())
	roles := s.raft.roles()
	leader, _ := s.Leader()
	for i := range all {
		all[i].Role = roles[all[i].ID]
		if s.cfg.Timing.Network == WAN && all[i].Zone != s.cfg.Zone {
			all[i].Connection.Distant = true
		}
		if all[i].ID == leader {
			all[i].Role = Leader
		}
	}
	s.markUnreachable(all)
	return all
}

// Changed returns a channel that is closed when a node comes or goes or the leader changes. To miss
// no change, get the channel before reading the state.
func (s *localNode) Changed() <-chan struct{} { return s.gossip.table.changed.wait() }
