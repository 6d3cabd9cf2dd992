package cli

import (
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// timerSlack is how late the kernel may wake a node's threads.
const timerSlack = 2 * time.Millisecond

// SetTimerSlack lets the kernel wake this process slightly late, and so less often. While any
// goroutine runs, the Go runtime's monitor thread wakes every 20 microseconds. With three nodes on
// two cores that took a sixth of the CPU time of a write, and a third of that of an idle leader.
//
// A thread inherits its slack from the thread that created it (PR_SET_TIMERSLACK in prctl(2)), and
// the monitor thread starts before main. So SetTimerSlack re-executes the program in the same process.
// If that fails, the program continues unchanged. Call it before handling signals: one that was
// already caught would be lost.
func SetTimerSlack() {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	slack := func() time.Duration {
		n, _ := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
		return time.Duration(n)
	}
	if slack() >= timerSlack {
		return
	}
	program, err := os.Executable()
	if err != nil || unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(timerSlack), 0, 0, 0) != nil || slack() < timerSlack {
		return
	}
	// A script's background job ignores SIGINT, so a second one would not end the node. Exec keeps an
	// ignored signal ignored, but gives a handled one its default action.
	if signal.Ignored(os.Interrupt) {
		signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	}
	_ = syscall.Exec(program, os.Args, os.Environ()) // returns only on failure
}
