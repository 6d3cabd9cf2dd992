package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"malla/cluster/state"
)

// A processInfo identifies one process that uses this node's ID.
type processInfo struct {
	Started uint64 `json:"started"`       // milliseconds since 1970
	Gossip  string `json:"gossip"`        // host:port
	Run     string `json:"run,omitempty"` // random; by it a process knows that it has called itself
}

func (b *memberCheck) process() processInfo {
	return processInfo{b.gossip.started, b.gossip.addr(), b.run}
}

// startedAfter reports whether r started later, and so must stop.
func (r processInfo) startedAfter(than processInfo) bool {
	if r.Started != than.Started {
		return r.Started > than.Started
	}
	return r.Gossip > than.Gossip
}

// checkDuplicateID contacts the other address at which gossip saw this node's ID. That is either a
// process with a copied data directory or just this node's previous address. Two processes voting
// with one ID could elect two leaders, so the one started later stops. Both come to the same
// conclusion.
func (b *memberCheck) checkDuplicateID(ctx context.Context) {
	if _, seen := b.gossip.table.duplicate(); !seen {
		return
	}
	defer b.gossip.table.dropDuplicate() // gossip reports a running process again
	body, err := json.Marshal(b.process())
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, tryTimeout)
	defer cancel()
	result, err := b.call(ctx, b.cfg.ID, pathTwin, body)
	if err != nil {
		b.log.Debug("no answer from the address where this node's id was seen", "err", err)
		return
	}
	b.resolveDuplicateID(processInfo{Started: result.Index, Gossip: result.ID})
}

// serveDuplicateID answers a process with this node's id.
func (b *memberCheck) serveDuplicateID(_ context.Context, from state.NodeID, body []byte) (state.Result, error) {
	var other processInfo
	if err := json.Unmarshal(body, &other); err != nil || from != b.cfg.ID {
		return state.Result{}, state.Errorf(state.Denied, "only a process with the id of node %s may send this request", b.cfg.Name)
	}
	if other.Run == b.run { // at an earlier address that the machine still has
		return state.Result{}, state.Errorf(state.Conflict, "this node has called itself")
	}
	b.resolveDuplicateID(other)
	return state.Result{Index: b.gossip.started, ID: b.gossip.addr()}, nil
}

// resolveDuplicateID stops this node if the other process started first.
func (b *memberCheck) resolveDuplicateID(other processInfo) {
	own := b.process()
	switch {
	case other.Started == own.Started && other.Gossip == own.Gossip:
	case own.startedAfter(other):
		b.fail(fmt.Errorf(
			"another process runs with this node's id, at %s since %s: one data directory is a copy of the other. Start this node with an empty data directory or, if this is the right one, stop the other first",
			other.Gossip, time.UnixMilli(int64(other.Started)).Format(time.DateTime)))
	default:
		// Other nodes may have accepted the duplicate's metadata. A higher epoch overrides it.
		epoch := nextEpoch(b.cfg.Dir, max(b.gossip.localMeta().epoch, other.Started, uint64(time.Now().UnixMilli()))+1)
		b.gossip.updateMeta(func(m *meta) { m.epoch = epoch })
		b.log.Warn("another process was started with this node's id and was told to stop: its data directory is a copy of this node's, so give it an empty one",
			"at", other.Gossip)
	}
}
