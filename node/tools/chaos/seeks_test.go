package main

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// TestSeeksBearTheLossOfANode is `chaos seeks` with fewer of them and one death.
func TestSeeksBearTheLossOfANode(t *testing.T) {
	suite.Long(t)
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	dir := t.TempDir()
	c, err := openCinema(ctx, nodetest.Program(t), filepath.Join(dir, "mesh"), 3, 100)
	if err != nil {
		t.Fatal(err)
	}
	stopAfter(t, c.mesh)
	seed := suite.Rand(t).Uint64N(1_000_000)
	t.Logf("seed %d", seed)
	look := func(seed uint64, n int) {
		t.Helper()
		took, most, wrong := c.jump(ctx, seed, n)
		for _, err := range wrong {
			t.Error(err)
		}
		t.Logf("%d seeks took %v; a node kept %d bytes", len(took), took, most)
	}
	look(seed, 6)
	died := make(chan error, 1)
	go func() { died <- c.mesh.Kill(int(seed % 3)) }() // in the middle of what it makes
	look(seed+1, 9)
	if err := <-died; err != nil {
		t.Fatal(err)
	}
	if err := c.emptied(ctx); err != nil {
		t.Error(err)
	}
}
