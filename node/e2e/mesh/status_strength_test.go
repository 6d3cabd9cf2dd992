package mesh_test

import (
	"fmt"
	"slices"
	"testing"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

func TestStatusFaultToleranceAgreesWithTheFindings(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, func(_ int, cfg *node.Config) { cfg.Timing = node.Defaults().Timing })
		m.Node(0).Kill()
		m.Node(1).Kill()
		nodetest.Eventually(t, "the mesh is reported as read-only", func() error {
			stats, err := m.Node(2).Client().WorkerStats(t.Context())
			if !slices.ContainsFunc(stats.Findings, func(f api.Finding) bool { return f.Kind == api.FoundStopped }) {
				return fmt.Errorf("got %v, %v", stats.Findings, err)
			}
			if stats.Strength.Alive != 1 || stats.Strength.Survives >= 0 {
				t.Errorf("got %+v, want one voter and no majority", stats.Strength)
			}
			return nil
		})
	})
}
