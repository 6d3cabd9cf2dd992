package worker

import (
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// An Outlook is what the output of a running task suggests so far. Unknown values are 0.
type Outlook struct {
	Size int64   // bytes of the finished output
	FPS  float64 // frames encoded per second
}

// withProgress returns the outlook after a report of FFmpeg. A report without evidence, such as one of an analysis pass,
// changes nothing.
func (o Outlook) withProgress(t *taskRun, now ffmpeg.Progress) Outlook {
	const (
		enoughBytes = 1 << 20 // FFmpeg writes in steps of 256 kB
		enoughShare = 0.03
	)
	if now.OutTime <= 0 {
		return o
	}
	if t.plan.Format.Kind == media.Video {
		o.FPS = now.Speed * float64(now.Frame) / now.OutTime
	}
	seconds := 0.0
	switch {
	case t.task.Kind == state.Convert || t.task.Kind == state.Audio:
		seconds = t.plan.Duration()
	case t.task.Kind == state.Segment && !t.plan.Video.PerScene: // scenes are files of their own
		seconds = t.task.Seconds
	}
	if seconds > 0 && now.Bytes >= enoughBytes && now.OutTime >= enoughShare*seconds {
		o.Size = int64(float64(now.Bytes) * max(1, seconds/now.OutTime))
	}
	return o
}
