package ffmpeg

import (
	"fmt"
	"os"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/windows"
)

// ownGroup hides the child's console window and shields it from the Ctrl-C that stops the node. The
// node stops its children itself.
func ownGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{HideWindow: true, CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}
}

// killGroup kills at once.
func killGroup(p *os.Process) error { return p.Kill() }

// confine lowers the priority and makes the child exit with the node. Memory and CPU time are not
// limited on Windows. The limits in the arguments, the timeout and the stall watchdog still apply.
func confine(pid int, c child) {
	child, err := windows.OpenProcess(windows.PROCESS_SET_INFORMATION|windows.PROCESS_SET_QUOTA|windows.PROCESS_TERMINATE, false, uint32(pid))
	if err != nil {
		return // it is gone already
	}
	defer windows.CloseHandle(child)
	if !c.keepPriority {
		_ = windows.SetPriorityClass(child, priorityClass(c.priority()))
	}
	stopPowerThrottling(child)
	if job, err := ourJob(); err == nil {
		_ = windows.AssignProcessToJobObject(job, child)
	}
}

var setProcessInformation = windows.NewLazySystemDLL("kernel32.dll").NewProc("SetProcessInformation")

// stopPowerThrottling lets a process use all cores at full speed. Otherwise Windows keeps one with a low priority or without a
// window on the efficiency cores. Versions without power throttling refuse the call.
func stopPowerThrottling(process windows.Handle) {
	const processPowerThrottling, currentVersion, executionSpeed = 4, 1, 1
	// PROCESS_POWER_THROTTLING_STATE: a bit that is set in control and not in state turns that kind of throttling off.
	throttling := struct{ version, control, state uint32 }{version: currentVersion, control: executionSpeed}
	_, _, _ = setProcessInformation.Call(uintptr(process), processPowerThrottling, uintptr(unsafe.Pointer(&throttling)), unsafe.Sizeof(throttling))
}

func priorityClass(u Urgency) uint32 {
	switch u {
	case Background:
		return windows.IDLE_PRIORITY_CLASS
	case Watched:
		return windows.NORMAL_PRIORITY_CLASS
	}
	return windows.BELOW_NORMAL_PRIORITY_CLASS
}

// ourJob returns the job object that holds all children. It is never closed: when this process
// exits in any way, Windows closes it and kills them.
var ourJob = sync.OnceValues(func() (windows.Handle, error) {
	job, err := windows.CreateJobObject(nil, nil)
	if err != nil {
		return 0, fmt.Errorf("make a job object: %w", err)
	}
	limits := windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION{
		BasicLimitInformation: windows.JOBOBJECT_BASIC_LIMIT_INFORMATION{LimitFlags: windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE},
	}
	_, err = windows.SetInformationJobObject(job, windows.JobObjectExtendedLimitInformation, uintptr(unsafe.Pointer(&limits)), uint32(unsafe.Sizeof(limits)))
	return job, err
})

// bytesMoved returns how many bytes the process has read and written, or 0 if it is gone.
func bytesMoved(pid int) int64 {
	child, err := windows.OpenProcess(windows.PROCESS_QUERY_LIMITED_INFORMATION, false, uint32(pid))
	if err != nil {
		return 0
	}
	defer windows.CloseHandle(child)
	var moved windows.IO_COUNTERS
	if windows.NtQueryInformationProcess(child, windows.ProcessIoCounters, unsafe.Pointer(&moved), uint32(unsafe.Sizeof(moved)), nil) != nil {
		return 0
	}
	return int64(moved.ReadTransferCount + moved.WriteTransferCount)
}

func peakMemory(*os.ProcessState) int64 { return 0 }

func greedy(int64) bool { return false }
