//go:build !windows

package awake

import (
	"context"
	"os/exec"
	"runtime"
	"time"
)

// inhibitors are the commands that prevent sleep while cat runs. The first one that works is used.
var inhibitors = map[string][][]string{
	"darwin": {{"caffeinate", "-i", "cat"}},
	"linux": {
		// Desktops suspend by timers of their own, and "idle" would also keep some from locking the screen.
		{"systemd-inhibit", "--what=sleep", "--who=malla", "--why=Converting or checking files", "cat"},
		// By default, logind allows only this to services and remote logins that are not root.
		{"systemd-inhibit", "--what=idle", "--who=malla", "--why=Converting or checking files", "cat"},
	},
}

// prevent prevents idle sleep until release is called.
func prevent() (release func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for _, command := range inhibitors[runtime.GOOS] {
			inhibit(ctx, command) // it returns early only if it does not work
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

// inhibit runs an inhibitor until ctx ends. Only this process can write to its input, so cat also ends if this process is killed.
func inhibit(ctx context.Context, command []string) {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	input, err := cmd.StdinPipe()
	if err != nil {
		return
	}
	cmd.Cancel, cmd.WaitDelay = input.Close, time.Second
	_ = cmd.Run()
}
