package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"malla/cluster/raftlog"
	"malla/cluster/state"
)

// A recovered or restored mesh may have an outdated state. Data that it does not reference may
// belong to files that other nodes committed later, and malla recover on one of those nodes could
// still bring their records back. So the mesh remembers which nodes it is waiting for
// ([state.Recovery]), and each returning node reports the position of its old log.

// DefaultKeepUnreferenced is how long, by default, a recovered mesh keeps unreferenced data while it waits for
// absent nodes.
const DefaultKeepUnreferenced = 7 * 24 * time.Hour

// A logPosition identifies the last entry of a log.
type logPosition struct {
	Generation uint64 `json:"generation"`
	Term       uint64 `json:"term"`
	Index      uint64 `json:"index"`
}

func (p logPosition) compare(with logPosition) int {
	return cmp.Or(cmp.Compare(p.Generation, with.Generation), cmp.Compare(p.Term, with.Term), cmp.Compare(p.Index, with.Index))
}

// A rejoinRequest is the body of a rejoin request.
type rejoinRequest struct {
	state.RegisterNode
	Past *logPosition `json:"past,omitempty"` // nil if unknown
}

// oldLogPosition returns the position of the log that was last moved aside, or nil if it is unknown.
func (c *Config) oldLogPosition() *logPosition {
	all, err := raftlog.ListAside(c.Dir)
	if err != nil {
		return nil
	}
	for _, aside := range slices.Backward(all) {
		if m, err := readJoinStatus(aside); err != nil || m == rejoining {
			continue // incomplete: use the previous one
		}
		if _, err := c.CheckLog(aside); err != nil {
			return nil
		}
		generation, err := readGeneration(aside)
		if err != nil {
			return nil
		}
		term, index, err := raftlog.LastEntry(aside)
		if err != nil {
			return nil
		}
		return &logPosition{generation, term, index}
	}
	return nil
}

// endAbsence stops waiting for a node that has returned, unless its old log may have entries that
// this mesh lacks.
func (m *membership) endAbsence(ctx context.Context, body []byte) error {
	var n rejoinRequest
	if err := json.Unmarshal(body, &n); err != nil {
		return err
	}
	r, _ := m.cfg.State.View().Recovery()
	at := slices.IndexFunc(r.Away, func(a state.AbsentNode) bool { return a.ID == n.ID })
	if at < 0 {
		return nil
	}
	more := n.Past == nil || n.Past.compare(logPosition{r.Generation, r.Term, r.Index}) > 0
	if more && r.Away[at].More {
		return nil
	}
	entry, err := state.Encode("", state.EndAbsence{ID: n.ID, More: more})
	if err != nil {
		return err
	}
	if _, err = m.raft.apply(ctx, entry); errors.Is(err, state.ErrNotFound) {
		return nil
	}
	return err
}

// beginRecovery turns an offline state into that of a recovered mesh, which has only the node but
// (or no node) and waits for the others. keep is how long it waits: 0 means [DefaultKeepUnreferenced], and a
// negative value means not at all.
func beginRecovery(st *state.State, but state.NodeID, of logPosition, at time.Time, keep time.Duration) error {
	r := state.Recovery{At: at, Until: at.Add(cmp.Or(keep, DefaultKeepUnreferenced)), Generation: of.Generation, Term: of.Term, Index: of.Index}
	for _, n := range st.View().StorageNodes() {
		if n.ID != but {
			r.Away = append(r.Away, state.AbsentNode{ID: n.ID, Name: n.Name})
		}
	}
	if before, _ := st.View().Recovery(); before.Awaits(at) {
		for _, a := range before.Away {
			if a.ID != but && !r.Waits(a.ID) {
				r.Away = append(r.Away, a)
			}
		}
	}
	if err := forgetNodes(st, but, at); err != nil {
		return err
	}
	if st.View().IsConvertOnly(but) {
		if err := applyOffline(st, state.SetConvertOnly{ID: but}); err != nil {
			return fmt.Errorf("let this node store files: %w", err)
		}
	}
	if len(r.Away) == 0 {
		return nil
	}
	// The mesh would raise the format level right after starting anyway.
	if n, there := st.View().Node(but); there && n.Level < state.Level {
		again := n.Registration(at)
		again.Level = state.Level
		if err := applyOffline(st, again); err != nil {
			return fmt.Errorf("record the version of this node: %w", err)
		}
	}
	for _, cmd := range []state.Command{state.RaiseLevel{To: state.Level}, state.BeginRecovery{Recovery: r}} {
		if err := applyOffline(st, cmd); err != nil {
			return fmt.Errorf("record which nodes the mesh waits for: %w", err)
		}
	}
	return nil
}
