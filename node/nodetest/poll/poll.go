// Package poll lets tests wait for a condition, without waiting in vain for a node that has exited.
package poll

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/blobs/retry"
	"malla/node/nodetest/simnet"
)

// Patience is the timeout of [Until]. It allows for a busy machine, and is not a performance limit.
const Patience = time.Minute

// Until waits until check returns nil. It fails the test with what was wanted and the last error,
// after [Patience] or as soon as a node has exited; see [Guard].
func Until(t testing.TB, want string, check func() error) {
	t.Helper()
	Within(t, Patience, want, check)
}

// UntilTrue is like [Until] for a condition that has no more to say than yes or no.
func UntilTrue(t testing.TB, want string, holds func() bool) {
	t.Helper()
	Until(t, want, func() error {
		if !holds() {
			return errors.New("it is not so")
		}
		return nil
	})
}

// Within is like [Until] with another timeout.
func Within(t testing.TB, limit time.Duration, want string, check func() error) {
	t.Helper()
	deadline, longest, longestRest := time.Now().Add(limit), 20*time.Millisecond, 250*time.Millisecond
	if simnet.Of(t) != nil { // a pause is free, but a check is not
		longest, longestRest = 100*time.Millisecond, 0
	}
	for checks := 1; ; checks++ {
		began := time.Now()
		err := check()
		if err == nil {
			return
		}
		if exit := Exited(t); exit != nil {
			t.Fatalf("want: %s\ngot:  %v\nstopped waiting: %v", want, err, exit)
		}
		if !time.Now().Before(deadline) {
			t.Fatalf("want: %s\ngot:  %v\nstopped waiting after %v", want, err, limit)
		}
		pause := retry.Backoff{First: time.Millisecond, Max: longest}.After(checks)
		rest := min(9*time.Since(began), longestRest) // an expensive check must leave the CPU to the nodes that it waits for
		time.Sleep(min(max(pause, rest), time.Until(deadline)))
	}
}

// Context returns a context for a wait that does not poll. It ends with parent, after limit, or as
// soon as a node has exited, and [context.Cause] says why. The caller must call cancel.
func Context(t testing.TB, parent context.Context, limit time.Duration) (ctx context.Context, cancel func()) {
	ctx, stop := context.WithCancelCause(parent)
	var watching sync.WaitGroup
	watching.Go(func() {
		for late := time.After(limit); ctx.Err() == nil; {
			select {
			case <-ctx.Done():
			case <-late:
				stop(fmt.Errorf("stopped waiting after %v", limit))
			case <-time.After(100 * time.Millisecond):
				if exit := Exited(t); exit != nil {
					stop(fmt.Errorf("stopped waiting: %w", exit))
				}
			}
		}
	})
	return ctx, func() { stop(nil); watching.Wait() }
}

// A guard watches one node of a test.
type guard struct {
	test   string
	exited func() error
}

// guards has the *guard of every node of the running tests as a key.
var guards sync.Map

// Guard ends all waiting in the test and its subtests once exited returns an error. exited must not
// block, and must be safe for concurrent use.
func Guard(t testing.TB, exited func() error) {
	g := &guard{t.Name() + "/", exited}
	guards.Store(g, nil)
	t.Cleanup(func() { guards.Delete(g) })
}

// Exited returns the first error from the guards of the test and its parents.
func Exited(t testing.TB) error {
	name := t.Name() + "/"
	for key := range guards.Range {
		if g := key.(*guard); strings.HasPrefix(name, g.test) {
			if err := g.exited(); err != nil {
				return err
			}
		}
	}
	return nil
}

// A Node is a guard for a node that reports its exit on a channel. It is safe for concurrent use.
type Node struct {
	t    testing.TB
	name string

	mu      sync.Mutex // guards the fields below
	exit    <-chan error
	err     error // received from exit
	allowed bool
}

// GuardNode returns a guard for the node with that name. It watches nothing yet.
func GuardNode(t testing.TB, name string) *Node {
	n := &Node{t: t, name: name}
	Guard(t, n.exited)
	return n
}

// Started watches the channel of the node's new run.
func (n *Node) Started(exit <-chan error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.exit, n.err = exit, nil
}

// Stopping ends the run. It fails the test if the node had exited by itself, so that the result does
// not depend on whether the test happened to be waiting.
func (n *Node) Stopping() {
	n.t.Helper()
	if err := n.exited(); err != nil && !n.t.Failed() {
		n.t.Error(err)
	}
	n.Started(nil)
}

// Allow lets the node exit from now on, and leaves its channel to the test.
func (n *Node) Allow() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.allowed = true
}

func (n *Node) exited() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.allowed {
		return nil
	}
	select {
	case err := <-n.exit:
		n.exit, n.err = nil, fmt.Errorf("%s has exited: %w", n.name, err)
	default:
	}
	return n.err
}
