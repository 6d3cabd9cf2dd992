package media

import (
	"bytes"
	"io"
	"slices"
)

// A Span is a range of bytes.
type Span struct{ From, To int64 } // To is exclusive

// JoinSpans sorts spans, clamps them to 0..size and merges those that touch.
func JoinSpans(spans []Span, size int64) []Span {
	slices.SortFunc(spans, func(a, b Span) int { return int(max(-1, min(1, a.From-b.From))) })
	var joined []Span
	for _, s := range spans {
		s.From, s.To = max(s.From, 0), min(s.To, size)
		last := len(joined) - 1
		switch {
		case s.From >= s.To:
		case last >= 0 && s.From <= joined[last].To:
			joined[last].To = max(joined[last].To, s.To)
		default:
			joined = append(joined, s)
		}
	}
	return joined
}

// Length returns the sum of the lengths of spans.
func Length(spans []Span) (bytes int64) {
	for _, s := range spans {
		bytes += s.To - s.From
	}
	return bytes
}

// A Patch replaces a range of a file with data of any length.
type Patch struct {
	Span
	Data []byte
}

// Growth returns how many bytes longer the patch makes the file.
func (p Patch) Growth() int64 { return int64(len(p.Data)) - (p.To - p.From) }

// Patched reads a file as if the patches were applied. They must be in ascending order.
func Patched(f io.ReaderAt, size int64, patches []Patch) io.Reader {
	var parts []io.Reader
	at := int64(0)
	for _, p := range patches {
		parts = append(parts, io.NewSectionReader(f, at, p.From-at), bytes.NewReader(p.Data))
		at = p.To
	}
	return io.MultiReader(append(parts, io.NewSectionReader(f, at, size-at))...)
}

// An Outline says where a file keeps its metadata.
type Outline struct {
	// Spans covers everything that ffprobe reads: headers, tags, covers, indexes and chapter lists
	// of any size and position, and the first packets. Spans may overlap and extend past the end of
	// the file.
	Spans []Span
	// Indexed reports that Spans includes the container's own index, so that building an [Index]
	// needs nothing else.
	Indexed bool
}

// How many bytes of packets ffprobe reads besides the metadata.
const (
	AudioProbeBytes = 2 * mib  // at the start
	VideoProbeBytes = 11 * mib // at the start: all that ffprobe is allowed to read
	TailProbeBytes  = 2 * mib
)
