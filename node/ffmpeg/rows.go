package ffmpeg

import (
	"bytes"
	"strings"
)

// RowWriter splits ffprobe's output into lines and fields. Only one goroutine may write to it.
type RowWriter struct {
	Take  func(f []string) error
	lines lineBuffer
}

func (r *RowWriter) Write(b []byte) (int, error) {
	return r.lines.split(b, func(line string) error {
		row, _, _ := strings.Cut(strings.TrimSuffix(line, "\r"), "side_data|") // FFmpeg 4.4 puts no separator before it
		return r.Take(strings.Split(row, "|"))
	})
}

// A lineBuffer keeps the start of a line until its end is written.
type lineBuffer []byte

// split is like Write, and passes on each line that b completes.
func (l *lineBuffer) split(b []byte, take func(line string) error) (int, error) {
	for part := range bytes.Lines(b) {
		part, whole := bytes.CutSuffix(part, []byte("\n"))
		if len(*l)+len(part) <= 4096 {
			*l = append(*l, part...)
		}
		if !whole {
			break
		}
		line := string(*l)
		*l = (*l)[:0]
		if err := take(line); err != nil {
			return 0, err
		}
	}
	return len(b), nil
}
