package cluster

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"malla/cluster/state"
)

// A node whose disk was replaced starts with an empty data directory, so it has a new ID but the
// old name. It replaces the old node, which is renamed, demoted and drained but stays a member
// until its data has been copied. If the disk was merely not mounted, nothing is lost.
//
// A host name proves nothing, since many machines are called "ubuntu". A node that was not named
// explicitly needs other evidence that it is the old node.

// A joinRequest is the body of a join request.
type joinRequest struct {
	state.RegisterNode
	HostName bool   `json:"host_name,omitempty"` // the name is just the host name
	DataDir  string `json:"data_dir,omitempty"`  // for the record, since a new node does not know the format level
}

func (e *joiner) request(record state.RegisterNode) joinRequest {
	return joinRequest{record, e.cfg.HostName, e.dataDir()}
}

// dataDir returns the data directory of a node that chose its own name, and otherwise "". It tells
// apart the nodes of one machine.
func (e *joiner) dataDir() string {
	if !e.cfg.HostName {
		return ""
	}
	return strings.ToValidUTF8(filepath.Dir(e.cfg.Dir), "?") // or JSON would change it
}

// isNameTaken recognizes the refusals of [membership.replace]. It goes by their words, which leaders
// of all versions use.
func isNameTaken(err error) bool {
	return errors.Is(err, state.ErrConflict) && strings.Contains(err.Error(), "belongs to another node of this mesh")
}

// rename returns the [ErrRestart] that gives this node a free name.
func (e *joiner) rename() error {
	var taken []string
	for _, m := range e.Members() {
		taken = append(taken, m.Name)
	}
	name, err := e.cfg.Rename(taken)
	if err != nil {
		return err
	}
	return Restart(fmt.Errorf("the name %s is taken, so this node is called %s", e.cfg.Name, name))
}

// mayReplace reports whether the joining node may replace the dead node of the same name. It may if
// it was named explicitly, has the dead node's address and data directory, or had the name before it
// was itself replaced. was is its own record, if it has one.
func (a joinRequest) mayReplace(dead, was state.Node) bool {
	return !a.HostName || a.Peer != "" && a.Peer == dead.Peer && (dead.Dir == "" || dead.Dir == a.DataDir) ||
		was.ID != "" && was.Name == replacedName(state.Node{ID: was.ID, Name: a.Name})
}

// replacedInfix is appended to the name of a replaced node, followed by a prefix of its ID.
const replacedInfix = ".replaced-"

// Replaced reports whether another node has replaced n.
func Replaced(n state.Node) bool { return strings.HasSuffix(n.Name, replacedSuffix(n.ID)) }

// Successor returns the node that replaced the given one.
func Successor(view *state.View, replaced state.Node) (state.Node, bool) {
	for _, n := range view.Nodes() {
		if replacedName(state.Node{ID: replaced.ID, Name: n.Name}) == replaced.Name {
			return n, true
		}
	}
	return state.Node{}, false
}

func replacedSuffix(id state.NodeID) string { return replacedInfix + string(id[:min(8, len(id))]) }

// replacedName returns the name that n gets when it is replaced.
func replacedName(n state.Node) string {
	suffix := replacedSuffix(n.ID)
	return n.Name[:min(len(n.Name), 63-len(suffix))] + suffix
}

// register commits a node's record on the leader. If a dead node has the same name, that node is
// replaced. m.changes must be held.
func (m *membership) register(ctx context.Context, n joinRequest) (state.Result, error) {
	if m.cfg.State.View().Level() >= state.DurableLevel {
		n.Dir = n.DataDir
	}
	entry, err := state.Encode("", n.RegisterNode)
	if err != nil {
		return state.Result{}, err
	}
	result, err := m.raft.apply(ctx, entry)
	view := m.cfg.State.View()
	if _, here := view.Node(n.ID); !errors.Is(err, state.ErrConflict) || max(1, n.Level) < view.Level() || n.Known && !here {
		return result, err // a different name would not help
	}
	for _, other := range view.Nodes() {
		if other.Name == n.Name && other.ID != n.ID {
			if err := m.replace(ctx, other, n); err != nil {
				return state.Result{}, err
			}
			return m.raft.apply(ctx, entry)
		}
	}
	return result, err
}

// replace demotes, drains and renames a dead node. It returns a Busy error while the node may only
// be restarting, and a Conflict error if it is running or the new node may not replace it.
func (m *membership) replace(ctx context.Context, old state.Node, by joinRequest) error {
	p, seen := m.gossip.table.get(old.ID)
	unsure := old.ID == m.cfg.ID || p.state == Alive
	if unsure {
		try, cancel := context.WithTimeout(ctx, 2*m.electionTimeout())
		defer cancel()
		if _, err := m.logStatusOf(try, old.ID); err == nil {
			return state.Errorf(state.Conflict,
				"the name %q belongs to another node of this mesh, which runs at %s: start this one with another --name", old.Name, old.Peer)
		}
	}
	was, _ := m.cfg.State.View().Node(by.ID)
	switch {
	case !by.mayReplace(old, was):
		return state.Errorf(state.Conflict,
			"the name %q, taken from the host name, belongs to another node of this mesh, which was at %s and is offline: start this one with a different --name. "+
				"Only if this is that node with a new disk, start it with --name %s to replace the old one", old.Name, old.Peer, old.Name)
	case unsure:
		return state.Errorf(state.Busy, "another node has the name %q; it does not answer, and this one takes its place once it is known to be dead", old.Name)
	}
	since := p.since
	if !seen { // not seen since this process started
		since = time.UnixMilli(int64(m.gossip.started))
	}
	if left := m.cfg.Timing.Lost - time.Since(since); left > 0 {
		return state.Errorf(state.Busy, "another node has the name %q and may only be restarting: this one takes its place if it is not back in %v",
			old.Name, left.Round(time.Second))
	}
	if m.raft.roles()[old.ID] == Voter {
		err := await(ctx, func() raft.Future { return m.raft.raft().DemoteVoter(raft.ServerID(old.ID), 0, tryTimeout) })
		if err != nil {
			return fmt.Errorf("demote node %s: %w", old.ID, err)
		}
	}
	now := time.Now().UTC()
	renamed := old.Registration(now)
	renamed.Name, renamed.Dir = replacedName(old), ""
	for _, cmd := range []state.Command{state.DrainNode{ID: old.ID, At: now}, renamed} { // rename last, so that an interrupted attempt is repeated
		entry, err := state.Encode("", cmd)
		if err != nil {
			return err
		}
		if _, err := m.raft.apply(ctx, entry); err != nil {
			return err
		}
	}
	m.log.Warn("a node is replacing a dead node of the same name, which is removed once the other nodes have its files",
		"name", old.Name, "dead", old.ID, "new", by.ID, "renamed", renamed.Name)
	return nil
}

// undrainIfReplaced undrains this node if it was replaced, since its disk was not lost after all.
func (e *joiner) undrainIfReplaced(ctx context.Context, as state.Node) error {
	if !Replaced(as) || as.DrainingAt.IsZero() {
		return nil
	}
	e.log.Info("another node replaced this one while it was offline; it is rejoining with its files", "as", as.Name)
	_, err := e.Propose(ctx, state.UndrainNode{ID: e.cfg.ID})
	return err
}
