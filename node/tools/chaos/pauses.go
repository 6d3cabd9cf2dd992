package main

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
)

// longestPause is for how long writes may pause in one home while a majority can reach each other.
const longestPause = 10 * time.Second

// wait lets a round last, and reports whether playing allowed all of it. Meanwhile it measures how long
// writes pause. Rounds with slow lines are not like one home, so only [storm.judge] applies to them.
func (s *storm) wait(playing context.Context, r round) (whole bool) {
	if s.book == nil || r.struck() > (s.mesh.Len()-1)/2 || slices.ContainsFunc(r.blows, func(b strikes) bool { return b.needs&wires != 0 }) {
		return retry.Sleep(playing, r.lasts)
	}
	var well []int
	for i := range s.mesh.Len() {
		if !slices.ContainsFunc(r.blows, func(b strikes) bool { return slices.Contains(b.victims, i) }) {
			well = append(well, i)
		}
	}
	var probes sync.WaitGroup
	defer probes.Wait()
	ctx, cancel := context.WithTimeout(playing, r.lasts)
	defer cancel()
	var since atomic.Pointer[time.Time] // the last write of a probe, or the last moment without a majority
	since.Store(new(time.Now()))
	var longest time.Duration
	for retry.Sleep(ctx, time.Second/2) {
		pause := min(s.book.idle(), time.Since(*since.Load()))
		if longest = max(longest, pause); pause < 2*time.Second { // people write often enough, unless they all wait for a victim
			continue
		}
		probes.Go(func() {
			if !s.hasMajority(ctx, well) || s.writes(ctx, well) {
				since.Store(new(time.Now()))
			}
		})
	}
	if s.longestPause = max(s.longestPause, longest); longest > longestPause {
		s.book.lie(fmt.Sprintf("writes paused for %.0f s, though a majority could reach each other: %s", longest.Seconds(), r))
	}
	return playing.Err() == nil
}

// hasMajority reports whether enough of these nodes run and vote. One of them may still be starting, or
// have no vote since it lost its disk.
func (s *storm) hasMajority(ctx context.Context, nodes []int) bool {
	answer, voters := 0, s.mesh.Len()
	for _, i := range nodes {
		if count, err := s.mesh.Voters(ctx, i); err == nil && count > 0 {
			answer, voters = answer+1, min(voters, count)
		}
	}
	return answer-(s.mesh.Len()-voters) > voters/2
}

// writes reports whether one of these nodes commits a change at once.
func (s *storm) writes(ctx context.Context, nodes []int) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	var wrote atomic.Bool
	var all sync.WaitGroup
	for _, i := range nodes {
		all.Go(func() {
			probe, err := s.user.At(s.mesh.URL(i)).AddPlaylist(ctx, httpapi.NewPlaylist{Name: fmt.Sprint("probe ", i, time.Now().UnixNano())})
			if err == nil && !probe.Waiting {
				wrote.Store(true)
				cancel()
			}
		})
	}
	all.Wait()
	return wrote.Load()
}
