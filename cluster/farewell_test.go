package cluster

import (
	"fmt"
	"testing"
	"time"

	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

func TestFarewellArrivesThoughTheLeaveOvertakesTheMetadata(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		going, id := nodes[2], nodes[2].id()
		poll.UntilTrue(t, "gossip knows all nodes", func() bool {
			return going.c.gossip.table.count() == 3 && nodes[0].sees(id) == Alive && nodes[1].sees(id) == Alive
		})
		going.c.gossip.leave(time.Nanosecond) // the leave replaces the metadata in the queue at once, and both time out
		going.kill()
		for _, n := range except(nodes, going) {
			poll.Until(t, n.name+" knows that it was stopped", func() error {
				if got := n.sees(id); got != Left {
					return fmt.Errorf("it is %s", got)
				}
				return nil
			})
		}
	})
}

func TestFarewellCountsForItsOwnEpochInAnyOrder(t *testing.T) {
	t.Parallel()
	m := meta{id: someID, epoch: 5}
	own, earlier := farewell{m.id, 5}.encode(), farewell{m.id, 4}.encode()
	for name, test := range map[string]struct {
		before, after []byte
		want          MemberState
	}{
		"before the node is gone": {own, nil, Left},
		"afterwards":              {nil, own, Left},
		"of an earlier epoch":     {earlier, earlier, Dead},
		"cut short":               {own[:len(own)-1], nil, Dead},
	} {
		d := delegate{g: &gossip{table: newPeerTable()}}
		d.g.table.markAlive(m.id, m, "192.0.2.1:7946")
		d.NotifyMsg(test.before)
		d.g.table.markGone(m.id, m)
		d.NotifyMsg(test.after)
		if p, _ := d.g.table.get(m.id); p.state != test.want {
			t.Errorf("%s: the node is %s, want %s", name, p.state, test.want)
		}
	}
	if _, ok := decodeReport(own); ok {
		t.Error("a farewell is taken for a load report")
	}
}
