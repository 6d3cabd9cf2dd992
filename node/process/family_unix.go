//go:build unix

package process

import "syscall"

// PauseAll halts the processes.
func PauseAll(all []Member) { signalAll(all, syscall.SIGSTOP) }

// ResumeAll lets halted processes continue.
func ResumeAll(all []Member) { signalAll(all, syscall.SIGCONT) }

// KillFamily kills the process and its descendants, whether they are paused or not.
func KillFamily(root int) {
	Pause(root) // so that none starts a child that we miss
	signalAll(Family(root), syscall.SIGKILL)
}

func signalAll(all []Member, signal syscall.Signal) {
	for _, m := range all {
		syscall.Kill(m.pid, signal) // an error says that it has ended
	}
}
