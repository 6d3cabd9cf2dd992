package main

import (
	"context"
	"testing"

	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// The demo itself, with a shorter song and film: three processes, every format,
// each output looked at with ffprobe. Then Prometheus watches its mesh.
func TestDemo(t *testing.T) {
	suite.Long(t)
	if err := run(t.Context(), nodetest.Program(t), 3, func(ctx context.Context, s *scene) error { return watch(ctx, t, s) }); err != nil {
		t.Error(err)
	}
}
