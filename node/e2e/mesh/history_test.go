package mesh_test

import (
	"errors"
	"testing"

	"malla/httpapi"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// TestHistoryReachesARestartedNode: it comes from the others.
func TestHistoryReachesARestartedNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 2)
		first := func(nd *nodetest.Node) (all []httpapi.Moment) {
			t.Helper()
			nodetest.Eventually(t, nd.Name()+" tells of the past", func() (err error) {
				if all, err = nd.Client().History(t.Context()); err == nil && len(all) == 0 {
					err = errors.New("it knows nothing")
				}
				return err
			})
			return all
		}
		before := first(m.Node(0))[0]
		m.Node(1).Stop()
		m.Node(1).Restart()
		if after := first(m.Node(1))[0]; !after.At.Equal(before.At) {
			t.Errorf("after its start it knows what was since %v, the other one since %v", after.At, before.At)
		}
	})
}
