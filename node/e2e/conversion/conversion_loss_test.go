package conversion_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/tools/testmedia"
)

// TestConversionSurvivesAKilledNode kills the leader while it has a segment of a film, with the
// timeouts that users have. The others accept changes within five seconds, repeat only that node's
// tasks, and deliver every frame once.
func TestConversionSurvivesAKilledNode(t *testing.T) {
	t.Parallel()
	const seconds = 64 // a shorter film would stay in one piece
	source := filepath.Join(t.TempDir(), "film.mp4")
	if err := testmedia.Numbered(t.Context(), source, seconds, "-g", "24", "-preset", "ultrafast"); err != nil {
		t.Fatal(err)
	}
	film, err := os.ReadFile(source)
	if err != nil {
		t.Fatal(err)
	}
	want, err := testmedia.Numbers(t.Context(), source)
	if err != nil {
		t.Fatal(err)
	}
	simnet.Run(t, func(t *testing.T) {
		holds := []*e2e.TaskHold{e2e.NewTaskHold("segment"), e2e.NewTaskHold("segment"), e2e.NewTaskHold("segment")}
		m := nodetest.New(t, 3, func(i int, cfg *node.Config) {
			cfg.Slots, cfg.Timing, cfg.Logger = 1, node.Defaults().Timing, holds[i].Logger()
			cfg.Timing.LooksRest = time.Hour
		})
		leader := m.Leader()
		victim, survivors := m.Node(leader).Name(), m.Others(leader)
		ana := survivors[0].User("ana")
		e2e.Upload(t, ana, "film.mp4", film)
		holds[leader].Arm()
		asked, err := ana.Convert(t.Context(), httpapi.ConvertRequest{InputFile: "film.mp4", OutputFormat: "webm"})
		if err != nil {
			t.Fatal(err)
		}
		if !holds[leader].Wait() {
			t.Fatalf("the leader got no segment; why the film is whole: %q", e2e.WaitJob(t, ana, asked.JobID).Whole)
		}
		m.Node(leader).Kill()
		died := time.Now()
		for _, nd := range survivors {
			nodetest.Eventually(t, nd.Name()+" accepts a change", func() error {
				_, err := e2e.As(ana, nd).Share(t.Context(), "film.mp4", 5)
				return err
			})
		}
		if took := time.Since(died); took > 5*time.Second {
			t.Errorf("the survivors accepted changes after %v, want at most 5 s", took)
		}

		job := e2e.WaitJob(t, ana, asked.JobID)
		if job.Status != httpapi.Completed {
			t.Fatalf("got the job %+v, want it completed", job)
		}
		segments, repeated := 0, 0
		for _, task := range job.Tasks {
			if task.Kind == "segment" && task.State == "finished" {
				segments++
			}
			for _, a := range task.Attempts {
				if repeated++; a.Node != victim {
					t.Errorf("task %d was repeated after %+v, want only those of %s", task.Seq, a, victim)
				}
			}
		}
		if segments < 3 || repeated == 0 {
			t.Errorf("got %d finished segments and %d repeated tasks, want at least 3 and 1: %+v", segments, repeated, job)
		}
		if stats, err := ana.WorkerStats(t.Context()); err != nil || stats.Summary.Success != 1 || stats.Summary.Processing != 0 {
			t.Errorf("got %+v, %v, want one finished conversion", stats.Summary, err)
		}
		wantMetric(t, "malla_attempts_lost_total", repeated, survivors...)
		wantMetric(t, "worker_file_size_reduction_percent_count", 1, survivors...)
		for _, nd := range survivors {
			wantMetric(t, "malla_nodes_dead", 1, nd)
			wantMetric(t, "malla_nodes_alive", 2, nd)
		}
		onlyOneOutput(t, ana, "film.mp4", "film_converted.webm")
		content, err := e2e.As(ana, survivors[1]).Open(t.Context(), job.OutputFile, 0)
		if err != nil {
			t.Fatal(err)
		}
		got, err := testmedia.Numbers(t.Context(), nodetest.File(t, "out.webm", nodetest.Read(t, content.Body)))
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("got the frames %v, %v, want each of %d once and in order", got, err, len(want))
		}
	})
}

func onlyOneOutput(t *testing.T, c *httpapi.Client, input, output string) {
	t.Helper()
	list, err := c.Media(t.Context(), httpapi.MediaQuery{})
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(list.Objects); got != fmt.Sprint([]string{input, output}) {
		t.Errorf("library: %s", got)
	}
}
