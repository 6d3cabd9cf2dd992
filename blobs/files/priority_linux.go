package files

import "golang.org/x/sys/unix"

// SetIdlePriority makes the calling thread read only while no other uses the disk, or ends that. The
// caller must have locked its thread. Not all disk schedulers and no network file systems honour it.
func SetIdlePriority(idle bool) {
	const ofThread, idleClass = 1, 3 << 13 // IOPRIO_WHO_PROCESS, IOPRIO_CLASS_IDLE
	var class uintptr
	if idle {
		class = idleClass
	}
	unix.Syscall(unix.SYS_IOPRIO_SET, ofThread, 0, class)
}
