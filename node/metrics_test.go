package node_test

import (
	"fmt"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"malla/node/nodetest"
)

// keptNames are not ours to choose: those of the libraries, and one that dashboards of the
// legacy API read.
var keptNames = regexp.MustCompile(`^(raft_|memberlist_|worker_memory_usage_mb )`)

// TestMetricsAreClean has Prometheus look at the names, units and texts of all metrics.
func TestMetricsAreClean(t *testing.T) {
	promtool, err := exec.LookPath("promtool")
	if err != nil {
		t.Skip("no promtool here: .ci/install prometheus")
	}
	t.Parallel()
	check := exec.CommandContext(t.Context(), promtool, "check", "metrics")
	check.Stdin = strings.NewReader(metrics(t, nodetest.New(t, 1).Node(0)))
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
			if !strings.Contains(metrics(t, nd), begins) {
				return fmt.Errorf("no metric %s…", begins[1:])
			}
		}
		return nil
	})
}

// wantMetric waits until the series that start with prefix add up to want on the given nodes.
func wantMetric(t *testing.T, prefix string, want int, nodes ...*nodetest.Node) {
	t.Helper()
	nodetest.Eventually(t, prefix, func() error {
		sum := 0
		for _, nd := range nodes {
			for line := range strings.Lines(metrics(t, nd)) {
				if strings.HasPrefix(line, prefix) {
					n, err := strconv.Atoi(strings.Fields(line)[1])
					if err != nil {
						return err
					}
					sum += n
				}
			}
		}
		if sum != want {
			return fmt.Errorf("got %d, want %d", sum, want)
		}
		return nil
	})
}
