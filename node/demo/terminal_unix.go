//go:build unix

package demo

import (
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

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

// isClosed reports whether the reader of a pipe is gone.
func isClosed(out *os.File) bool {
	fds := []unix.PollFd{{Fd: int32(out.Fd()), Events: unix.POLLOUT}}
	_, err := unix.Poll(fds, 0)
	return err == nil && fds[0].Revents&(unix.POLLERR|unix.POLLHUP) != 0
}

// detached starts a process that gets no signals from our terminal or for our process group.
func detached() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
