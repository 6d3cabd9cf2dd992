package main

import (
	"context"
	"testing"

	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// The demo itself, with a shorter song and film: three processes, every format,
// each output looked at with ffprobe.
func TestDemo(t *testing.T) {
	suite.Long(t)
	if err := run(t.Context(), nodetest.Program(t), 3, func(context.Context, *scene) error { return nil }); err != nil {
		t.Error(err)
	}
}
