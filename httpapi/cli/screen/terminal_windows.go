package screen

import (
	"os"
	"time"

	"golang.org/x/sys/windows"
)

// enableEscapes asks a console to interpret escape sequences. Consoles before Windows 10 refuse.
func enableEscapes(out *os.File) bool {
	console := windows.Handle(out.Fd())
	var mode uint32
	return windows.GetConsoleMode(console, &mode) == nil && windows.SetConsoleMode(console, mode|windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING) == nil
}

// Only the demo reads keys, and it does not run on Windows.
const canReadKeys = false

func readKeys(*os.File, time.Duration) (string, bool) { return "", false }

// Windows has no job control.

func inBackground(*os.File) bool    { return false }
func catchSuspend(chan<- os.Signal) {}
func suspend()                      {}
