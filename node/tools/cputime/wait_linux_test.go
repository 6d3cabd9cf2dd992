package main

import (
	"fmt"
	"os/exec"
	"testing"
	"time"
)

func run(t *testing.T, script string) (time.Duration, error) {
	t.Helper()
	cmd := exec.Command("sh", "-c", script)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return wait(cmd)
}

func TestWaitCountsOrphans(t *testing.T) {
	adoptOrphans()
	// The orphan spins until the kernel ends it after one CPU second. Its pipe tells the program when.
	used, err := run(t, `pid=$( (ulimit -c 0; ulimit -t 1; while :; do :; done) & echo $!); while kill -0 $pid; do :; done 2>&-`)
	if err != nil || used < 900*time.Millisecond {
		t.Errorf("got %v and the error %v, want about a second", used, err)
	}
}

func TestWaitTellsHowTheProgramEnded(t *testing.T) {
	for script, want := range map[string]string{"true": "<nil>", "exit 3": "exit status 3", "kill -9 $$": "signal: killed"} {
		if _, err := run(t, script); fmt.Sprint(err) != want {
			t.Errorf("%s: got %v, want %s", script, err, want)
		}
	}
}
