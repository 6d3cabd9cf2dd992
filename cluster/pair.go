package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"malla/cluster/state"
)

// In a mesh of two voters, nothing is committed without both. So neither can remove the other once
// it is gone, but each has every change, and a [Recovery] of either loses none.

// partner returns the other node if the mesh consists of exactly two voters, and otherwise "".
func (s *localNode) partner() state.NodeID {
	roles := s.countedRoles()
	if len(roles) == 2 && countVoters(roles) == 2 && roles[s.cfg.ID] == Voter {
		for id := range roles {
			if id != s.cfg.ID {
				return id
			}
		}
	}
	return ""
}

// pairAdvice returns the end of an error message if the other one of two nodes is down.
func (s *localNode) pairAdvice() string {
	if other := s.partner(); other == "" || s.isAlive(other) {
		return ""
	}
	return ". Start the other one of its two nodes, or, if it is gone for good, run malla nodes shrink --data DIR on this machine, but never for both"
}

// LostPartner returns the other one of two nodes after making sure that it does not answer. In any
// other case the error has kind Conflict.
func (c *Cluster) LostPartner(ctx context.Context) (state.NodeID, error) {
	other := c.partner()
	switch nodes := len(c.countedRoles()); {
	case c.cfg.State.View().IsConvertOnly(c.cfg.ID):
		return "", state.Errorf(state.Conflict, "this node only converts and has no files: run this on the storage node that is left")
	case nodes == 1:
		return "", state.Errorf(state.Conflict, "this mesh has only one node already")
	case other == "":
		return "", state.Errorf(state.Conflict, "this is safe only in a mesh of exactly two nodes that both vote, and this one has %d nodes: "+
			"use malla nodes forget while most of them run, or else see malla recover --help", nodes)
	}
	for patience := time.After(c.cfg.Timing.Lost / 2); ; { // gossip needs a few seconds to notice a crash
		changed := c.Changed()
		try, cancel := context.WithTimeout(ctx, tryTimeout)
		_, err := c.logStatusOf(try, other)
		cancel()
		running := state.Errorf(state.Conflict, "%s is running: stop it first", c.nameOf(other))
		switch p, _ := c.gossip.table.get(other); {
		case p.meta.generation > c.raft.generation.Load():
			return "", state.Errorf(state.Conflict, "%v", errRecovered(p.meta.generation))
		case err == nil:
			return "", running
		case !c.isAlive(other):
			return other, ctx.Err()
		}
		select {
		case <-changed:
		case <-patience:
			return "", running
		case <-ctx.Done():
			return "", ctx.Err()
		}
	}
}

// RecoveredState returns the state that a [Recovery] of this node would start from: with every
// entry of the log, also those that it does not know to be committed.
func (c *Cluster) RecoveredState() (*state.View, error) {
	current := c.cfg.State.View()
	last, err := c.raft.log.LastIndex()
	if err != nil {
		return nil, fmt.Errorf("read the log: %w", err)
	}
	var copied *state.State // only if needed, since it doubles the memory
	for index := current.Index() + 1; index <= last; index++ {
		var entry raft.Log
		if err := c.raft.log.GetLog(index, &entry); errors.Is(err, raft.ErrLogNotFound) {
			continue // a snapshot covers it, and it did not change the state
		} else if err != nil {
			return nil, fmt.Errorf("read the log: entry %d: %w", index, err)
		}
		if entry.Type != raft.LogCommand {
			continue
		}
		if copied == nil {
			if copied, err = copyState(c.cfg.State); err != nil {
				return nil, err
			}
		}
		if index > copied.Index() {
			if _, err := copied.ApplyAll(index, entry.Data); err != nil {
				return nil, fmt.Errorf("read the log: entry %d: %w", index, err)
			}
		}
		current = copied.View()
	}
	return current, nil
}

func copyState(from *state.State) (*state.State, error) {
	r, w := io.Pipe()
	defer r.Close()
	go func() { w.CloseWithError(from.Snapshot().Write(w)) }()
	copied := state.New()
	return copied, copied.Restore(r)
}
