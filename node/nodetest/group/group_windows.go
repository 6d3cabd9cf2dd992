package group

import "os/exec"

// Start starts the command. Windows has no such groups.
func Start(cmd *exec.Cmd) error { return cmd.Start() }

// Kill kills only the command itself.
func Kill(cmd *exec.Cmd) { cmd.Process.Kill() }
