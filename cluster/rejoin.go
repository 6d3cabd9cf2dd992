package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"malla/cluster/state"
)

// A voter that lost its log must not vote: it could vote twice in one term, or for a leader that
// lacks entries it has acknowledged. So it rejoins in three steps, tracked by its [joinStatus] and
// its [raftFilter]:
//
//   - Status rejoining, all Raft messages blocked. It asks to be readmitted, and the leader demotes
//     it. The others commit that without it, so a majority knows that it has no vote.
//   - Status rejoining, entries accepted. It follows the leader, but grants no votes and starts no
//     elections, whatever configuration the replayed entries contain.
//   - Status rejoined. Its state includes the entry that readmitted it, and it is a normal
//     nonvoter.

// noElection is a timeout that disables elections. Raft does not accept zero.
const noElection = 10 * 365 * 24 * time.Hour

// rejoinRetry is how long a node waits for the log before repeating its request.
const rejoinRetry = 10 * time.Second

// adoptGeneration switches this node to the given generation before it asks to join. It must have
// no log from another generation, where the same index may hold a different entry.
func (e *joiner) adoptGeneration(generation uint64) (why string, err error) {
	own := e.raft.generation.Load()
	switch {
	case generation == own:
		return "", nil
	case generation < own && !e.raft.claim.yields():
		return "the reachable nodes do not know that the mesh was recovered", nil
	case e.raft.raft().LastIndex() > 0:
		return "", errRecovered(generation)
	}
	if err := errors.Join(writeGeneration(e.cfg.Dir, generation), e.raft.dropClaim(e.cfg.Dir)); err != nil {
		return "", err
	}
	e.raft.generation.Store(generation)
	e.gossip.updateMeta(func(m *meta) { m.generation = generation })
	return "", nil
}

// A rejoinTarget is a mesh that can supply a rejoining node with a log.
type rejoinTarget struct {
	generation uint64
	through    state.NodeID // a member that has a leader
}

// findRejoinTarget finds the mesh to rejoin: the newest one that knows this node, or else the
// newest one that was recovered or restored and so has forgotten its nodes. Only the answer of a
// leader with a quorum counts. If there is no such mesh, why explains that to the user.
func (e *joiner) findRejoinTarget(ctx context.Context) (found rejoinTarget, why string) {
	sight := map[uint64][]state.NodeID{}
	for _, p := range e.gossip.table.livePeers() {
		if p.meta.joined && p.meta.id != e.cfg.ID {
			sight[p.meta.generation] = append(sight[p.meta.generation], p.meta.id)
		}
	}
	why = "no node of the mesh is reachable: specify one with --join; if all nodes were started with --rejoin, start them without it"
	for _, generation := range slices.Backward(slices.Sorted(maps.Keys(sight))) {
		through := sight[generation][rand.IntN(len(sight[generation]))]
		if generation < e.raft.generation.Load() && !e.raft.claim.yields() {
			if found.through == "" {
				why = "the reachable nodes do not know that the mesh was recovered"
			}
			break
		}
		try, cancel := context.WithTimeout(ctx, 3*tryTimeout)
		_, err := e.call(try, through, pathBelong, nil)
		cancel()
		switch {
		case err == nil:
			return rejoinTarget{generation, through}, ""
		case errors.Is(err, state.ErrNotFound) && generation > 0:
			if found.through == "" {
				found, why = rejoinTarget{generation, through}, ""
			}
		case found.through != "":
		case errors.Is(err, state.ErrNotFound):
			why = err.Error() + ": this node is waiting for its own mesh; if it was removed from that mesh, start it with an empty data directory"
		default:
			why = err.Error() +
				" (a node can rejoin only if the other nodes form a majority without it; in a mesh of two nodes, recover the other one first: malla recover --help)"
		}
	}
	return found, why
}

