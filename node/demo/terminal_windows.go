package demo

import (
	"os"
	"syscall"
)

// The demo does not run on Windows. These let the rest of the program compile.

func isClosed(*os.File) bool         { return false }
func detached() *syscall.SysProcAttr { return nil }
