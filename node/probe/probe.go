// Package probe finds out what a file contains, and where its frames are. It reads as little of the file as it can,
// and keeps the index of a video as a blob that the item's record references.
package probe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime"
	"sync"

	"golang.org/x/sync/semaphore"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/input/arriving"
	"malla/node/media"
	"malla/node/media/matroska"
)

// Config configures a [Prober].
type Config struct {
	State    state.Views
	Proposer state.Proposer
	Blobs    input.Blobs
	Intake   blobs.Writer
	Arriving arriving.Uploads
	FFmpeg   Inspector // nil if this node has no FFmpeg
	Scratch  string    // directory for temporary files; emptied at start
	Logger   *slog.Logger
}

// Inspector runs FFmpeg on media files.
type Inspector interface {
	Probe(ctx context.Context, path string) (media.Info, error)
	// Skim is like Probe, but only parses the file's headers, which needs no process and no copy.
	// ok is false if the headers are not enough.
	Skim(f io.ReaderAt, size int64) (info media.Info, ok bool, err error)
	// Peek is like Probe for a partially filled file. unsure reports that the whole file is needed
	// to determine the duration.
	Peek(ctx context.Context, path string) (info media.Info, unsure bool, err error)
	Index(ctx context.Context, path string, info media.Info) (media.Index, error)
	// IndexBlocks is like Index for a partially filled Matroska file whose blocks are known.
	IndexBlocks(ctx context.Context, path string, info media.Info, blocks *matroska.BlockLister) (x media.Index, ok bool)
	// IndexSamples is like Index for an MP4 file, but reads little of it.
	IndexSamples(ctx context.Context, path string, info media.Info) (x media.Index, ok bool)
	// StreamHash returns a hash that is equal for versions of a recording that differ only in their
	// tags.
	StreamHash(ctx context.Context, path string, info media.Info) (string, error)
}

// A Prober describes and indexes files. It is safe for concurrent use.
type Prober struct {
	cfg      Config
	probing  *semaphore.Weighted // one place for each processor
	indexing *semaphore.Weighted
	indexed  sync.Map // ref of a blob that is being indexed -> *atomic.Int64, the bytes read so far
}

// indexers is the number of indexes built concurrently. Indexing six million frames takes a few
// hundred megabytes of memory.
const indexers = 2

// New empties the scratch folder and returns a Prober.
func New(cfg Config) (*Prober, error) {
	if err := errors.Join(os.RemoveAll(cfg.Scratch), os.MkdirAll(cfg.Scratch, 0o700)); err != nil {
		return nil, fmt.Errorf("empty scratch folder: %w", err)
	}
	return &Prober{cfg: cfg, probing: semaphore.NewWeighted(int64(runtime.GOMAXPROCS(0))), indexing: semaphore.NewWeighted(indexers)}, nil
}

// CanProbe returns the reason why this node cannot look into files, or nil.
func (p *Prober) CanProbe() error {
	if p.cfg.FFmpeg == nil {
		return errNoFFmpeg
	}
	return nil
}

var errNoFFmpeg = state.Errorf(state.NoLeader, "this node has no FFmpeg and cannot check uploads: use another node, or install FFmpeg here")

// UserError converts an error from package ffmpeg to an error for users.
func UserError(err error) error {
	told, ok := errors.AsType[*ffmpeg.Error](err)
	switch {
	case !ok:
		return err
	case told.Kind == ffmpeg.Unfit:
		return state.InvalidField("output_format", "%s", err)
	case told.Kind == ffmpeg.Busy:
		return state.Errorf(state.NoLeader, "%s", told.Msg)
	case told.Permanent():
		return state.Errorf(state.NotMedia, "%s", told.Error())
	}
	return err
}
