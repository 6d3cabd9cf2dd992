package cluster

import (
	"context"
	"sync"
	"time"

	autopilot "github.com/hashicorp/raft-autopilot"

	"malla/cluster/state"
)

// safeVoters is the number of voters needed to survive the loss of one.
const safeVoters = 3

// needsVoters reports whether the mesh has fewer voters than it could have, up to [safeVoters].
func (e voterPolicy) needsVoters(roles map[state.NodeID]Role) bool {
	return countVoters(roles) < min(safeVoters, e.wanted(len(roles)))
}

func countVoters(roles map[state.NodeID]Role) (n int) {
	for _, role := range roles {
		if role == Voter {
			n++
		}
	}
	return n
}

// promoteFirstVoters promotes the first voters as soon as they are healthy. Until then the mesh
// cannot survive a failure, and autopilot checks only periodically. Nodes that are not promoted
// within a few seconds are left to autopilot.
func (c *voterManager) promoteFirstVoters(ctx context.Context, look *autopilot.Autopilot, v *autopilotDelegate) {
	for ctx.Err() == nil {
		changed := c.Changed()
		var again <-chan time.Time
		if roles := c.countedRoles(); c.policy().needsVoters(roles) && c.hasNewNonvoter(roles) {
			if s, err := look.ComputeState(ctx); err == nil {
				for _, id := range v.CalculatePromotionsAndDemotions(nil, s).Promotions {
					if err := (autopilotRaft{c.raft.raft(), c}).AddVoter(id, s.Servers[id].Server.Address, 0, 0).Error(); err != nil {
						c.log.Debug("could not make the node a voter yet", "id", id, "err", err)
					}
				}
			}
			again = time.After(c.cfg.Timing.Raft / 10)
		}
		select {
		case <-again:
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// hasNewNonvoter reports whether a nonvoter has recently come online.
func (c *voterManager) hasNewNonvoter(roles map[state.NodeID]Role) bool {
	for _, p := range c.gossip.table.livePeers() {
		if roles[p.meta.id] == Nonvoter && time.Since(p.since) < 2*c.cfg.Timing.Stable {
			return true
		}
	}
	return false
}

// VoterReady returns nil once this node has become a voter, or is not needed as one, and the mesh has
// reached its format level. Until then the node should not be announced as ready: a user who starts
// three ready nodes must be able to lose any one, and a user who starts the first must be able to
// run any command. Once nil, the result stays nil. It also becomes nil after Timing.Lost, because a
// node can serve without a vote.
func (c *voterManager) VoterReady() error {
	if c.voterReady.Load() {
		return nil
	}
	if !c.atTargetLevel() {
		return state.Errorf(state.NoLeader, "the nodes are about to agree on their version")
	}
	return state.Errorf(state.NoLeader, "it is about to become a voter, and until then the mesh may not survive the loss of another node")
}

// atTargetLevel reports whether the mesh has reached its target format level.
func (c *voterManager) atTargetLevel() bool {
	view := c.cfg.State.View()
	return view.Level() >= c.targetLevel(view)
}

// awaitVote waits for the conditions of [voterManager.VoterReady].
func (c *voterManager) awaitVote(ctx context.Context) {
	var patience <-chan time.Time
	for !c.hasVoteIfNeeded(ctx) || !c.atTargetLevel() {
		changed := c.Changed()
		if patience == nil && c.isMeshMember() {
			patience = time.After(c.cfg.Timing.Lost)
		}
		select {
		case <-changed:
		case <-time.After(c.cfg.Timing.Raft / 10):
		case <-patience:
			if c.atTargetLevel() { // a pending format level is logged elsewhere
				c.log.Warn("this node did not become a voter, so the mesh survives fewer failures: the leader considers it unhealthy, or runs with a different --voters")
			}
			c.voterReady.Store(true)
			return
		case <-ctx.Done():
			return
		}
	}
	c.voterReady.Store(true)
}

func (c *voterManager) hasVoteIfNeeded(ctx context.Context) bool {
	r := c.raft.raft()
	conf := r.GetConfiguration()
	roles := c.countedRoles()
	self, _ := c.gossip.table.get(c.cfg.ID)
	rec, _ := c.cfg.State.View().Node(c.cfg.ID)
	switch {
	case roles[c.cfg.ID] == "":
		return rec.ConvertOnly
	case roles[c.cfg.ID] == Nonvoter:
		return !c.policy().needsVoters(roles) || !rec.DrainingAt.IsZero() || !mayVote(self.load)
	}
	return r.CommitIndex() >= conf.Index() && c.votersHaveEntry(ctx, roles, conf.Index())
}

// votersHaveEntry reports whether all other live voters have the log up to index. A voter without
// the configuration that promotes this node would neither vote for it nor form a quorum with it.
func (c *voterManager) votersHaveEntry(ctx context.Context, roles map[state.NodeID]Role, index uint64) bool {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.Timing.Raft)
	defer cancel()
	var wg sync.WaitGroup
	know := make(chan bool, len(roles))
	for id, role := range roles {
		if role != Voter || id == c.cfg.ID || !c.canAck(id) {
			continue
		}
		wg.Go(func() {
			s, err := c.logStatusOf(ctx, id)
			know <- err == nil && s.Index >= index
		})
	}
	wg.Wait()
	close(know)
	for yes := range know {
		if !yes {
			return false
		}
	}
	return true
}
