//go:build unix

// Package group runs a program of a test in its own process group, so that its children can be killed with it.
package group

import (
	"os/exec"
	"syscall"
)

// Start starts the command in a new group, which Ctrl-C does not reach.
func Start(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return cmd.Start()
}

// Kill kills what is left of the group, also if the command itself has exited.
func Kill(cmd *exec.Cmd) { syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
