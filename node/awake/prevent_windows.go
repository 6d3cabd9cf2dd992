package awake

import (
	"runtime"

	"golang.org/x/sys/windows"
)

var setThreadExecutionState = windows.NewLazySystemDLL("kernel32.dll").NewProc("SetThreadExecutionState")

// Flags of SetThreadExecutionState.
const (
	esSystemRequired = 0x00000001
	esContinuous     = 0x80000000
)

// prevent prevents idle sleep until release is called. The request belongs to a thread, so the same goroutine must call both.
func prevent() (release func()) {
	runtime.LockOSThread()
	_, _, _ = setThreadExecutionState.Call(esContinuous | esSystemRequired)
	return func() {
		_, _, _ = setThreadExecutionState.Call(esContinuous)
		runtime.UnlockOSThread()
	}
}
