// Package transcode runs FFmpeg for live streams. It makes clips of video and ranges of audio, which join
// seamlessly although different nodes make them.
package transcode

import (
	"context"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// A Transcoder makes the parts of streams. It is safe for concurrent use.
type Transcoder struct{ runner *ffmpeg.Runner }

// New returns a Transcoder that uses the runner.
func New(r *ffmpeg.Runner) *Transcoder { return &Transcoder{r} }

// IndexCopy calls [ffmpeg.Runner.IndexCopy].
func (t *Transcoder) IndexCopy(ctx context.Context, path string, info media.Info) (media.Index, error) {
	return t.runner.IndexCopy(ctx, path, info)
}

// Probe calls [ffmpeg.Runner.Probe].
func (t *Transcoder) Probe(ctx context.Context, path string) (media.Info, error) {
	return t.runner.Probe(ctx, path)
}
