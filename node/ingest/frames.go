package ingest

import (
	"context"
	"sort"

	"malla/cluster/state"
	"malla/node/media"
)

// WithFramesAt calls use with a file that has at least those bytes of the item that it takes to decode a frame at
// each of the times, in seconds.
func (l *Importer) WithFramesAt(ctx context.Context, item *state.Media, times []float64, use func(path string) error) error {
	if l.cfg.FFmpeg == nil {
		return errNoFFmpeg
	}
	spans := []media.Span{{To: item.Content.Blob.Size}}
	if x, err := l.indexOf(ctx, item); err == nil && x.Unfit == "" && len(x.Pictures) > 0 {
		spans = nil
		for _, at := range times {
			const early = 250_000 // microseconds; FFmpeg seeks a little before the time
			frame := func(us int64) int {
				return sort.Search(len(x.Pictures)-1, func(i int) bool { return x.Micros(i+1)-x.FileStart > us })
			}
			spans = append(spans, x.Needs(media.Segment{From: frame(int64(at*1e6) - early), To: frame(int64(at*1e6)) + 1})...)
		}
	}
	in, err := l.open(ctx, item.Content.Blob)
	if err != nil {
		return err
	}
	defer in.drop()
	for _, span := range spans { // they may overlap
		if err := in.fill(span); err != nil {
			return err
		}
	}
	leave, err := l.acquire(ctx, l.indexing)
	if err != nil {
		return err
	}
	defer leave()
	return use(in.Name())
}
