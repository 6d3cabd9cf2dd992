package main

import (
	"errors"
	"fmt"
	"os/exec"
	"time"

	"golang.org/x/sys/unix"
)

// adoptOrphans makes processes whose parent was killed our children, so that their time counts. Most of a browser's time is theirs.
func adoptOrphans() { unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) }

// wait collects every child as it ends, because tests check that processes are gone. It returns when the program has ended.
func wait(cmd *exec.Cmd) (used time.Duration, err error) {
	for {
		var status unix.WaitStatus
		var usage unix.Rusage
		pid, err := unix.Wait4(-1, &status, 0, &usage)
		if errors.Is(err, unix.EINTR) {
			continue
		}
		if err != nil {
			return used, err
		}

		used += time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
		switch {
		case pid != cmd.Process.Pid:
		case status.Signaled():
			return used, fmt.Errorf("signal: %v", status.Signal())
		case status.ExitStatus() != 0:
			return used, fmt.Errorf("exit status %d", status.ExitStatus())
		default:
			return used, nil
		}
	}
}
