package replica_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/replica"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// Of files that a node has on a disk of its own there are as many copies elsewhere as
// somebody wants, and other ones when they change their mind.
func TestCopiesOfWhatANodeHasInFiles(t *testing.T) {
	suite.Slow(t)
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t, 5, func(cfg *replica.Config) { cfg.SurplusAfter = time.Nanosecond })
		home := m.nodes[0]
		ref, refs := home.store(testData(2, 1))
		m.name(ref)
		want := func(copies blobs.Copies, n int, atHome bool) {
			t.Helper()
			m.mu.Lock()
			m.copies[ref] = copies
			m.mu.Unlock()
			poll.Until(t, fmt.Sprintf("there are %d copies", n), func() error {
				m.nudgeAll()
				for _, chunk := range refs {
					if on := m.having(chunk); len(on) != n || slices.Contains(on, home.id) != atHome {
						return fmt.Errorf("%s is on %v", chunk.Short(), on)
					}
				}
				return nil
			})
		}
		m.runAll()
		want(blobs.Copies{N: 1, Home: home.id}, 1, false)
		want(blobs.Copies{N: 4, Home: home.id}, 4, false)
		want(blobs.Copies{N: 2, Home: home.id}, 2, false)
		want(blobs.Copies{N: 5, Home: home.id}, 5, true)
		want(blobs.Copies{N: 9, Home: "somebody who left"}, 5, true)

		m.mu.Lock()
		delete(m.copies, ref)
		m.mu.Unlock()
		m.wantHeld(3, refs)
	})
}

func TestCopiesAreEnoughForAllWhoHaveTheBytes(t *testing.T) {
	one := blobs.Copies{N: 1, Home: "a"}
	for _, c := range []struct{ a, b, want blobs.Copies }{
		{one, one, one},
		{one, blobs.Copies{}, blobs.Copies{N: 2}},
		{one, blobs.Copies{N: 3, Home: "b"}, blobs.Copies{N: 4}},
		{blobs.Copies{}, blobs.Copies{}, blobs.Copies{}},
	} {
		if got, back := c.a.Merge(c.b), c.b.Merge(c.a); got != c.want || back != c.want {
			t.Errorf("%+v and %+v are %+v and %+v, want %+v", c.a, c.b, got, back, c.want)
		}
	}
}
