package httpapi

import (
	"context"
	"errors"
	"testing"
)

// TestRunWithoutANode sets neither Notes nor Guesses: Run tells the mesh.
func TestRunWithoutANode(t *testing.T) {
	r := newRig(t, func(c *Config) { c.Notes = nil })
	r.upgraded()
	song := r.song("ana", "a.mp3", nil)
	r.do(req{method: "PUT", path: "/media/" + song + "/position", as: "ana", body: map[string]any{"seconds": 2}}).want(200)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := r.api.Run(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("it ended with %v", err)
	}
	for m := range r.log.View().InProgress(r.user("ana").ID) {
		if m.Seconds == 2 {
			return
		}
	}
	t.Error("the mesh does not know where ana is")
}
