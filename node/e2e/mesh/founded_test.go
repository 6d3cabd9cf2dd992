package mesh_test

import (
	"bytes"
	"testing"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/logfile"
)

// What somebody brings as soon as a new mesh answers is in the folder that it came with, and
// so is what is no media.
func TestNewMeshPlacesItsFirstFiles(t *testing.T) {
	t.Parallel()
	cfg := nodetest.Config(t, "first")
	cfg.Logger = logfile.New(t, "first").Logger()
	n, err := node.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	if err := n.Start(); err != nil {
		t.Fatal(err)
	}
	ana := &httpapi.Client{Base: n.URL()}
	if _, err := ana.Signup(t.Context(), "ana", "correct horse"); err != nil {
		t.Fatal(err)
	}
	for _, f := range []httpapi.File{{Name: "1.wav", Path: "A/B/1.wav"}, {Name: "a.txt", Path: "A/a.txt", Beside: true}} {
		data := e2e.Sound(1)
		f.Body, f.Size = bytes.NewReader(data), int64(len(data))
		if _, err := ana.UploadFile(t.Context(), f); err != nil {
			t.Error(err)
		}
	}
	files, err := ana.Tree(t.Context(), "A")
	if err != nil || len(files) != 2 {
		t.Errorf("the folder has %+v, %v, want length 2", files, err)
	}
}