// rejoin asks to be readmitted and waits briefly for the log. It is called repeatedly until the
// status is rejoined.
func (e *joiner) rejoin(ctx context.Context) (why string, err error) {
	b := &e.rejoinState
	if time.Since(b.asked) > rejoinRetry {
		home, why := e.findRejoinTarget(ctx)
		if why != "" {
			return why, nil
		}
		if why, err := e.adoptGeneration(home.generation); why != "" || err != nil {
			return why, err
		}
		body, err := json.Marshal(rejoinRequest{e.record(), e.cfg.oldLogPosition()})
		if err != nil {
			return "", err
		}
		try, cancel := context.WithTimeout(ctx, 3*tryTimeout)
		result, err := e.call(try, home.through, pathRejoin, body)
		cancel()
		if errors.Is(err, state.ErrConflict) || errors.Is(err, state.ErrInvalid) || errors.Is(err, state.ErrDenied) {
			return "", fmt.Errorf("the mesh refuses this node: %w", err)
		}
		if err != nil {
			return "asked to rejoin: " + err.Error(), nil
		}
		b.asked, b.index = time.Now(), result.Index
		e.raft.filter.open.Store(allowLogs)
	}
	wait, cancel := context.WithTimeout(ctx, e.cfg.Timing.Raft)
	defer cancel()
	if e.cfg.State.WaitIndex(wait, b.index) != nil {
		return "rejoined, catching up", nil
	}
	if err := writeJoinStatus(e.cfg.Dir, rejoined); err != nil {
		return "", err
	}
	e.raft.status = rejoined
	e.log.Info("this node has the log again")
	e.raft.filter.open.Store(allowAll)
	e.tuneRaft() // it takes part in elections again
	return "", nil
}

// A rejoinProgress is the progress of a rejoin.
type rejoinProgress struct {
	asked time.Time // when this node was last readmitted
	index uint64    // of the entry that followed the readmission
}

// serveRejoin forwards a rejoin request to the leader.
func (e *joiner) serveRejoin(ctx context.Context, from state.NodeID, body []byte) (state.Result, error) {
	if _, err := recordOf(body, from); err != nil {
		return state.Result{}, err
	}
	if !e.isMeshMember() {
		return state.Result{}, errNoLeader
	}
	return e.atLeader(ctx, pathReadmit, body, e.members.readmit)
}

// recordOf decodes a node's record. If id is not empty, the record must have that ID.
func recordOf(body []byte, id state.NodeID) (state.RegisterNode, error) {
	var n state.RegisterNode
	if err := json.Unmarshal(body, &n); err != nil || !idPattern.MatchString(string(n.ID)) || id != "" && n.ID != id {
		return n, state.Errorf(state.Invalid, "the record does not belong to the requesting node")
	}
	return n, nil
}

// readmit handles a rejoin on the leader. It demotes the node and returns the index of a later
// entry, which is committed without that node. The call is idempotent.
//
// A node that was never a member is rejected, because it would adopt this state and delete all
// files not referenced by it. Only a recovered or restored mesh accepts unknown nodes, since it has
// forgotten its own.
func (m *membership) readmit(ctx context.Context, body []byte) (state.Result, error) {
	n, err := recordOf(body, "")
	if err != nil {
		return state.Result{}, err
	}
	if n.ID == m.cfg.ID {
		return state.Result{}, state.Errorf(state.Conflict, "node %s leads the mesh with its own log: two nodes have the same id", n.Name)
	}
	entry, err := state.Encode("", n)
	if err != nil {
		return state.Result{}, err
	}
	m.changes.Lock()
	defer m.changes.Unlock()
	var change func(raft.ServerID) raft.Future
	switch m.raft.roles()[n.ID] {
	case Voter:
		change = func(id raft.ServerID) raft.Future { return m.raft.raft().DemoteVoter(id, 0, tryTimeout) }
	case "":
		if m.raft.generation.Load() == 0 {
			if _, err := m.checkMember(ctx, n.ID); err != nil {
				return state.Result{}, err
			}
		}
		change = func(id raft.ServerID) raft.Future {
			return m.raft.raft().AddNonvoter(id, raft.ServerAddress(id), 0, tryTimeout)
		}
	}
	if change != nil {
		if err := await(ctx, func() raft.Future { return change(raft.ServerID(n.ID)) }); err != nil {
			return state.Result{}, fmt.Errorf("demote node %s: %w", n.ID, err)
		}
		m.log.Warn("a node lost its log and is rejoining without a vote", "name", n.Name, "id", n.ID)
	}
	result, err := m.raft.apply(ctx, entry)
	if err != nil {
		return result, err
	}
	return result, m.endAbsence(ctx, body)
}
