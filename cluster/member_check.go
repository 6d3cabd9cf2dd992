package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"golang.org/x/time/rate"

	"malla/cluster/state"
)

// A memberCheck checks that this node is still a member of its mesh and that no other process uses
// its ID.
type memberCheck struct {
	*leaderClient
	members *membership
	run     string // see [processInfo]
}

// watch stops this node when it learns that it was removed or that another process has its ID. It
// also warns about nodes that gossip but are not members.
//
// A removed node no longer hears from a leader, and its old log, which still lists it as a member,
// does not say why. So while it has no leader it asks the members it can see. Only the answer of a
// leader with a quorum counts; a lagging node or a mesh that needs this node's vote gives none. A
// single-node mesh cannot have been removed and does not ask; see [joiner.checkOwnMesh].
func (b *memberCheck) watch(ctx context.Context) {
	warned := map[state.NodeID]bool{}
	noise := rate.Sometimes{First: 1, Interval: 10 * time.Minute}
	for {
		changed := b.Changed()
		if _, led := b.Leader(); !led && b.hasOtherMembers() {
			if err := b.checkMembership(ctx); errors.Is(err, ErrRemoved) {
				b.fail(err)
				return
			} else if err != nil {
				b.log.Debug("could not check whether this node is in the mesh", "err", err)
			}
			if why := b.foreignMeshWarning(); why != "" {
				noise.Do(func() { b.log.Warn(why) })
			}
		}
		if err := b.checkAccidentalMesh(ctx, 3*b.cfg.Timing.Meet); err != nil {
			b.fail(err)
			return
		}
		b.checkDuplicateID(ctx)
		b.warnOfNonMembers(warned)
		select {
		case <-time.After(b.cfg.Timing.Join/2 + rand.N(b.cfg.Timing.Join)):
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// ErrRemoved means that this node left its mesh or was removed. Restarting it with the same data
// directory will not help.
var ErrRemoved = errors.New("this node is not in the mesh any more")

// errLeft is returned when the data directory records that the node left.
var errLeft = fmt.Errorf("%w: it left its mesh permanently, or was removed from it; to add it as a new node, start it with an empty data directory", ErrRemoved)

// meshPeers returns the live nodes that claim to be in a mesh. known are members of this node's
// mesh, except those that have since moved to a recovered one. strangers may belong to another mesh
// with the same secret: a node started with an empty data directory creates such a mesh, knows
// nobody, and would reject every node.
func (s *localNode) meshPeers() (known, strangers []peer) {
	view, roles, own := s.cfg.State.View(), s.raft.roles(), s.raft.generation.Load()
	for _, p := range s.gossip.table.livePeers() {
		if !p.meta.joined || p.meta.id == s.cfg.ID || p.meta.generation < own {
			continue
		}
		if _, ok := view.Node(p.meta.id); !ok && roles[p.meta.id] == "" {
			strangers = append(strangers, p)
		} else if p.meta.generation == own {
			known = append(known, p)
		}
	}
	return known, strangers
}

// foreignMeshWarning returns a message for the user if, for some time, this node has seen only
// nodes of an unknown mesh. Otherwise it returns "".
func (s *localNode) foreignMeshWarning() string {
	known, strangers := s.meshPeers()
	if len(known) > 0 {
		return ""
	}
	for _, p := range strangers {
		if time.Since(p.since) > 3*s.cfg.Timing.Meet { // known nodes may still be starting
			if p.meta.generation > s.raft.generation.Load() {
				return fmt.Sprintf(
					"this node is waiting for the nodes of its mesh, but sees only node %s, which is in a mesh that was recovered or restored from a backup. "+
						"If that mesh replaces this one, start this node once with --rejoin, which keeps its files; otherwise stop that node", p.meta.name)
			}
			return fmt.Sprintf(
				"this node is waiting for the nodes of its mesh, but sees only node %s, which it does not know: that node belongs to another mesh with the same secret, or joined while this node was offline. "+
					"If that node was started with an empty data directory by mistake, stop it; only if this node was removed from its mesh, start it with an empty data directory to add it as a new node",
				p.meta.name)
		}
	}
	return ""
}

var errNobodyToAsk = errors.New("no known node of this mesh is reachable")

// checkMembership asks a known live member whether this node is still a member. It returns
// [ErrRemoved] if not, and another error if it gets no answer.
func (b *memberCheck) checkMembership(ctx context.Context) error {
	members, _ := b.meshPeers()
	if len(members) == 0 {
		return errNobodyToAsk
	}
	ask := members[rand.IntN(len(members))]
	ctx, cancel := context.WithTimeout(ctx, 3*tryTimeout)
	defer cancel()
	_, err := b.call(ctx, ask.meta.id, pathBelong, nil)
	if !errors.Is(err, state.ErrNotFound) {
		return err
	}
	// That node may have been recovered while this one was paused. The first sync makes it refute
	// what this node knows about it, and the second fetches the news.
	for range 2 {
		b.gossip.join([]string{ask.gossip})
	}
	if now, _ := b.gossip.table.get(ask.meta.id); now.meta.generation > ask.meta.generation {
		return errRecovered(now.meta.generation)
	}
	why := fmt.Sprintf(
		"the mesh of node %s does not know this node: it was removed, or its data directory belongs to another mesh; to add it as a new node, start it with an empty data directory",
		ask.meta.name)
	b.setNotMember(why)
	return errors.Join(b.markRemoved(), fmt.Errorf("%w: %s", ErrRemoved, why))
}

// markRemoved records the removal on disk for the next start, but only if this node's own log
// confirms it. Otherwise the node may have asked a mesh that it never belonged to.
func (b *memberCheck) markRemoved() error {
	if len(b.raft.roles()) == 0 || b.isMeshMember() {
		return nil
	}
	return writeJoinStatus(b.cfg.Dir, left)
}

// serveIsMember answers a node that asks whether it is a member.
func (b *memberCheck) serveIsMember(ctx context.Context, from state.NodeID, _ []byte) (state.Result, error) {
	if !b.isMeshMember() {
		return state.Result{}, errNoLeader
	}
	return b.atLeader(ctx, pathKnows, []byte(from), b.members.serveKnows)
}

// warnOfNonMembers warns about nodes that were removed or belong to another mesh with the same
// secret. They gossip with this mesh but share no data with it.
func (b *memberCheck) warnOfNonMembers(warned map[state.NodeID]bool) {
	if b.Ready() != nil {
		return // this node's state may be stale
	}
	view, roles := b.cfg.State.View(), b.raft.roles()
	for _, p := range b.gossip.table.livePeers() {
		id := p.meta.id
		_, known := view.Node(id)
		if p.meta.generation != b.raft.generation.Load() { // see [memberCheck.warnOfGenerations]: its disk may hold the only copy of some data
			continue
		}
		if known || roles[id] != "" || !p.meta.joined || warned[id] || time.Since(p.since) < 3*b.cfg.Timing.Meet { // its record may not have arrived yet
			continue
		}
		warned[id] = true
		b.log.Warn("a node has the secret of this mesh but is not in it: it was removed, or belongs to another mesh; stop it, or, if nothing on it is needed, start it with an empty data directory",
			"stranger", p.meta.name, "id", id, "gossip", p.gossip)
	}
}

// awaitLeader gives a restarted node a moment to hear from its leader, or to learn that it was
// removed, before it announces itself as a member.
func (b *memberCheck) awaitLeader(ctx context.Context) {
	if !b.raft.hadState {
		return
	}
	patience := time.After(discoveryTimeout)
	for {
		changed := b.Changed()
		if _, led := b.Leader(); led {
			return
		}
		select {
		case <-changed:
		case <-patience:
			return
		case <-ctx.Done():
			return
		}
	}
}
