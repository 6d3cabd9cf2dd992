package ffmpeg

import (
	"math"
	"strconv"
	"strings"
	"sync/atomic"

	"malla/node/media"
)

// Progress is how far a conversion has come.
type Progress struct {
	OutTime  float64 `json:"out_time"` // seconds of output that are done
	Fraction float64 `json:"fraction"` // 0 to 1 of the whole, never falling; 1 only when the work is done
	Speed    float64 `json:"speed"`    // seconds of media a second; 0 while unknown
	Frame    int64   `json:"frame"`    // frames that are done; 0 for audio
	Bytes    int64   `json:"bytes"`    // written so far
}

// maxFraction is the highest Fraction of a running conversion, whose trailer is still to be written.
const maxFraction = 0.999

// A progressReader parses the output of ffmpeg's -progress option: blocks of key=value lines that
// end with the key "progress". Only one goroutine may write to it.
type progressReader struct {
	duration float64 // seconds, 0 for unknown
	report   func(Progress)

	lines   lineBuffer
	next    Progress
	last    Progress
	advance atomic.Int64 // changes of time, frame or size so far
}

func (p *progressReader) Write(b []byte) (int, error) {
	return p.lines.split(b, func(line string) error {
		key, value, _ := strings.Cut(line, "=")
		p.take(strings.TrimSpace(key), strings.TrimSpace(value))
		return nil
	})
}

func (p *progressReader) take(key, value string) {
	switch key {
	case "frame":
		p.next.Frame = media.Text(value).Count(math.MaxInt64)
	case "total_size":
		p.next.Bytes = media.Text(value).Count(math.MaxInt64)
	case "out_time_us":
		const overflow = 1 << 62 // with -copyts, FFmpeg 7 and later may subtract the start from "no timestamp"
		if us, err := strconv.ParseInt(value, 10, 64); err == nil && us > 0 && us < overflow {
			p.next.OutTime = float64(us) / 1e6
		}
	case "speed":
		p.next.Speed = media.Text(strings.TrimSuffix(value, "x")).Seconds()
	case "progress":
		p.finishBlock()
	}
}

func (p *progressReader) finishBlock() {
	if p.next.OutTime > p.last.OutTime || p.next.Frame > p.last.Frame || p.next.Bytes > p.last.Bytes {
		p.advance.Add(1)
	}
	if p.duration > 0 {
		p.next.Fraction = max(p.last.Fraction, min(p.next.OutTime/p.duration, maxFraction))
	}
	p.last = p.next
	if p.report != nil {
		p.report(p.last)
	}
}
