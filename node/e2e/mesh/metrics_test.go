package mesh_test

import (
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// keptNames are not ours to choose: those of the libraries, and one that dashboards of the
// legacy API read.
var keptNames = regexp.MustCompile(`^(raft_|memberlist_|worker_memory_usage_mb )`)

// TestMetricsAreClean has Prometheus look at the names, units and texts of all metrics.
func TestMetricsAreClean(t *testing.T) {
	promtool := suite.Tool(t, "promtool")
	t.Parallel()
	check := exec.CommandContext(t.Context(), promtool, "check", "metrics")
	check.Stdin = strings.NewReader(e2e.Metrics(t, nodetest.New(t, 1).Node(0)))
	said, err := check.CombinedOutput()
	for line := range strings.Lines(string(said)) {
		if !keptNames.MatchString(line) {
			t.Errorf("%s", line)
		}
	}
	if len(said) == 0 && err != nil {
		t.Error(err)
	}
}

// TestMetricsHaveThoseOfTheLibraries runs beside no other test: the libraries tell their
// figures to the node that was started last in the process.
func TestMetricsHaveThoseOfTheLibraries(t *testing.T) {
	nd := nodetest.New(t, 1).Node(0)
	nodetest.Eventually(t, "agreement and gossip are counted", func() error {
		for _, begins := range []string{"\nraft_", "\nmemberlist_"} {
			if !strings.Contains(e2e.Metrics(t, nd), begins) {
				return fmt.Errorf("no metric %s…", begins[1:])
			}
		}
		return nil
	})
}
