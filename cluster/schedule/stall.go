package schedule

import (
	"fmt"
	"time"

	"malla/cluster/state"
)

// Progress is the progress that a node reports for a task.
type Progress struct {
	Fraction float64 // progress, 0..1
	Speed    float64 // seconds of media per second
	Waiting  bool    // queued behind other tasks
	Moved    int64   // bytes fetched, written and stored
}

// Reports holds the progress reports of each node. Nodes that did not respond are absent.
type Reports map[state.NodeID]map[state.TaskID]Progress

// A StallDetector detects stalled tasks. The zero value is ready to use.
type StallDetector struct {
	tasks map[attemptID]attemptProgress
	last  time.Time // time of the last check
}

// An attemptProgress is the last known progress of an attempt.
type attemptProgress struct {
	progress Progress
	started  bool      // its node has reported it
	answered time.Time // when its node last responded
	moved    time.Time // when its progress last changed
}

// Stalled records the reports and returns releases for attempts that have made no progress for the
// duration after. That time starts when w first sees an attempt, so neither a new leader nor one
// that was suspended releases a task for time that it did not observe.
func (w *StallDetector) Stalled(v *state.View, heard Reports, after time.Duration, now time.Time) []state.Release {
	slept := now.Sub(w.last) > after/2
	w.last = now
	next := map[attemptID]attemptProgress{}
	var stalled []state.Release
	for k := range v.TasksAssigned() {
		s, seen := w.tasks[idOf(k)]
		if !seen || slept {
			s = attemptProgress{answered: now, moved: now}
		}
		s.update(heard, k, now)
		next[idOf(k)] = s
		if now.Sub(s.moved) >= after {
			stalled = append(stalled, state.Release{
				Task: k.ID, Attempt: k.Attempt, Cause: state.Stalled, Reason: s.reason(after, now), Blame: v.Level() >= state.FilmLevel,
			})
		}
	}
	w.tasks = next
	return stalled
}

func (s *attemptProgress) update(heard Reports, k *state.Task, now time.Time) {
	theirs, answers := heard[k.Node]
	if !answers {
		return
	}
	s.answered = now
	f, begun := theirs[k.ID]
	if !begun {
		return
	}
	if f != s.progress || f.Waiting || !s.started {
		s.progress, s.started, s.moved = f, true, now
	}
}

// reason returns the reason to show to users.
func (s *attemptProgress) reason(after time.Duration, now time.Time) string {
	after = after.Round(time.Second)
	switch {
	case now.Sub(s.answered) >= after/2:
		return fmt.Sprintf("its node did not answer for %v", after)
	case !s.started:
		return fmt.Sprintf("its node did not begin it within %v", after)
	}
	return fmt.Sprintf("it made no progress for %v", after)
}
