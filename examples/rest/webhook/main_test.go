package main

import (
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest"
)

func TestWebhookExample(t *testing.T) {
	root := nodetest.New(t, 1).Node(0).Admin()
	made, err := root.AddToken(t.Context(), api.NewScriptToken{Name: "example", Scopes: []string{"upload", "convert", "webhooks"}})
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	err = run(t.Context(), &out, &api.Client{Base: root.Base, HTTP: root.HTTP, Token: made.Token}, "127.0.0.1:0")
	for _, name := range []string{"noise_converted.mp3", "noise_converted.flac"} {
		if err != nil || !strings.Contains(out.String(), "verified job.completed: "+name+` for {"order":17}`) {
			t.Errorf("got %v and %q, want %s", err, out.String(), name)
		}
	}
}
