package cluster

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	autopilot "github.com/hashicorp/raft-autopilot"

	"malla/cluster/state"
)

// maxTrailing is how many entries a node's log may lag behind the leader's while the node counts as
// healthy.
const maxTrailing = 1000

// A voterManager tracks which nodes vote. On the leader it also chooses them.
type voterManager struct {
	*leaderClient
	members       *membership
	defaultPolicy voterPolicy // used until the mesh has settings
	voterReady    atomic.Bool // see Seated

	clockReadings sync.Map // state.NodeID -> last reading of its clock
}

func newVoterManager(members *membership) *voterManager {
	t := members.cfg.Timing
	return &voterManager{
		leaderClient:  members.leaderClient,
		members:       members,
		defaultPolicy: voterPolicy{maxVoters: members.cfg.Voters, stable: t.Stable, lost: t.Lost},
	}
}

// policy returns the voter policy under the current mesh settings.
func (c *voterManager) policy() voterPolicy {
	e := c.defaultPolicy
	if s, agreed := c.cfg.State.View().Settings(); agreed {
		e.maxVoters = s.Voters
	}
	return e
}

// runAutopilot runs autopilot while this node is the leader. It monitors node health and promotes
// and demotes voters according to [voterPolicy]. Each term gets a new autopilot, so its timers
// start from zero.
func (c *voterManager) runAutopilot(ctx context.Context) {
	c.gossip.clockOff.Store(false) // the leader's clock is the reference
	c.clock.behind.Store(0)
	c.clock.trusted.Store(false) // until the other nodes have reported theirs
	v := &autopilotDelegate{c: c, ctx: ctx, responses: map[raft.ServerID]pollResponse{}, polledAt: map[state.NodeID]time.Time{}}
	defer v.slowPolls.Wait()
	defer context.AfterFunc(ctx, v.endIdle)()
	newPilot := func() *autopilot.Autopilot {
		return autopilot.New(autopilotRaft{c.raft.raft(), c}, v,
			autopilot.WithLogger(newHCLog(c.log)), autopilot.WithPromoter(v),
			autopilot.WithUpdateInterval(c.cfg.Timing.Vote), autopilot.WithReconcileInterval(c.cfg.Timing.Vote/2))
	}
	pilot := newPilot()
	pilot.Start(ctx)
	c.promoteFirstVoters(ctx, newPilot(), v) // ComputeState must not be called on a running autopilot
	<-pilot.Stop()
}

// An autopilotDelegate implements [autopilot.ApplicationIntegration] and [autopilot.Promoter].
type autopilotDelegate struct {
	c   *voterManager
	ctx context.Context // ends with this node's leadership

	slowPolls sync.WaitGroup

	mu        sync.Mutex // guards the fields below
	responses map[raft.ServerID]pollResponse
	polledAt  map[state.NodeID]time.Time
	sent      uint64 // sequence number of Raft's requests at the last poll
	idle      idleState
	healthy   bool // all nodes were healthy at the last check
}

// pollResponse is a node's last response to a poll.
type pollResponse struct {
	logStatus
	at time.Time
}

var (
	_ autopilot.ApplicationIntegration = (*autopilotDelegate)(nil)
	_ autopilot.Promoter               = (*autopilotDelegate)(nil)
)

// AutopilotConfig returns the health thresholds. Dead nodes are never removed, because failures
// must not shrink the quorum. How long a node must be healthy before it votes is up to
// [voterPolicy].
func (v *autopilotDelegate) AutopilotConfig() *autopilot.Config {
	return &autopilot.Config{
		CleanupDeadServers:   false,
		LastContactThreshold: 2*v.c.cfg.Timing.Raft + v.pollInterval(),
		MaxTrailingLogs:      maxTrailing,
	}
}

// KnownServers returns the nodes in the Raft configuration that gossip knows.
func (v *autopilotDelegate) KnownServers() map[raft.ServerID]*autopilot.Server {
	statuses := map[MemberState]autopilot.NodeStatus{Alive: autopilot.NodeAlive, Dead: autopilot.NodeFailed, Left: autopilot.NodeLeft}
	all := map[raft.ServerID]*autopilot.Server{}
	for id := range v.c.raft.roles() {
		if p, ok := v.c.gossip.table.get(id); ok {
			all[raft.ServerID(id)] = &autopilot.Server{
				ID: raft.ServerID(id), Name: p.meta.name, Address: raft.ServerAddress(id),
				NodeStatus: statuses[p.state], IsLeader: id == v.c.cfg.ID,
			}
		}
	}
	return all
}

// FetchServerStats polls the nodes for their log status. It includes nodes that accept entries
// although gossip considers them dead, because the fault may be this node's. If a node does not
// respond in time, its last response is reused and ages, so a busy node does not become unhealthy
// at once.
func (v *autopilotDelegate) FetchServerStats(ctx context.Context, servers map[raft.ServerID]*autopilot.Server) map[raft.ServerID]*autopilot.ServerStats {
	var wg sync.WaitGroup
	for id, slow := range v.nodesToPoll(servers) {
		if !slow {
			wg.Go(func() { v.poll(ctx, id) })
			continue
		}
		v.slowPolls.Go(func() { // autopilot's own deadline is shorter than some round trips; the next check uses the response
			ctx, cancel := context.WithTimeout(v.ctx, v.c.cfg.Timing.distantTimeout()/2)
			defer cancel()
			v.poll(ctx, id)
		})
	}
	wg.Wait()
	all := map[raft.ServerID]*autopilot.ServerStats{}
	v.mu.Lock()
	defer v.mu.Unlock()
	for id := range servers {
		stats := &autopilot.ServerStats{LastContact: -1} // never responded
		if h, ok := v.responses[id]; ok {
			accepted, _ := v.c.raft.announcer.progress(h.Term, state.NodeID(id))
			stats = &autopilot.ServerStats{LastContact: h.Contact + time.Since(h.at), LastTerm: h.Term, LastIndex: max(h.Index, accepted)}
			if v.isSlow(state.NodeID(id)) { // autopilot has one threshold for all nodes
				stats.LastContact = max(0, stats.LastContact-4*v.c.cfg.Timing.distantTimeout())
			}
		}
		all[id] = stats
	}
	return all
}

