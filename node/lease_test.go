package node_test

import (
	"fmt"
	"testing"
	"time"

	"malla/cluster"
	"malla/httpapi"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

func TestLeaseOfAStoppedNodeIsHandedOver(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		hold := newTaskHold("convert")
		m := nodetest.New(t, 3, func(_ int, cfg *node.Config) {
			cfg.Slots, cfg.Timing.DeadGrace, cfg.Logger = 1, time.Hour, hold.logger()
		})
		c := m.Node(0).User("ana")
		upload(t, c, "song.mp3", generated(t, "song.mp3"))
		hold.arm()
		asked, err := c.Convert(t.Context(), httpapi.ConvertRequest{InputFile: "song.mp3", OutputFormat: "wav"})
		if err != nil {
			t.Fatal(err)
		}
		if !hold.wait() {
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
		survivor := as(c, m.Others(worker)[0])
		job := waitJob(t, survivor, asked.JobID)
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
