package cluster

import (
	"fmt"
	"testing"

	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

func TestProgressShowsTheLagOfADeadFollower(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		all := m.up(3)
		leader, _ := m.elected(all...)
		victim, asked := except(all, leader)[0], except(all, leader)[1]
		id := victim.id()
		lags := func(entries uint64) {
			t.Helper()
			poll.Until(t, "a follower reports the lag", func() error {
				p := asked.c.Progress(t.Context())
				lag, known := p.Lag(id)
				if own, _ := p.Lag(asked.id()); !known || lag != entries || own != 0 || p.Commit != leader.c.raft.raft().LastIndex() {
					return fmt.Errorf("got %+v, want a lag of %d", p, entries)
				}
				return nil
			})
		}
		lags(0)
		victim.kill()
		for _, name := range []string{"ana", "ben", "cleo"} {
			leader.writes(name)
		}
		lags(3)
		m.start(victim)
		lags(0)

		leader.kill()
		victim.kill()
		p := asked.c.Progress(t.Context())
		if _, known := p.Lag(asked.id()); known || p.Leader != "" || len(p.Last) != 1 || p.Last[asked.id()] == 0 {
			t.Errorf("got %+v on the last node, want only its own index", p)
		}
	})
}