// poll asks a node for its log status, and records the response.
func (v *autopilotDelegate) poll(ctx context.Context, id state.NodeID) {
	s, err := v.c.logStatusOf(ctx, id)
	if err != nil {
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.responses[raft.ServerID(id)] = pollResponse{s, time.Now()}
	if s.Clock != 0 {
		v.c.clockReadings.Store(id, clockReading{time.Unix(0, s.Clock), time.Now()})
	}
}

// CalculatePromotionsAndDemotions applies the voter policy. It never proposes a new leader: only a
// node that is stopping transfers leadership (raft #696).
func (v *autopilotDelegate) CalculatePromotionsAndDemotions(_ *autopilot.Config, s *autopilot.State) autopilot.RaftChanges {
	now, view := time.Now(), v.c.cfg.State.View()
	roles := v.c.raft.roles() // newer than s; a current voter must not be promoted again
	var nodes []candidate
	for _, srv := range s.Servers {
		id := state.NodeID(srv.Server.ID)
		if roles[id] == "" {
			continue
		}
		rec, known := view.Node(id)
		p, _ := v.c.gossip.table.get(id)
		nodes = append(nodes, candidate{
			id: id, zone: rec.Zone, votes: roles[id] == Voter, leads: id == v.c.cfg.ID,
			healthy: srv.Health.Healthy, since: now.Sub(srv.Health.StableSince),
			eligible: known && rec.DrainingAt.IsZero() && mayVote(p.load), convertOnly: rec.ConvertOnly,
		})
	}
	var changes autopilot.RaftChanges
	promote, demote := v.c.policy().changes(nodes)
	for _, id := range promote {
		changes.Promotions = append(changes.Promotions, raft.ServerID(id))
	}
	for _, id := range demote {
		changes.Demotions = append(changes.Demotions, raft.ServerID(id))
	}
	return changes
}

// FilterFailedServerRemovals prevents all removals.
func (v *autopilotDelegate) FilterFailedServerRemovals(*autopilot.Config, *autopilot.State, *autopilot.FailedServers) *autopilot.FailedServers {
	return &autopilot.FailedServers{}
}

// RemoveFailedServer removes nothing: see AutopilotConfig.
func (v *autopilotDelegate) RemoveFailedServer(*autopilot.Server) {}

// NotifyState is called after each health check. It evaluates what the other nodes reported about
// this one.
func (v *autopilotDelegate) NotifyState(s *autopilot.State) {
	v.c.clock.trusted.Store(v.c.ClockError() == nil)
	v.stepDownIfUnreachable()
	v.updateIdle(s)
}

// GetServerExt adds nothing to a server.
func (v *autopilotDelegate) GetServerExt(*autopilot.Config, *autopilot.ServerState) any { return nil }

// GetStateExt adds nothing to the state.
func (v *autopilotDelegate) GetStateExt(*autopilot.Config, *autopilot.State) any { return nil }

// GetNodeTypes assigns no node types: voters are chosen afresh at each check.
func (v *autopilotDelegate) GetNodeTypes(*autopilot.Config, *autopilot.State) map[raft.ServerID]autopilot.NodeType {
	return nil
}

// IsPotentialVoter returns true for every node.
func (v *autopilotDelegate) IsPotentialVoter(autopilot.NodeType) bool { return true }

// autopilotRaft wraps Raft for autopilot, and promotes or demotes only nodes that are still in the
// configuration. Autopilot's state may predate a removal, and Raft would then add the node again.
type autopilotRaft struct {
	*raft.Raft
	c *voterManager
}

// AddVoter promotes a nonvoter.
func (b autopilotRaft) AddVoter(id raft.ServerID, addr raft.ServerAddress, _ uint64, _ time.Duration) raft.IndexFuture {
	return b.change(id, Nonvoter, func() raft.IndexFuture { return b.Raft.AddVoter(id, addr, 0, tryTimeout) })
}

// DemoteVoter demotes a voter.
func (b autopilotRaft) DemoteVoter(id raft.ServerID, _ uint64, _ time.Duration) raft.IndexFuture {
	return b.change(id, Voter, func() raft.IndexFuture { return b.Raft.DemoteVoter(id, 0, tryTimeout) })
}

// change runs ask if the node still has the role from, and waits up to rpcTimeout for the commit.
func (b autopilotRaft) change(id raft.ServerID, from Role, ask func() raft.IndexFuture) raft.IndexFuture {
	b.c.members.changes.Lock()
	defer b.c.members.changes.Unlock()
	if role := b.c.raft.roles()[state.NodeID(id)]; role != from {
		return doneFuture{err: fmt.Errorf("node %s is no longer a %s", id, from)}
	}
	ctx, cancel := context.WithTimeout(b.c.ctx, rpcTimeout)
	defer cancel()
	var future raft.IndexFuture
	err := await(ctx, func() raft.Future { future = ask(); return future })
	if err != nil {
		return doneFuture{err: err}
	}
	return doneFuture{index: future.Index()}
}

// doneFuture is a completed raft.IndexFuture.
type doneFuture struct {
	index uint64
	err   error
}

// Error implements raft.Future.
func (f doneFuture) Error() error { return f.err }

// Index implements raft.IndexFuture.
func (f doneFuture) Index() uint64 { return f.index }
