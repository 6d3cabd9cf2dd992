package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// told waits until the node refuses a write with these words, certain that the
// write was not done.
func (n *node) told(words ...string) {
	n.t.Helper()
	poll.Until(n.t, n.name+" says why", func() error {
		ctx, cancel := context.WithTimeout(n.t.Context(), 500*time.Millisecond)
		defer cancel()
		_, err := n.c.Propose(ctx, user("too-soon"))
		if !errors.Is(err, state.ErrNoLeader) || mayHaveApplied(err) {
			return fmt.Errorf("it is not certain: %v", err)
		}
		for _, w := range words {
			if !strings.Contains(err.Error(), w) {
				return fmt.Errorf("no %q in %w", w, err)
			}
		}
		return nil
	})
}

// TestQuorumWithALeaderThatDoesNotKnowUs: the leader answers 403. The mesh agrees all the while, so
// this node must not tell its user that it cannot.
func TestQuorumWithALeaderThatDoesNotKnowUs(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		leader, rest := m.split(m.up(3))
		n := rest[0]
		knows := transport.Admission{Key: directory{leader.c.localNode}.keyOf, Member: directory{leader.c.localNode}.isMember}
		forgot := knows
		forgot.Member = func(id string) error {
			if id == string(n.id()) {
				return errors.New("not known")
			}
			return nil
		}
		leader.link.Admit(forgot)
		n.told("node "+leader.name+", which leads the mesh, does not know this node", "try again", "empty data directory")
		leader.link.Admit(knows)
		n.writes("ana")
		if why := n.c.noQuorumReason(); strings.Contains(why, "does not know") {
			t.Errorf("once it is known it still says %q", why)
		}
	})
}

// TestUsersOfARemovedNode are told so while it runs on, and by what ends it.
func TestUsersOfARemovedNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		leader, rest := m.split(m.up(3))
		n := rest[0]
		n.mayExit()
		poll.Until(t, "it is removed", func() error { return leader.c.Remove(t.Context(), n.id()) })
		n.refused("does not know this node")
		n.told("does not know this node", "it was removed", "empty data directory")
		late := make(chan error, 1)
		go func() {
			_, err := n.c.Propose(t.Context(), user("late"))
			late <- err
		}()
		n.c.Close()
		if err := <-late; !errors.Is(err, state.ErrNoLeader) || !strings.Contains(err.Error(), "empty data directory") {
			t.Errorf("at its end it says %v", err)
		}
	})
}
