package main

import (
	"strings"
	"testing"

	"malla/node/nodetest"
)

func TestWebhookExample(t *testing.T) {
	var out strings.Builder
	err := run(t.Context(), &out, nodetest.New(t, 1).Node(0).Admin(), "127.0.0.1:0")
	for _, name := range []string{"noise_converted.mp3", "noise_converted.flac"} {
		if err != nil || !strings.Contains(out.String(), "verified job.completed: "+name+` for {"order":17}`) {
			t.Errorf("got %v and %q, want %s", err, out.String(), name)
		}
	}
}
