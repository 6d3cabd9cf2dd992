package auth

import (
	"testing"
	"time"
)

// A try is counted when it begins, and taken back where it was right or nobody checked it.
func TestTriesAreCountedBeforehand(t *testing.T) {
	now := start
	th := NewThrottle(5, func() time.Time { return now })
	begun := 0
	for range 20 {
		if th.Begin("ana") == 0 {
			begun++
		}
	}
	if begun != 5 || th.Wait("ana") != time.Second {
		t.Errorf("%d tries at once, then %v to wait, want 5 and %v", begun, th.Wait("ana"), time.Second)
	}
	th.Forgive("ana")
	if wait := th.Begin("ana"); wait != 0 || th.Begin("ana") != time.Second {
		t.Errorf("after one was taken back there is %v to wait", wait)
	}
	th.Hold("ana", time.Hour)
	if th.Wait("ana") != maxPause {
		t.Errorf("held for %v, want %v", th.Wait("ana"), maxPause)
	}
	th.Succeed("ana")
	th.Forgive("ana")
	th.Hold("bob", time.Minute)
	if th.Failed("ana") || !th.Failed("bob") || th.Begin("ana") != 0 {
		t.Error("a success is not forgotten, or who is held is not known")
	}
	th.Forgive("ana")
	if th.Failed("ana") {
		t.Error("what was taken back is remembered")
	}
}
