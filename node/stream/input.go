package stream

import (
	"context"

	"malla/blobs"
	"malla/node/input"
	"malla/node/media"
)

// maxUnreserved is how many bytes may be copied without reserving space, so that playback continues on a
// disk too full for uploads.
const maxUnreserved = 64 << 20

// A reading is what a run of FFmpeg reads of a blob.
type reading struct {
	blob  blobs.Blob
	spans []media.Span // expected to be enough; empty: the whole file
	files int          // how many files it can read as one; 0: one
}

// with is [input.Source.With]. It also tries all bytes after any other failure with spans, because not every system
// shows holes, and the viewer could not go on.
func (r reading) with(ctx context.Context, from input.Blobs, scratch string, use func(*input.File) error) error {
	source := input.Stored(from, r.blob)
	if len(r.spans) > 0 {
		hadHoles := false
		err := source.With(ctx, scratch, input.Want{Spans: r.spans, Files: r.files, Unreserved: maxUnreserved}, func(f *input.File) error {
			hadHoles = !f.Complete()
			return use(f)
		})
		if err == nil || !hadHoles || ctx.Err() != nil {
			return err
		}
	}
	return source.With(ctx, scratch, input.Want{Spans: input.All(), Files: r.files, Unreserved: maxUnreserved}, use)
}
