package poll

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// A recorder keeps the failure of a test instead of reporting it.
type recorder struct {
	testing.TB
	name, failure string
}

func (r *recorder) Name() string      { return r.name }
func (r *recorder) Failed() bool      { return r.failure != "" }
func (r *recorder) Error(args ...any) { r.failure = fmt.Sprint(args...) }

func (r *recorder) Fatalf(format string, args ...any) {
	r.failure = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func TestUntilSaysWhyItStoppedWaiting(t *testing.T) {
	const exited, late = "stopped waiting: node1 has exited: disk full", "stopped waiting after 1m0s"
	for _, row := range []struct {
		name, waiter string
		allow        bool
		want         string
		after        time.Duration
	}{
		{"the exit of a node ends the wait at once", "TestMesh", false, exited, time.Second},
		{"it also ends the wait of a subtest", "TestMesh/row", false, exited, time.Second},
		{"another test waits on", "TestMeshes", false, late, Patience},
		{"an allowed exit changes nothing", "TestMesh", true, late, Patience},
	} {
		t.Run(row.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				node, exit := GuardNode(&recorder{TB: t, name: "TestMesh"}, "node1"), make(chan error, 1)
				node.Started(exit)
				if row.allow {
					node.Allow()
				}
				time.AfterFunc(time.Second, func() { exit <- errors.New("disk full") })
				waiter, began := &recorder{TB: t, name: row.waiter}, time.Now()
				var test sync.WaitGroup
				test.Go(func() { Until(waiter, "three copies", func() error { return errors.New("one copy") }) })
				test.Wait()
				want := "want: three copies\ngot:  one copy\n" + row.want
				if took := time.Since(began).Round(time.Second); waiter.failure != want || took != row.after {
					t.Errorf("got %q after %v, want %q after %v", waiter.failure, took, want, row.after)
				}
			})
		})
	}
}

func TestStoppingReportsAnExitThatNoWaitNoticed(t *testing.T) {
	test := &recorder{TB: t, name: t.Name()}
	node, exit := GuardNode(test, "node1"), make(chan error, 1)
	node.Started(exit)
	exit <- errors.New("disk full")
	if node.Stopping(); test.failure != "node1 has exited: disk full" {
		t.Errorf("got the failure %q, want the node's error", test.failure)
	}
	if err := Exited(test); err != nil {
		t.Errorf("after Stopping: got %v, want no error", err)
	}
}

func TestContextEndsWhenANodeExits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		exit := make(chan error, 1)
		GuardNode(t, "node1").Started(exit)
		for _, want := range []string{"stopped waiting after 1m0s", "stopped waiting: node1 has exited: disk full"} {
			ctx, cancel := Context(t, t.Context(), time.Minute)
			if <-ctx.Done(); context.Cause(ctx).Error() != want {
				t.Errorf("got %q, want %q", context.Cause(ctx), want)
			}
			cancel()
			exit <- errors.New("disk full")
		}
	})
}
