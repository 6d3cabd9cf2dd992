package ffmpeg

import (
	"bytes"
	"strings"
)

// RowWriter splits ffprobe's output into lines and fields. Only one goroutine may write to it.
type RowWriter struct {
	Take func(f []string) error
	line []byte
}

func (r *RowWriter) Write(b []byte) (int, error) {
	for rest := b; len(rest) > 0; {
		line, after, whole := bytes.Cut(rest, []byte("\n"))
		if len(r.line)+len(line) <= 4096 {
			r.line = append(r.line, line...)
		}
		if whole {
			row, _, _ := strings.Cut(strings.TrimSuffix(string(r.line), "\r"), "side_data|") // FFmpeg 4.4 puts no separator before it
			f := strings.Split(row, "|")
			r.line = r.line[:0]
			if err := r.Take(f); err != nil {
				return 0, err
			}
		}
		rest = after
	}
	return len(b), nil
}
