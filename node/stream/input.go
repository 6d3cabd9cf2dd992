package stream

import (
	"malla/node/input"
	"malla/node/media"
)

// maxUnreserved is how many bytes may be copied without reserving space, so that playback continues on a
// disk too full for uploads.
const maxUnreserved = 64 << 20

// wantOf returns what a run needs that reads the spans, or the whole file if there are none, from that many files.
func wantOf(spans []media.Span, files int) input.Want {
	if len(spans) == 0 {
		spans = input.All()
	}
	return input.Want{Spans: spans, Files: files, Unreserved: maxUnreserved}
}
