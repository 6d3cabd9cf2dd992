package nodes

import (
	"strings"
	"testing"
	"time"

	"malla/httpapi/api"
)

func TestFindingsSayWhatTheLastNodeStillDoes(t *testing.T) {
	nodes := []api.NodeStatus{
		{Name: "a", Role: "voter", State: "alive", Self: true}, {Name: "b", Role: "voter", State: "dead"}, {Name: "c", Role: "voter", State: "dead"},
	}
	for _, c := range []struct {
		health      healthInput
		want, never string
	}{
		{healthInput{}, "so the mesh is read-only: start b, c again", "play"},
		{healthInput{readsFor: time.Minute}, "read-only, and this node stops playing files in 1m0s", "does not list"},
		{healthInput{offline: true, readsFor: time.Hour}, "wait on this node to sync", "read-only"},
		{healthInput{cutOff: true}, "a does not list or play files", "read-only"},
		{healthInput{offline: true, cutOff: true}, "nothing can be saved", "offline mode"},
	} {
		c.health.nodes = nodes
		said := ""
		for _, f := range c.health.findings() {
			said += f.String() + "\n"
		}
		if !strings.Contains(said, c.want) || strings.Contains(said, c.never) {
			t.Errorf("got\n%swant %q, and not %q", said, c.want, c.never)
		}
	}
}
