package conversion_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"malla/cluster"
	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func TestLeaseOfAStoppedNodeIsHandedOver(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		hold := e2e.NewTaskHold("convert")
		m := nodetest.New(t, 3, func(_ int, cfg *node.Config) {
			cfg.Slots, cfg.Timing.DeadGrace, cfg.Logger = 1, time.Hour, hold.Logger()
		})
		c := m.Node(0).User("ana")
		e2e.Upload(t, c, "song.mp3", e2e.Generated(t, "song.mp3"))
		hold.Arm()
		asked, err := c.Convert(t.Context(), httpapi.ConvertRequest{InputFile: "song.mp3", OutputFormat: "wav"})
		if err != nil {
			t.Fatal(err)
		}
		if !hold.Wait() {
			t.Fatal("the conversion did not start")
		}
		worker := -1
		nodetest.Eventually(t, "the job names its node", func() error {
			job, err := c.Job(t.Context(), asked.JobID)
			for i := range m.Len() {
				if m.Node(i).Name() == job.AssignedWorker {
					worker = i
					return nil
				}
			}
			return fmt.Errorf("job: %+v, %v", job, err)
		})
		stopped := m.Node(worker).Name()
		m.Node(worker).Stop()
		survivor := e2e.As(c, m.Others(worker)[0])
		job := e2e.WaitJob(t, survivor, asked.JobID)
		if job.Status != httpapi.Completed || len(job.Tasks) == 0 || len(job.Tasks[0].Attempts) == 0 {
			t.Fatalf("job: %+v, want %q, with a task and its attempt", job, httpapi.Completed)
		}
		if first := job.Tasks[0].Attempts[0]; first.Cause != "moved" || first.Node == job.Tasks[0].Node {
			t.Errorf("the first attempt: %+v, the task: %+v", first, job.Tasks[0])
		}
		onlyOneOutput(t, survivor, "song.mp3", "song_converted.wav")
		stays := 0
		for _, s := range m.Others(worker)[0].Nodes() {
			if s.Role != string(cluster.Nonvoter) && (s.Name != stopped || s.State == string(cluster.Left)) {
				stays++ // also in the votes: it is expected back
			}
		}
		if stays != 3 {
			t.Errorf("the mesh is %+v: got %v, want 3", m.Others(worker)[0].Nodes(), stays)
		}
		wantMetric(t, `malla_attempts_lost_total{cause="moved"}`, 1, m.Others(worker)...)
		wantMetric(t, "malla_nodes_stopped", 1, m.Others(worker)[0])
		wantMetric(t, "malla_nodes_dead", 0, m.Others(worker)...)
		m.Node(worker).Restart() // it applies the release again, and must not count it
		wantMetric(t, "malla_attempts_lost_total", 1, m.Node(0), m.Node(1), m.Node(2))
		wantMetric(t, "malla_nodes_stopped", 0, m.Others(worker)...)
	})
}

// wantMetric waits until the series that start with prefix add up to want on the given nodes.
func wantMetric(t *testing.T, prefix string, want int, nodes ...*nodetest.Node) {
	t.Helper()
	nodetest.Eventually(t, prefix, func() error {
		sum := 0
		for _, nd := range nodes {
			for line := range strings.Lines(e2e.Metrics(t, nd)) {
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
