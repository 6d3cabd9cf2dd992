package cluster

import (
	"time"

	"github.com/hashicorp/raft"
	autopilot "github.com/hashicorp/raft-autopilot"

	"malla/cluster/state"
)

// In an idle mesh the leader sends heartbeats and polls nodes less often, so that machines can
// sleep. Followers keep their election timeout, so a dead leader is replaced just as quickly.

const (
	// idleHeartbeatFactor multiplies the heartbeat interval while idle. The longest interval is
	// then 0.6 of a follower's election timeout.
	idleHeartbeatFactor = 3
	// idlePollFactor is the poll interval while idle, in election timeouts.
	idlePollFactor = 4
	// idleMaxCPU is the CPU load at which a node no longer counts as idle. A node that is too busy
	// to respond should be polled again soon.
	idleMaxCPU = 0.5
)

// An idleState tracks how long the mesh has been idle during one leadership.
type idleState struct {
	index uint64    // of the state
	since time.Time // when the index last changed, or a node was busy or unhealthy
	on    bool
}

// update recomputes whether the mesh is idle, and reports whether that changed.
func (r *idleState) update(index uint64, calm bool, after time.Duration, now time.Time) bool {
	if index != r.index || !calm {
		r.index, r.since = index, now
	}
	was := r.on
	r.on = now.Sub(r.since) >= after
	return r.on != was
}

// updateIdle checks whether the mesh is idle and adjusts the heartbeat interval.
func (v *autopilotDelegate) updateIdle(s *autopilot.State) {
	healthy, view := true, v.c.cfg.State.View()
	for id, server := range s.Servers {
		healthy = healthy && (server.Health.Healthy || view.IsConvertOnly(state.NodeID(id)))
	}
	calm := healthy
	for _, p := range v.c.gossip.table.livePeers() {
		calm = calm && p.load.CPU < idleMaxCPU
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.healthy = healthy
	if v.idle.update(v.c.cfg.State.Index(), calm, v.c.cfg.Timing.Rest, time.Now()) && v.ctx.Err() == nil {
		v.c.raft.idle.Store(v.idle.on)
		v.c.tuneRaft()
	}
}

// pollInterval returns the minimum time between polls of a nearby node, which is 0 unless the mesh is idle.
func (v *autopilotDelegate) pollInterval() time.Duration {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.idle.on {
		return idlePollFactor * v.c.cfg.Timing.Raft
	}
	return 0
}

// nodesToPoll returns the nodes that were not polled recently, and for each whether it is slow. A slow
// node is polled rarely, unless some node is unhealthy.
func (v *autopilotDelegate) nodesToPoll(servers map[raft.ServerID]*autopilot.Server) (slow map[state.NodeID]bool) {
	nodes, near, far := v.activeFollowers(), v.pollInterval(), v.c.cfg.Timing.distantTimeout()/2
	for id := range servers {
		nodes[state.NodeID(id)] = true
	}
	slow = map[state.NodeID]bool{}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.healthy {
		far *= 4
	}
	for id := range nodes {
		pause, isSlow := near, v.isSlow(id)
		if isSlow {
			pause = far
		}
		if time.Since(v.polledAt[id]) >= pause {
			v.polledAt[id], slow[id] = time.Now(), isSlow
		}
	}
	return slow
}

// isSlow reports whether another node gets the time of a distant one.
func (v *autopilotDelegate) isSlow(id state.NodeID) bool {
	p, _ := v.c.gossip.table.get(id)
	return id != v.c.cfg.ID && v.c.isSlow(p)
}

// endIdle ends idle mode when leadership ends, because a follower needs the normal timeout.
func (v *autopilotDelegate) endIdle() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.c.raft.idle.Store(false)
	v.c.tuneRaft()
}

// tuneRaft sets Raft's timeouts for this node's current role. A leader does not use them to wait,
// but sends heartbeats at a tenth to a fifth of that interval.
func (s *localNode) tuneRaft() {
	leads := false
	err := s.raft.reload(func(conf *raft.ReloadableConfig) {
		if s.raft.filter.open.Load() != allowAll {
			return // it is rejoining and must not start elections
		}
		patience := s.electionTimeout()
		if leads = s.raft.raft().State() == raft.Leader; leads {
			patience = s.cfg.Timing.Raft
			if s.raft.idle.Load() && s.cfg.Timing.Network != WAN {
				patience *= idleHeartbeatFactor
			}
		}
		conf.HeartbeatTimeout, conf.ElectionTimeout = patience, patience
	})
	if err != nil {
		s.log.Warn("could not change the heartbeat interval", "err", err)
	}
	if leads && s.patient.Load() {
		s.raft.raft().VerifyLeader() // ends the first wait for a heartbeat, which may be longer than the lease
	}
}
