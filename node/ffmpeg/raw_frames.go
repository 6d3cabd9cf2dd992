package ffmpeg

import "time"

// RawFrames receives the frames that an [Invocation] writes to its standard output. They count as its progress, so its
// arguments must begin with [QuietArgs].
type RawFrames struct {
	Bytes int          // of each frame
	Rate  float64      // frames per second
	Take  func([]byte) // must not keep the frame
}

// RawFramesArgs returns the last arguments of a run that writes the frames with a label to [RawFrames]. Their times must be
// their numbers, at 25 a second.
func RawFramesArgs(label string) []string {
	return []string{"-map", label, FPSModeFlag, "passthrough", TimeBaseFlag, "1/25", "-threads", "1", "-f", "rawvideo", "pipe:1"}
}

// A frameReader cuts the output of ffmpeg into [RawFrames]. Only one goroutine may write to it.
type frameReader struct {
	RawFrames
	progress *progressReader

	frame []byte
	spent time.Duration // in Take
}

func (r *frameReader) Write(b []byte) (int, error) {
	for rest := b; len(rest) > 0; {
		n := min(len(rest), r.Bytes-len(r.frame))
		r.frame, rest = append(r.frame, rest[:n]...), rest[n:]
		if len(r.frame) < r.Bytes {
			break
		}
		began := time.Now()
		r.Take(r.frame)
		r.spent += time.Since(began)
		r.frame = r.frame[:0]

		r.progress.next.Frame++
		r.progress.next.OutTime = float64(r.progress.next.Frame) / r.Rate
		r.progress.finishBlock()
	}
	return len(b), nil
}
