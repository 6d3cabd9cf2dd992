package main

import (
	"os/exec"
	"strings"
	"testing"

	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// Both walks, this program's and the one with curl, against a real node.
func TestLifecycle(t *testing.T) {
	suite.Tool(t, "curl")
	suite.Tool(t, "bash")
	node := nodetest.New(t, 1).Node(0)
	var out strings.Builder
	if err := run(t.Context(), &out, node.URL(), ""); err != nil {
		t.Errorf("%v\n%s", err, out.String())
	}
	said, err := exec.CommandContext(t.Context(), "bash", "../lifecycle.sh", node.URL()).CombinedOutput()
	if want := "all checks passed"; err != nil || !strings.Contains(string(said), want) {
		t.Errorf("lifecycle.sh: %v\n%s\nwant %q in it", err, said, want)
	}
}
