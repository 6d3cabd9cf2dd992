package demo

import (
	"os"
	"syscall"
	"time"
)

// The demo does not run on Windows. These let the rest of the program compile.

func inBackground(*os.File) bool                      { return true }
func readKeys(*os.File, time.Duration) (string, bool) { return "", false }
func isClosed(*os.File) bool                          { return false }
func detached() *syscall.SysProcAttr                  { return nil }
