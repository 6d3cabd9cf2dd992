package process

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"testing"
	"time"
)

func TestParseStat(t *testing.T) {
	got, err := parseStat([]byte("42 (a ) b (c)) S 7 42 42 0 -1 4194560 100 200 0 0 31 9 300 20 30 10 4 0 1 2"))
	want := Member{pid: 42, parent: 7, used: 400 * time.Millisecond, reaped: 3200 * time.Millisecond}
	if err != nil || got != want {
		t.Errorf("%+v, %v, want %+v", got, err, want)
	}
	for _, text := range []string{"", "1", "x (y) S 1", "1 (y) S a b c d e f g h i j k l m n o"} {
		if _, err := parseStat([]byte(text)); err == nil {
			t.Errorf("%q was read", text)
		}
	}
}

func TestPauseReturnsOnlyWhenTheProcessHasStopped(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("there is no /proc")
	}
	busy := exec.CommandContext(t.Context(), "nice", "-n", "19", "sh", "-c", "while :; do :; done")
	if err := busy.Start(); err != nil {
		t.Fatal(err)
	}
	defer busy.Wait()
	defer busy.Process.Kill()
	for i := range 20 {
		Pause(busy.Process.Pid)
		if status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", busy.Process.Pid)); !bytes.Contains(status, []byte("State:\tT")) &&
			!bytes.Contains(status, []byte("State:\tD")) {
			t.Fatalf("pause %d: got %.60q, %v, want a stopped process", i, status, err)
		}
		Resume(busy.Process.Pid)
	}
}
