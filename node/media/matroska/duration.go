package matroska

import (
	"bytes"
	"io"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// EndsWithSubtitles reports whether the duration of a Matroska file is probably that of its subtitles,
// and the real one must be measured: its last clusters are far apart, or far from the end.
func EndsWithSubtitles(f io.ReaderAt, i media.Info) bool {
	const longest = 10 // seconds of a cluster; muxers end them after 5
	if i.Container != media.Matroska && i.Container != media.WebM || !i.HasSubtitles() || i.Main().Outlasted || i.Main().Duration > i.Duration-longest {
		return false
	}
	r := binio.NewReader(f, i.Size)
	tail, next := r.ReadUpTo(max(0, i.Size-media.TailProbeBytes), media.TailProbeBytes), i.Duration
	for {
		at := bytes.LastIndex(tail, []byte{0x1f, 0x43, 0xb6, 0x75})
		if at < 0 {
			return false
		}
		cluster := tail[at:min(len(tail), at+32)]
		tail = tail[:at]
		_, _, n, err := readHeader(bytes.NewReader(cluster), 0)
		if err != nil {
			continue
		}
		for e := range eachElement(cluster[n:]) {
			if e.id != idTimestamp {
				continue
			}
			seconds := 0.0
			for _, b := range e.body {
				seconds = seconds*256 + float64(b)/1000
			}
			// A file that was cut off keeps its duration, so that its conversions say what is missing.
			if next-seconds > longest && (next != i.Duration || hasWholeSegment(r)) {
				return true
			}
			next = seconds
		}
	}
}
