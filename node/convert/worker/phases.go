package worker

import (
	"time"

	"malla/node/ffmpeg"
)

// A PhaseProgress says how far a task is within what it does now.
type PhaseProgress struct {
	Phase ffmpeg.Phase // "" while the encoder runs
	Done  float64      // from 0 to 1
	Left  float64      // seconds; 0 if it is too early to tell
}

// A phase is the current step of an attempt.
type phase struct {
	name  ffmpeg.Phase
	began time.Time

	from, bytes int64   // unless the encoder runs: the bytes that the attempt had moved before, and those that it will add
	first       float64 // if it does: its fraction at began
}

// withEncoder returns the phase after the encoder has reported a fraction. It begins late, so its speed counts from its first progress.
func (p phase) withEncoder(was, fraction float64, now time.Time) phase {
	if p.name != "" || p.first == 0 || fraction < was {
		return phase{began: now, first: fraction}
	}
	return p
}

// progress returns how far the phase is after the attempt has moved so many bytes, or its encoder has reached a fraction.
func (p phase) progress(moved int64, fraction float64, now time.Time) PhaseProgress {
	const mostDone, enoughSeconds, enoughGain = 0.99, 1, 0.005
	if p.name != "" {
		fraction = min(float64(moved-p.from)/float64(max(1, p.bytes)), mostDone)
	}
	at := PhaseProgress{Phase: p.name, Done: fraction}
	elapsed, gain := now.Sub(p.began).Seconds(), fraction-p.first
	if !p.began.IsZero() && elapsed >= enoughSeconds && gain >= enoughGain {
		at.Left = elapsed * (1 - fraction) / gain
	}
	return at
}

// beginPhase implements [ffmpeg.WithPhases].
func (r *running) beginPhase(name ffmpeg.Phase, bytes int64) {
	r.phase = phase{name: name, began: time.Now(), from: r.moved.Load(), bytes: bytes}
}
