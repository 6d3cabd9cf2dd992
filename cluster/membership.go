package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"malla/cluster/state"
)

// A membership adds and removes nodes on the leader. Other nodes forward such requests over the
// link.
type membership struct {
	*leaderClient
	changes slowLock // one change of the raft configuration at a time
}

// admit handles a join on the leader. It commits the node's record, which fails if a live node has
// the same name, and then adds the node as a nonvoter. [voterManager.runAutopilot] promotes it once
// it is healthy. The call is idempotent.
func (m *membership) admit(ctx context.Context, body []byte) (state.Result, error) {
	var n joinRequest
	if err := json.Unmarshal(body, &n); err != nil || !idPattern.MatchString(string(n.ID)) {
		return state.Result{}, state.Errorf(state.Invalid, "invalid node record")
	}
	if err := checkClock(n.Name, n.At, time.Now()); err != nil {
		return state.Result{}, err
	}
	m.changes.Lock()
	defer m.changes.Unlock()
	result, err := m.register(ctx, n)
	if err != nil {
		return state.Result{}, err
	}
	roles := m.raft.roles()
	if roles[n.ID] != "" {
		return result, nil
	}
	err = await(ctx, func() raft.Future {
		return m.raft.raft().AddNonvoter(raft.ServerID(n.ID), raft.ServerAddress(n.ID), 0, tryTimeout)
	})
	if err != nil {
		return state.Result{}, fmt.Errorf("add node %s: %w", n.ID, err)
	}
	m.log.Info("added a node to the mesh", "joined", n.Name, "id", n.ID, "nodes", len(roles)+1)
	return result, nil
}

// Remove permanently removes a node from the Raft configuration and the replicated state. If the
// node has not returned since the mesh was recovered, the mesh stops waiting for it. Remove may be
// called on any node, and repeatedly. The caller must ensure that the node's data exists elsewhere.
// A running node reports its own removal through Fatal. The error has kind Conflict if the mesh
// would have no quorum without the node.
func (m *membership) Remove(ctx context.Context, id state.NodeID) error {
	ctx, cancel := m.withDefaultTimeout(ctx)
	defer cancel()
	_, known := m.cfg.State.View().Node(id)
	result, err := m.atLeader(ctx, pathRemove, []byte(id), m.remove)
	if errors.Is(err, state.ErrNotFound) && known {
		err = nil // an earlier attempt succeeded, but its response was lost
	}
	if err != nil || id == m.cfg.ID {
		return err // a removed node receives no more entries
	}
	return m.cfg.State.WaitIndex(ctx, result.Index)
}

// remove handles a removal on the leader.
func (m *membership) remove(ctx context.Context, body []byte) (state.Result, error) {
	id := state.NodeID(body)
	m.changes.Lock()
	defer m.changes.Unlock()
	if err := m.canRemove(id); err != nil {
		return state.Result{}, err
	}
	if id == m.cfg.ID {
		if err := m.confirmWithout(ctx, id); err != nil {
			return state.Result{}, err
		}
		// Demoting itself makes this node step down, and the next leader removes it when the caller
		// retries. A leadership transfer could leave Raft rejecting all writes (raft #696), and
		// this node may keep running for a long time.
		err := await(ctx, func() raft.Future { return m.raft.raft().DemoteVoter(raft.ServerID(id), 0, tryTimeout) })
		if err != nil {
			return state.Result{}, fmt.Errorf("demote node %s: %w", id, err)
		}
		return state.Result{}, errNoLeader
	}
	known := m.raft.roles()[id] != ""
	if known {
		if err := m.confirmWithout(ctx, id); err != nil {
			return state.Result{}, err
		}
		err := await(ctx, func() raft.Future { return m.raft.raft().RemoveServer(raft.ServerID(id), 0, tryTimeout) })
		if err != nil {
			return state.Result{}, fmt.Errorf("remove node %s: %w", id, err)
		}
		m.log.Info("removed a node from the mesh", "id", id)
	}
	var cmd state.Command = state.RemoveNode{ID: id, At: time.Now().UTC()}
	if r, _ := m.cfg.State.View().Recovery(); !known {
		if a, absent := r.Missing(string(id)); absent {
			cmd = state.EndAbsence{ID: a.ID}
		}
	}
	entry, err := state.Encode("", cmd)
	if err != nil {
		return state.Result{}, err
	}
	result, err := m.raft.apply(ctx, entry)
	if errors.Is(err, state.ErrNotFound) && known {
		return result, nil
	}
	return result, err
}

// confirmWithout returns nil once a majority of the voters other than id have responded to this
// node, the leader. Gossip may be seconds out of date, and a removal that they cannot confirm would
// end the leadership with a configuration that has no quorum.
func (m *membership) confirmWithout(ctx context.Context, id state.NodeID) error {
	term, number := m.lead.ownTermNumber()
	if term == nil {
		return errNoLeader
	}
	ctx, cancel := context.WithTimeout(ctx, tryTimeout)
	defer cancel()
	defer context.AfterFunc(term, cancel)()
	err := m.raft.confirmLeadership(ctx, number, id)
	switch {
	case term.Err() != nil:
		return errNoLeader
	case errors.Is(err, context.DeadlineExceeded):
		return state.Errorf(state.Conflict,
			"too few of the other voting nodes answer to form a majority without it: wait until the mesh has detected which nodes are offline, then try again")
	}
	return err
}

// canRemove returns an error if the remaining voters would have no quorum.
func (m *membership) canRemove(id state.NodeID) error {
	roles := m.raft.roles()
	if roles[id] != Voter {
		return nil
	}
	voters, alive := 0, 0
	for other, role := range roles {
		if other == id || role != Voter {
			continue
		}
		voters++
		if m.canAck(other) {
			alive++
		}
	}
	switch {
	case voters == 0:
		return state.Errorf(state.Conflict, "this is the only voting node: the mesh cannot run without it")
	case alive < quorum(voters):
		return state.Errorf(state.Conflict,
			"without it only %d of %d voting nodes answer, which is not a majority: start the others, or remove the dead ones first", alive, voters)
	}
	return nil
}

// Leave permanently removes this node from the mesh. Data that exists only on this node is lost.
// Close the node afterwards; its data directory cannot be used again. The error has kind Conflict
// if the mesh needs this node for a quorum.
func (m *membership) Leave(ctx context.Context) error {
	if err := m.Remove(ctx, m.cfg.ID); err != nil {
		return err
	}
	return writeJoinStatus(m.cfg.Dir, left)
}

// serveKnows answers, on the leader, whether a node is a member.
func (m *membership) serveKnows(ctx context.Context, body []byte) (state.Result, error) {
	m.changes.Lock() // a change in progress may still fail
	defer m.changes.Unlock()
	return m.checkMember(ctx, state.NodeID(body))
}

// checkMember confirms that this node is the leader, and returns a NotFound error if id is in
// neither the configuration nor the state. m.changes must be held.
func (m *membership) checkMember(ctx context.Context, id state.NodeID) (state.Result, error) {
	result, err := m.readIndex(ctx, nil)
	if err == nil {
		err = m.cfg.State.WaitIndex(ctx, result.Index)
	}
	if err != nil {
		return state.Result{}, err
	}
	if _, known := m.cfg.State.View().Node(id); !known && m.raft.roles()[id] == "" {
		return state.Result{}, state.Errorf(state.NotFound, "this mesh has no node %s", id)
	}
	return result, nil
}
