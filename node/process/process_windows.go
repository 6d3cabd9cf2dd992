package process

import "syscall"

func attributes() *syscall.SysProcAttr { return nil }

// PauseAll does nothing on Windows.
func PauseAll([]Member) {}

// ResumeAll does nothing on Windows.
func ResumeAll([]Member) {}

// KillFamily does nothing on Windows.
func KillFamily(int) {}
