package mesh_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

func TestUnreachableNodeIsNamedInTheStatusAndGetsNoTasks(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		network := simnet.Of(t)
		m := nodetest.New(t, 3, func(i int, cfg *node.Config) {
			network.SetAddresses(cfg.Name, fmt.Sprintf("192.168.77.%d/24", 10+i))
			cfg.HTTP, cfg.Gossip, cfg.Peer, cfg.Advertise = fmt.Sprintf("192.168.77.%d:8000", 10+i), ":7946", ":7947", ""
		})
		network.SetAddresses("client", "192.168.77.1/24")
		if m.Leader() != 0 {
			t.Fatal("the first node does not lead")
		}
		c := m.Node(0).Client().At("http://192.168.77.10:8000")
		e2e.Must(t)(c.Signup(t.Context(), "ana", "correct horse"))
		network.Block("", "node3", 7947)
		nodetest.Eventually(t, "the status says who cannot reach whom", func() error {
			stats, err := c.WorkerStats(t.Context())
			if err != nil {
				return err
			}
			text := fmt.Sprint(stats.Findings)
			if !strings.Contains(text, "cannot reach node3") || strings.Contains(text, "start") || !stats.Workers[2].CannotConvert {
				return fmt.Errorf("%s, %+v", text, stats.Workers[2])
			}
			return nil
		})
		for i := range 6 {
			up := e2e.Upload(t, c, fmt.Sprint(i, ".wav"), e2e.SongNumber(i))
			started, err := c.Convert(t.Context(), api.ConvertRequest{InputFile: up.ID, OutputFormat: "flac"})
			if err != nil {
				t.Fatal(err)
			}
			job := e2e.WaitJob(t, c, started.JobID)
			if slices.ContainsFunc(job.Tasks, func(k api.Task) bool { return k.Node == "node3" || len(k.Attempts) > 0 }) {
				t.Errorf("got the tasks %+v, want all on other nodes at the first attempt", job.Tasks)
			}
		}
		network.Heal()
		nodetest.Eventually(t, "all is well", func() error {
			if stats, err := c.WorkerStats(t.Context()); err != nil || len(stats.Findings) > 0 {
				return fmt.Errorf("%v, %v", stats.Findings, err)
			}
			return nil
		})
	})
}
