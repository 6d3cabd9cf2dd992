package main

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func TestScheduleDependsOnlyOnTheSeed(t *testing.T) {
	long := 10 * time.Minute
	one, same, another := schedule(7, 5, long, 5*time.Second, nemeses), schedule(7, 5, long, 5*time.Second, nemeses), schedule(8, 5, long, 5*time.Second, nemeses)
	if fmt.Sprint(one) != fmt.Sprint(same) {
		t.Error("a seed has two schedules")
	}
	if fmt.Sprint(one) == fmt.Sprint(another) {
		t.Error("two seeds have one schedule")
	}
	if shorter := schedule(7, 5, time.Minute, 5*time.Second, nemeses); len(shorter) == 0 || fmt.Sprint(one[:len(shorter)]) != fmt.Sprint(shorter) {
		t.Error("a shorter run does not begin like a longer one")
	}
	took := time.Duration(0)
	for _, r := range one {
		took += r.quiet + r.lasts
		struck := map[int]bool{}
		for _, b := range r.blows {
			for _, i := range b.victims {
				if struck[i] {
					t.Errorf("node %d is struck twice at once: %s", i+1, r)
				}
				struck[i] = true
			}
		}
		if len(struck) == 0 || len(struck) > 3 {
			t.Errorf("%d nodes are struck at once: %s, want length more than 0 and length at most 3", len(struck), r)
		}
	}
	if took > long || took < long-10*time.Second {
		t.Errorf("it takes %v, not %v", took, long)
	}
}

func TestScheduleRestsARareNemesis(t *testing.T) {
	at, last := time.Duration(0), -time.Hour
	for _, r := range schedule(1, 5, time.Hour, 5*time.Second, []nemesis{{name: "often"}, {name: "rare", rare: 5 * time.Minute}}) {
		at += r.quiet
		for _, b := range r.blows {
			if b.name != "rare" {
				continue
			}
			if at-last < b.rare || len(b.victims) != 1 {
				t.Errorf("at %v it strikes %v, and did at %v", at, b.victims, last)
			}
			last = at
		}
		at += r.lasts
	}
	if last < 0 {
		t.Errorf("it never strikes: got %v, want at least 0", last)
	}
}

func TestScheduleAimsAtTheLeader(t *testing.T) {
	r := round{blows: []strikes{{victims: []int{3, 1}}, {victims: []int{0}}}}
	for _, row := range []struct {
		leader        int
		first, second []int
	}{
		{3, []int{3, 1}, []int{0}},
		{2, []int{2, 1}, []int{0}},
		{1, []int{1, 3}, []int{0}},
		{0, []int{0, 1}, []int{3}},
	} {
		got := r.aimed(row.leader)
		if !slices.Equal(got.blows[0].victims, row.first) || !slices.Equal(got.blows[1].victims, row.second) {
			t.Errorf("with %d as leader: %v", row.leader, got.blows)
		}
	}
	if r.blows[0].victims[0] != 3 {
		t.Error("the schedule has changed")
	}
}
