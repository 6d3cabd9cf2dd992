package main

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"malla/node/nodetest"
	"malla/node/nodetest/logfile"
	"malla/node/nodetest/suite"
	"malla/node/tools/mesh"
)

// TestPeopleGoOnWhateverHappens is `chaos everything` with three nodes for some seconds,
// and without what takes another program or minutes to heal.
func TestPeopleGoOnWhateverHappens(t *testing.T) {
	suite.Long(t)
	t.Run("by default", func(t *testing.T) { runEverything(t, settings{}) })
	t.Run("in offline mode", func(t *testing.T) { runEverything(t, settings{offline: true}) })
}

func runEverything(t *testing.T, s settings) {
	s.program, s.nodes, s.seconds, s.seed = nodetest.Program(t), 3, 22, suite.Rand(t).Uint64N(1_000_000)
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	has := needs(0)
	if err := mesh.CanBeWired(); err == nil {
		has = cuts | wires
	} else {
		t.Log("no faults of the network: ", err)
	}
	o := ordeals{
		settings: s,
		has:      has, kinds: possibleIn(has, append(nemeses, hardships[:3]...)), longest: 3 * time.Second, outage: 10 * time.Second, calms: time.Minute,
	}
	dir := t.TempDir()
	if err := o.run(ctx, dir); err != nil {
		t.Errorf("seed %d: %v", o.seed, err)
		logs, _ := filepath.Glob(filepath.Join(dir, "mesh", "*.log")) // the pattern is right
		for _, name := range logs {
			logfile.Keep(t, name)
		}
	}
}
