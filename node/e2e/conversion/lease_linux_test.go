package conversion_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// TestWorkThatStandsStillIsTakenOver stops the FFmpeg that works on a job, as a
// disk or a driver that hangs would, while its node goes on. It stops those of all
// nodes in this process, so it runs alone.
func TestWorkThatStandsStillIsTakenOver(t *testing.T) {
	suite.Slow(t)
	m := nodetest.New(t, 2, func(_ int, cfg *node.Config) { cfg.Slots, cfg.Timing.StallAfter = 1, 4*time.Second })
	c := m.Node(0).User("ana")
	// A song, since films run at a low priority and report seldom: on a busy machine, a healthy
	// attempt at one would count as stalled, too.
	e2e.Upload(t, c, "song.wav", e2e.Sound(40))
	asked, err := c.Convert(t.Context(), httpapi.ConvertRequest{InputFile: "song.wav", OutputFormat: "aac"})
	if err != nil {
		t.Fatal(err)
	}
	// FFmpeg runs only between two checks, so that it cannot finish while a check takes long.
	nodetest.Eventually(t, "the job is under way", func() error {
		stopped := signalConverters(t, syscall.SIGSTOP)
		job, err := c.Job(t.Context(), asked.JobID)
		if err == nil && stopped > 0 && job.Progress > 0 {
			return nil
		}
		signalConverters(t, syscall.SIGCONT)
		return fmt.Errorf("%d FFmpegs run for %+v, %v", stopped, job, err)
	})
	job := e2e.WaitJob(t, c, asked.JobID)
	if job.Status != httpapi.Completed || len(job.Tasks) == 0 || len(job.Tasks[0].Attempts) == 0 {
		t.Fatalf("job: %+v, want %q, with a task and its attempt", job, httpapi.Completed)
	}
	first := job.Tasks[0].Attempts[0]
	if first.Cause != "stalled" || !strings.Contains(first.Reason, "no progress") || first.Node == job.Tasks[0].Node {
		t.Errorf("the first attempt: %+v, the task: %+v", first, job.Tasks[0])
	}
	if left := converters(t); len(left) != 0 {
		t.Errorf("FFmpeg still runs: %v, want none", left)
	}
	onlyOneOutput(t, c, "song.wav", "song_converted.aac")
}

// signalConverters sends a signal to every FFmpeg that this process started.
func signalConverters(t *testing.T, sig syscall.Signal) int {
	t.Helper()
	all := converters(t)
	for _, pid := range all {
		if err := syscall.Kill(pid, sig); err != nil && !errors.Is(err, syscall.ESRCH) { // it has just ended
			t.Errorf("signal %d: %v", pid, err)
		}
	}
	return len(all)
}

// converters are the children of this process that are FFmpegs.
func converters(t *testing.T) []int {
	t.Helper()
	stats, err := filepath.Glob("/proc/[0-9]*/stat")
	if err != nil {
		t.Fatal(err)
	}
	var all []int
	for _, path := range stats {
		data, err := os.ReadFile(path)
		if err != nil {
			continue // it has just ended
		}
		// "pid (name) state parent ..."
		pid, rest, _ := strings.Cut(string(data), " (")
		name, rest, _ := strings.Cut(rest, ") ")
		fields := strings.Fields(rest)
		if name != "ffmpeg" || len(fields) < 2 || fields[1] != fmt.Sprint(os.Getpid()) {
			continue
		}
		n, err := strconv.Atoi(pid)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, n)
	}
	return all
}
