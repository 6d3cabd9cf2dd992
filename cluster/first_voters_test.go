package cluster

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// TestReadyMeshOfThreeSurvivesAnyLoss: they are started one after the
// other, and one goes the moment that the last is called ready.
func TestReadyMeshOfThreeSurvivesAnyLoss(t *testing.T) {
	t.Parallel()
	for lost := range 3 {
		t.Run(fmt.Sprint(lost), func(t *testing.T) {
			t.Parallel()
			simnet.Run(t, func(t *testing.T) {
				m := newMesh(t)
				for i := range 3 {
					n := m.add(fmt.Sprintf("n%d", i))
					change := n.change
					if i > 0 {
						n.join(m.nodes[0])
						change = n.change
					}
					n.change = func(c *Config) {
						change(c)
						// The first votes do not wait for autopilot, however busy the machine is.
						c.Timing.Vote, c.Timing.Stable = time.Minute, time.Minute
						c.Timing.Lost = time.Minute // nor is a node called ready for want of patience
					}
					m.start(n)
					poll.Until(t, n.name+" is ready", func() error { return cmp.Or(n.c.Ready(), n.c.VoterReady()) })
					if level := n.state.View().Level(); level != state.Level {
						t.Errorf("%s is ready, and the mesh refuses what came in after level %d, want %v", n.name, level, state.Level)
					}
				}
				gone := m.nodes[lost]
				gone.kill()
				for _, n := range except(m.nodes, gone) {
					n.writes("by-" + n.name)
				}
			})
		})
	}
}

// TestNonvoterIsReady where enough others vote.
func TestNonvoterIsReady(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		for _, n := range m.up(4) {
			poll.Until(t, n.name+" is ready", n.c.VoterReady)
		}
		if roles := m.nodes[0].c.raft.roles(); countRoles(roles, Voter) != 3 {
			t.Errorf("the roles are %v", roles)
		}
	})
}
