package cluster

import (
	"testing"
	"time"
)

func TestIdleMeshRests(t *testing.T) {
	var r idleState
	now := time.Now()
	for _, look := range []struct {
		after time.Duration // since the look before
		index uint64
		calm  bool
		rests bool
	}{
		{0, 7, true, false},
		{9 * time.Second, 7, true, false},
		{time.Second, 7, true, true},
		{time.Hour, 7, true, true},
		{time.Second, 8, true, false}, // something changed
		{9 * time.Second, 8, true, false},
		{time.Second, 8, false, false}, // a node is busy
		{9 * time.Second, 8, true, false},
		{time.Second, 8, true, true},
		{time.Second, 8, false, false},
	} {
		now = now.Add(look.after)
		was := r.on
		changed := r.update(look.index, look.calm, 10*time.Second, now)
		if r.on != look.rests || changed != (was != r.on) {
			t.Errorf("%+v: it rests: %t, changed: %t, want r.on %v and changed %v", look, r.on, changed, look.rests, (was != r.on))
		}
	}
}
