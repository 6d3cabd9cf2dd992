package httpapi_test

import (
	"context"
	"errors"
	"testing"

	"malla/httpapi"
	"malla/httpapi/apitest"
)

// TestRunWithoutANode sets neither Notes nor Guesses: Run tells the mesh.
func TestRunWithoutANode(t *testing.T) {
	r := apitest.New(t, func(c *httpapi.Config) { c.Notes = nil })
	r.Upgrade()
	song := r.AddSong("ana", "a.mp3", nil)
	r.Do(apitest.Request{Method: "PUT", Path: "/media/" + song + "/position", As: "ana", Body: map[string]any{"seconds": 2}}).Want(200)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := r.API.Run(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("it ended with %v, want %v", err, context.Canceled)
	}
	for m := range r.Log.View().InProgress(r.User("ana").ID) {
		if m.Seconds == 2 {
			return
		}
	}
	t.Error("the mesh does not know where ana is")
}
