package cluster

import (
	"errors"
	"testing"
	"time"

	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// TestRemoveOneOfTwoNodes, whichever leads: it hears of the configuration without it, in
// which the other one is alone, and ends.
func TestRemoveOneOfTwoNodes(t *testing.T) {
	t.Parallel()
	for _, leads := range []string{"the one that follows", "the leader"} {
		t.Run(leads, func(t *testing.T) {
			t.Parallel()
			simnet.Run(t, func(t *testing.T) {
				m := newMesh(t)
				leader, rest := m.split(m.up(2))
				gone, stays := rest[0], leader
				if leads == "the leader" {
					gone, stays = leader, rest[0]
				}
				gone.mayExit()
				poll.Until(t, "it is removed", func() error { return stays.c.Remove(t.Context(), gone.id()) })
				select {
				case err := <-gone.c.Fatal():
					if !errors.Is(err, ErrRemoved) {
						t.Errorf("got %v, want %v", err, ErrRemoved)
					}
				case <-time.After(20 * time.Second):
					t.Errorf("it goes on, in the configuration %v", gone.c.raft.roles())
				}
			})
		})
	}
}
