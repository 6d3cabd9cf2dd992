package probe

import (
	"context"
	"sort"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/input"
	"malla/node/media"
)

// WithFramesAt calls use with a file that has at least those bytes of the item that it takes to decode a frame at
// each of the times, in seconds.
func (p *Prober) WithFramesAt(ctx context.Context, item *state.Media, times []float64, use func(*input.File) error) error {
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
	return p.WithFrames(ctx, item, around, func(f *input.File, _ media.Index) error { return use(f) })
}

// WithFrames calls use with a file that has the bytes of a video which needs lists, and with the index for its segments.
// The file is complete if needs returns nil, or if the index has no frames.
func (p *Prober) WithFrames(ctx context.Context, item *state.Media, needs func(media.Index) []media.Span, use func(*input.File, media.Index) error) error {
	if p.cfg.FFmpeg == nil {
		return errNoFFmpeg
	}
	var spans []media.Span
	x, err := p.SegmentIndex(ctx, item)
	if err != nil || !x.CanSplit() || len(x.Pictures) == 0 {
		x = media.Index{}
	} else {
		spans = needs(x)
	}

	want := input.Want{Spans: input.All()}
	if spans != nil {
		want = input.Want{Spans: spans, MaxCopy: media.Length(spans) + maxExtraCopy}
	}
	return p.With(ctx, item, want, func(f *input.File) error {
		if err := p.indexing.Acquire(ctx, 1); err != nil {
			return err
		}
		defer p.indexing.Release(1)
		return use(f, x)
	})
}

// maxExtraCopy is how many more bytes than the index asks for may be copied, if those are not enough.
const maxExtraCopy = 1 << 30

// With is [input.Source.With] for an item, whose metadata it adds to the spans. The file has one path.
func (p *Prober) With(ctx context.Context, item *state.Media, want input.Want, use func(*input.File) error) error {
	want.Unreserved = small
	return input.Stored(p.cfg.Blobs, item.Content.Blob).With(p.reading(ctx, item), p.cfg.Scratch, want, func(f *input.File) error {
		if _, err := fillOutline(f, item.Content.Blob.Size); err != nil {
			return err
		}
		return use(f)
	})
}

// reading returns the context in which to read an item. Otherwise a node would keep what it reads of a temporary file as lasting data.
func (p *Prober) reading(ctx context.Context, item *state.Media) context.Context {
	if _, isTemp := p.cfg.State.View().TempFile(item.Owner, item.ID); isTemp || item.Content.Blob.Ref.IsProvisional() {
		return blobs.Temporary(ctx, true)
	}
	return ctx
}
