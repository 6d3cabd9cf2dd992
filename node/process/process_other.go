//go:build unix && !linux

package process

import "syscall"

// attributes keep the terminal's Ctrl-C from the nodes. A child cannot be tied to its parent here.
func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
