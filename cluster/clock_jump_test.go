package cluster

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// TestClockOfALeaderIsDoubted: by itself where it jumps, and by the others where it
// was wrong from the start.
func TestClockOfALeaderIsDoubted(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		off := map[*node]*atomic.Int64{}
		m.prepare = func(n *node) {
			ahead := &atomic.Int64{}
			off[n] = ahead
			n.c.clock.wall = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
		}
		nodes := m.up(3)
		leader := m.leader(nodes...)
		others := except(nodes, leader)
		doubts := func(words string) func() error {
			return func() error {
				if err := leader.c.ClockError(); err == nil || !strings.Contains(err.Error(), words) {
					return errors.Join(errors.New("it says"), err)
				}
				return nil
			}
		}
		poll.Until(t, "the clocks agree", leader.c.ClockError)
		off[leader].Store(int64(8 * 24 * time.Hour))
		if err := doubts("jumped: it is 192h0m0s ahead of")(); err != nil {
			t.Error("a clock that has just jumped: ", err)
		}
		off[leader].Store(0)
		if err := leader.c.ClockError(); err != nil {
			t.Error("a clock that is right again: ", err)
		}
		for _, n := range others {
			off[n].Store(-int64(time.Hour))
		}
		poll.Until(t, "most clocks differ", doubts("1h0m0s ahead of those of other voting nodes"))
		off[others[0]].Store(0)
		poll.Until(t, "only one clock differs", leader.c.ClockError)
	})
}

// TestClockOfTheLeaderCounts where a node's clock is far off, unless most clocks differ
// from the leader's.
func TestClockOfTheLeaderCounts(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		off := map[*node]*atomic.Int64{}
		m.prepare = func(n *node) {
			ahead := &atomic.Int64{}
			off[n] = ahead
			n.c.clock.wall = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
		}
		nodes := m.up(3)
		leader := m.leader(nodes...)
		others := except(nodes, leader)
		wrong := func(n *node) time.Duration { return time.Until(n.c.Now()).Round(time.Minute) }
		off[others[0]].Store(-int64(30 * 24 * time.Hour))
		poll.Until(t, "a node that is a month behind has the leader's time", func() error {
			if wrong := wrong(others[0]); wrong != 0 {
				return fmt.Errorf("it is %v off", wrong)
			}
			return nil
		})
		off[others[0]].Store(0)
		off[leader].Store(int64(8 * 24 * time.Hour))
		poll.Until(t, "each has its own time again", func() error {
			for _, n := range others {
				if wrong := wrong(n); wrong != 0 || !n.c.gossip.clockOff.Load() {
					return fmt.Errorf("%s is %v off", n.name, wrong)
				}
			}
			return nil
		})
	})
}

func TestClockJump(t *testing.T) {
	var c clock
	start := time.Now()
	for _, look := range []struct {
		name       string
		ahead      time.Duration
		after      time.Duration
		wantJumped bool
	}{
		{"a right clock", 0, 0, false},
		{"one that is slowly set right", 8 * time.Second, time.Hour, false},
		{"and goes on so", 16 * time.Second, 2 * time.Hour, false},
		{"one that jumps", 8 * 24 * time.Hour, 3 * time.Hour, true},
		{"and comes back", 16 * time.Second, 3*time.Hour + time.Minute, false},
		{"one that jumps back", -time.Hour, 4 * time.Hour, true},
		{"and stays there for a while", -time.Hour, 4*time.Hour + 59*time.Minute, true},
		{"and for an hour", -time.Hour, 5 * time.Hour, false},
		{"and is believed", -time.Hour, 5*time.Hour + time.Second, false},
	} {
		if jump := c.evaluateOffset(look.ahead, start.Add(look.after)); (jump != 0) != look.wantJumped {
			t.Errorf("%s: %v", look.name, jump)
		}
	}
}

func TestClockComparedWithOthers(t *testing.T) {
	for _, c := range []struct {
		name  string
		ahead []time.Duration
		want  time.Duration
	}{
		{"a node alone", nil, 0},
		{"two that agree", []time.Duration{time.Second}, 0},
		{"two that do not: nobody knows who is right", []time.Duration{-time.Minute}, -time.Minute},
		{"three, of which another one is wrong", []time.Duration{time.Hour, 0}, 0},
		{"three, of which this one is wrong", []time.Duration{time.Hour, time.Hour + time.Second}, time.Hour + time.Second},
	} {
		if got := skewFromMajority(c.ahead); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}
