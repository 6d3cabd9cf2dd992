package simnet

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// networks maps each test that is inside [Run] to its *Network.
var networks sync.Map

// Of returns the network of a test that is inside [Run], and nil for any other test.
func Of(t testing.TB) *Network {
	n, _ := networks.Load(t)
	network, _ := n.(*Network)
	return network
}

// Run runs f in simulated time, with a new network; see [Of]. f must not call t.Run or t.Parallel,
// and must stop every goroutine that it starts.
//
// The clock starts a day before the real one. File times come from the real clock, and code that
// trusts a file because it has not changed for a while must not take a new one for old.
func Run(t *testing.T, f func(t *testing.T)) {
	t.Helper()
	start := time.Now().Add(-24 * time.Hour)
	var b bubble
	ended := make(chan struct{})
	defer close(ended)
	go b.watchClock(t.Name(), ended)
	defer func() {
		t.Helper()
		switch p := recover(); {
		case p == nil:
		case strings.HasPrefix(fmt.Sprint(p), "deadlock: "): // synctest does not export the type
			if left := slices.DeleteFunc(b.goroutines(), abandonedByRaft); len(left) > 0 {
				t.Errorf("%v:\n\n%s", p, strings.Join(left, "\n\n"))
			}
		default:
			panic(p)
		}
	}()
	_ = t.Context().Done() // made here, because the test would crash at its end if f made this channel
	skipped := false
	synctest.Test(t, func(t *testing.T) {
		b.enter()
		time.Sleep(time.Until(start))
		networks.Store(t, New())
		t.Cleanup(func() { // runs last
			skipped = t.Skipped()
			networks.Delete(t)
			time.Sleep(10 * time.Minute) // lets the timeouts of closed connections expire
		})
		f(t)
	})
	if skipped { // synctest would report it as passed
		t.SkipNow()
	}
}
