package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func run(t *testing.T, script ...string) (time.Duration, error) {
	t.Helper()
	cmd := exec.Command("sh", append([]string{"-c"}, script...)...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return wait(cmd)
}

func TestWaitCountsOrphans(t *testing.T) {
	adoptOrphans()
	// The orphan works, and writes the time that it used. The program ends once the orphan is gone.
	const script = `pid=$( (i=0; while [ $i -lt 100000 ]; do i=$((i + 1)); done; times >"$0") & echo $!); while kill -0 $pid; do :; done 2>&-`
	file := filepath.Join(t.TempDir(), "times")
	used, err := run(t, script, file)
	if err != nil {
		t.Fatal(err)
	}

	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	least, err := time.ParseDuration(strings.Fields(string(text))[0])
	if err != nil || least == 0 || used < least {
		t.Errorf("got %v, want at least the orphan's %v (%v)", used, least, err)
	}
}

func TestWaitTellsHowTheProgramEnded(t *testing.T) {
	for script, want := range map[string]string{"true": "<nil>", "exit 3": "exit status 3", "kill -9 $$": "signal: killed"} {
		if _, err := run(t, script); fmt.Sprint(err) != want {
			t.Errorf("%s: got %v, want %s", script, err, want)
		}
	}
}
