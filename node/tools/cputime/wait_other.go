//go:build !linux

package main

import (
	"os/exec"
	"time"
)

func adoptOrphans() {}

func wait(cmd *exec.Cmd) (time.Duration, error) {
	err := cmd.Wait()
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), err
}
