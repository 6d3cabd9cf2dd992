package ingest

import (
	"context"
	"errors"
	"sort"

	"malla/cluster/state"
	"malla/node/media"
)

// WithFramesAt calls use with a file that has at least those bytes of the item that it takes to decode a frame at
// each of the times, in seconds.
func (l *Importer) WithFramesAt(ctx context.Context, item *state.Media, times []float64, use func(path string) error) error {
	around := func(x media.Index) (spans []media.Span) {
		if x.Unfit != "" || x.Loose {
			return nil
		}
		for _, at := range times {
			const early = 250_000 // microseconds; FFmpeg seeks a little before the time
			frame := func(us int64) int {
				return sort.Search(len(x.Pictures)-1, func(i int) bool { return x.Micros(i+1)-x.FileStart > us })
			}
			spans = append(spans, x.Needs(media.Segment{From: frame(int64(at*1e6) - early), To: frame(int64(at*1e6)) + 1})...)
		}
		return spans
	}
	return l.WithFrames(ctx, item, around, func(path string, _ media.Index) error { return use(path) })
}

// WithFrames calls use with a file that has the bytes of a video which needs lists, and with the index for its segments.
// The file is complete if needs returns nil, or if the index has no frames.
func (l *Importer) WithFrames(ctx context.Context, item *state.Media, needs func(media.Index) []media.Span, use func(string, media.Index) error) error {
	if l.cfg.FFmpeg == nil {
		return errNoFFmpeg
	}
	var spans []media.Span
	x, err := l.SegmentIndex(ctx, item)
	if err != nil || !x.CanSplit() || len(x.Pictures) == 0 {
		x = media.Index{}
	} else {
		spans = needs(x)
	}
	if spans == nil {
		spans = []media.Span{{To: item.Content.Blob.Size}}
	}
	return l.WithSpans(ctx, item, spans, item.Content.Blob.Size, func(path string) error {
		leave, err := l.acquire(ctx, l.indexing)
		if err != nil {
			return err
		}
		defer leave()
		return use(path, x)
	})
}

// ErrTooMuchToCopy is returned by [Importer.WithSpans].
var ErrTooMuchToCopy = errors.New("too much of the file would have to be copied")

// WithSpans calls use with a file that has at least these bytes of the item, unless more than most of them would have to be copied.
func (l *Importer) WithSpans(ctx context.Context, item *state.Media, spans []media.Span, most int64, use func(path string) error) error {
	in, err := l.open(ctx, item.Content.Blob)
	if err != nil {
		return err
	}
	defer in.drop()
	if spans = media.JoinSpans(spans, item.Content.Blob.Size); !in.linked() && in.Lacks(spans...) > most {
		return ErrTooMuchToCopy
	}
	for _, span := range spans {
		if err := in.fill(span); err != nil {
			return err
		}
	}
	return use(in.Name())
}
