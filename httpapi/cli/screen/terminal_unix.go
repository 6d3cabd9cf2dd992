//go:build unix

package screen

import (
	"os"
	"os/signal"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const canReadKeys = true

func enableEscapes(*os.File) bool { return true }

// inBackground reports whether another job has the terminal. Changing its mode would then stop us.
func inBackground(terminal *os.File) bool {
	group, err := unix.IoctlGetInt(int(terminal.Fd()), unix.TIOCGPGRP)
	return err == nil && group != syscall.Getpgrp()
}

// readKeys waits a while for input. It uses select, because poll does not support terminals on macOS.
func readKeys(terminal *os.File, wait time.Duration) (typed string, open bool) {
	var readable unix.FdSet
	readable.Set(int(terminal.Fd()))
	timeout := unix.NsecToTimeval(wait.Nanoseconds())
	if n, err := unix.Select(int(terminal.Fd())+1, &readable, nil, nil, &timeout); n <= 0 {
		return "", err == nil || err == unix.EINTR
	}
	var buf [4096]byte
	n, err := terminal.Read(buf[:])
	return string(buf[:n]), err == nil
}

// catchSuspend sends Ctrl-Z to c, unless there is no shell that could continue the process.
func catchSuspend(c chan<- os.Signal) {
	if session, err := unix.Getsid(0); err == nil && session != syscall.Getpgrp() {
		signal.Notify(c, syscall.SIGTSTP)
	}
}

// suspend stops the process. Go cannot restore the default action of SIGTSTP.
func suspend() { syscall.Kill(os.Getpid(), syscall.SIGSTOP) }
