package storage_test

import (
	"slices"
	"testing"

	"malla/node/e2e/durability"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
	"malla/node/tools/sender"
)

// Each way has a mesh of its own. The rows "together" are cheaper: all ways upload at once, and share one loss.
func TestDurabilityOfConfirmedUploads(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	fixed := []string{"the other zone down in offline mode", "the majority goes", "offline", "served folder with copies", "served folder without hashes"}
	for _, c := range durability.Conditions {
		simulated := func(name string, ways ...sender.Way) {
			t.Run(c.Name+"/"+name, func(t *testing.T) {
				if len(ways) == 1 || !slices.Contains(fixed, c.Name) {
					suite.Long(t)
				}
				t.Parallel()
				simnet.Run(t, func(t *testing.T) { durability.NewTrial(t, c).Run(ways...) })
			})
		}
		simulated("together", sender.Ways()...)
		for _, way := range sender.Ways() {
			simulated(way.Name, way)
		}
	}
}
