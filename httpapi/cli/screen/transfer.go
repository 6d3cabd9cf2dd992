package screen

import (
	"cmp"
	"time"
)

// A Transfer is an upload or a download. The zero value has not begun.
type Transfer struct {
	done, total int64
	resumedAt   int64 // bytes that were done when it began
	began, last time.Time
}

// Advance records how many bytes are done.
func (t *Transfer) Advance(done, total int64, now time.Time) {
	if t.began.IsZero() || done < t.done {
		t.began, t.resumedAt = now, done
	}
	t.done, t.total, t.last = done, total, now
}

func (t Transfer) begun() bool   { return t.total > 0 }
func (t Transfer) running() bool { return t.done < t.total }

// speed returns the bytes per second, or 0 while there is too little to measure.
func (t Transfer) speed() float64 {
	if took := t.last.Sub(t.began); took >= 200*time.Millisecond {
		return float64(t.done-t.resumedAt) / took.Seconds()
	}
	return 0
}

// secondsLeft returns the time that the rest takes, or 0 if that is unknown.
func (t Transfer) secondsLeft() float64 { return secondsFor(t.total-t.done, t.speed()) }

func secondsFor(bytes int64, speed float64) float64 {
	if speed <= 0 {
		return 0
	}
	return float64(bytes) / speed
}

// downloadSpeed returns the best guess at the speed of a file's download, or 0.
func (b *Board) downloadSpeed(f *File) float64 {
	return cmp.Or(f.Download.speed(), f.Upload.speed(), b.speed)
}

// secondsLeft returns the time until a file is saved, or 0 if that is unknown. If its conversion has no estimate yet,
// the time is only that of the upload, and complete is false.
func (b *Board) secondsLeft(f *File) (seconds float64, complete bool) {
	switch {
	case f.Download.begun():
		return secondsFor(f.Download.total-f.Download.done, b.downloadSpeed(f)), true
	case f.job.ETA == nil:
		return f.Upload.secondsLeft(), false
	}
	seconds = max(f.Upload.secondsLeft(), *f.job.ETA) // a large film is converted during its upload
	if b.Transfers {
		seconds += secondsFor(f.job.ExpectedSize, b.downloadSpeed(f))
	}
	return seconds, true
}
