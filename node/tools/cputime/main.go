// Cputime runs the program in its arguments, and then prints the CPU time that it used together with
// its descendants. .ci/test runs each package's tests with it. It exits with 0 only if the program did.
package main

import (
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
)

func main() {
	if len(os.Args) < 2 {
		fmt.Fprintln(os.Stderr, "usage: cputime PROGRAM [ARGUMENT...]")
		os.Exit(2)
	}
	cmd := exec.Command(os.Args[1], os.Args[2:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr

	// go test asks tests that hang for their stacks with SIGQUIT.
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGQUIT, syscall.SIGTERM, os.Interrupt)
	adoptOrphans()
	if err := cmd.Start(); err != nil {
		fmt.Fprintln(os.Stderr, "cputime:", err)
		os.Exit(1)
	}
	go func() {
		for s := range signals {
			cmd.Process.Signal(s)
		}
	}()

	used, err := wait(cmd)
	fmt.Printf("cputime: %.2f s\n", used.Seconds())
	if err != nil {
		fmt.Fprintln(os.Stderr, "cputime:", err)
		os.Exit(1)
	}
}
