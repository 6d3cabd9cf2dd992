package cluster

import (
	"context"
	"log/slog"
	"time"

	"github.com/hashicorp/raft"

	"malla/cluster/state"
)

// An outage records that a node does not respond to this node, the leader.
type outage struct {
	term  uint64 // in which it was logged
	since time.Time
}

// logOutages logs one line when a node stops responding to the leader, and one when it responds
// again. Raft would log every attempt, several times a second.
func (c *voterManager) logOutages(ctx context.Context) {
	observed := make(chan raft.Observation, 64)
	observer := raft.NewObserver(observed, false, func(o *raft.Observation) bool {
		switch o.Data.(type) {
		case raft.FailedHeartbeatObservation, raft.ResumedHeartbeatObservation:
			return true
		}
		return false
	})
	r := c.raft.raft()
	r.RegisterObserver(observer)
	defer r.DeregisterObserver(observer)
	told := map[raft.ServerID]outage{}
	for {
		select {
		case o := <-observed:
			switch o := o.Data.(type) {
			case raft.FailedHeartbeatObservation:
				_, term := c.lead.ownTermNumber()
				if told[o.PeerID].term != term && c.logOutage(state.NodeID(o.PeerID), o.LastContact) {
					told[o.PeerID] = outage{term, o.LastContact}
				}
			case raft.ResumedHeartbeatObservation:
				if s, was := told[o.PeerID]; was {
					delete(told, o.PeerID)
					c.log.Info("a node answers again", "silent", c.nameOf(state.NodeID(o.PeerID)),
						"id", o.PeerID, "for", time.Since(s.since).Round(time.Second))
				}
			}
		case <-ctx.Done():
			return
		}
	}
}

// logOutage logs that a node has not responded since the given time, unless the outage is still
// brief, and reports whether it did. Gossip takes some seconds to detect a dead node; a node that
// still gossips after that has a blocked port.
func (c *voterManager) logOutage(id state.NodeID, since time.Time) bool {
	p, _ := c.gossip.table.get(id)
	level, why, patience := slog.LevelWarn, "a node does not answer any more", 4*c.electionTimeout()
	switch p.state {
	case Left:
		level, why = slog.LevelInfo, "a node was stopped"
	case Alive:
		why, patience = "a node does not answer although its gossip is heard: can its --peer port be reached from here?", 20*c.electionTimeout()
	}
	if p.state != Alive && c.cfg.State.View().IsConvertOnly(id) {
		level, why = slog.LevelInfo, "a convert-only node is off"
	}
	if time.Since(since) < patience {
		return false
	}
	c.log.Log(context.Background(), level, why, "silent", c.nameOf(id), "id", id, "since", since.Format(time.TimeOnly))
	return true
}
