package simnet

import (
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"sync/atomic"
	"time"
)

// A bubble finds the goroutines of one simulated test, to explain why it cannot continue.
type bubble struct {
	name atomic.Value // string; how stack traces call it
}

var bubbleName = regexp.MustCompile(`synctest bubble \d+\b`)

// enter must be called by a goroutine of the test.
func (b *bubble) enter() { b.name.Store(bubbleName.FindString(stacks(1<<10, false))) }

func stacks(size int, all bool) string {
	buf := make([]byte, size)
	return string(buf[:runtime.Stack(buf, all)])
}

// goroutines returns the stack trace of each goroutine of the test.
func (b *bubble) goroutines() []string {
	name, _ := b.name.Load().(string)
	var found []string
	for stack := range strings.SplitSeq(stacks(32<<20, true), "\n\n") {
		if state, _, _ := strings.Cut(stack, "\n"); name != "" && bubbleName.FindString(state) == name {
			found = append(found, stack)
		}
	}
	return found
}

// watchClock ends the process if a mutex has stopped the test's clock. Nothing else could end the
// test, which would hang until the timeout of the whole package.
func (b *bubble) watchClock(test string, ended <-chan struct{}) {
	tick := time.NewTicker(10 * time.Second)
	defer tick.Stop()
	for before, times := "", 0; ; {
		select {
		case <-ended:
			return
		case <-tick.C:
		}
		now := lockedOut(b.goroutines())
		if times++; now == "" || now != before {
			before, times = now, 0
		}
		if times == 2 {
			panic(fmt.Sprintf("%s: simulated time has stopped. These goroutines wait for a mutex whose owner waits for the clock:\n\n%s", test, now))
		}
	}
}

// lockedOut returns the stack traces that wait for a mutex, or "" if any goroutine can still make
// progress.
func lockedOut(goroutines []string) string {
	var found []string
	for _, stack := range goroutines {
		switch state, _, _ := strings.Cut(stack, "\n"); {
		case strings.Contains(state, "(durable)"):
		case strings.Contains(state, "Mutex."):
			found = append(found, stack)
		default:
			return ""
		}
	}
	return strings.Join(found, "\n\n")
}

// abandonedByRaft reports whether a goroutine waits inside hashicorp/raft. After its shutdown, that
// library never answers the futures that were still queued, and nobody else can.
func abandonedByRaft(stack string) bool {
	_, calls, _ := strings.Cut(stack, "\n")
	return strings.HasPrefix(calls, "github.com/hashicorp/raft.")
}
