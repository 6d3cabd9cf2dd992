package mesh_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node"
	"malla/node/certs/certstest"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// Whoever looks at any node hears of the certificates of all.
func TestCertificatesThatNobodyRenewed(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		now := time.Now()
		day := 24 * time.Hour
		pairs := []certstest.Pair{
			certstest.NewWithValidity(t, now.Add(-80*day), now.Add(10*day+time.Hour), "127.0.0.1"),
			certstest.NewWithValidity(t, now.Add(-90*day), now.Add(-time.Hour), "127.0.0.1"),
			certstest.NewWithValidity(t, now.Add(-time.Hour), now.Add(90*day), "127.0.0.1"),
		}
		m := nodetest.New(t, 4, func(i int, cfg *node.Config) {
			if i > 0 {
				cfg.TLSCert, cfg.TLSKey = pairs[i-1].Write(t, t.TempDir())
			}
		})
		nodetest.Eventually(t, "all is found", func() error {
			stats, err := m.Node(0).Client().WorkerStats(t.Context())
			if err != nil {
				return err
			}
			var found []string
			for _, f := range stats.Findings {
				if f.Kind == httpapi.FoundExpired || f.Kind == httpapi.FoundExpiring {
					found = append(found, fmt.Sprint(f.Kind, " ", f.Nodes, " ", f.For/3600, " ", f.Left/86400))
				}
			}
			if got := strings.Join(found, ", "); got != "expired [node3] 1 0, expiring [node2] 0 10" {
				return fmt.Errorf("found %q", got)
			}
			return nil
		})
		for i, want := range []string{"", "expires soon", "has expired", ""} {
			lines := m.Node(i).Logged("level=WARN", "the HTTPS certificate")
			if want == "" && len(lines) > 0 || want != "" && (len(lines) != 1 || !strings.Contains(lines[0], want)) {
				t.Errorf("node%d logs %q, want %q once", i+1, lines, want)
			}
		}
	})
}
