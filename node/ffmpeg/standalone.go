package ffmpeg

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"time"
)

// A Standalone is a runner for a command that reads the files of its machine without a node. It writes nothing into their
// folders. It is safe for concurrent use.
type Standalone struct {
	*Runner
	scratch string
	names   atomic.Int64
}

// NewStandalone finds FFmpeg, or returns [ErrMissing]. The caller must close the result.
func NewStandalone(ctx context.Context) (*Standalone, error) {
	scratch, err := newScratch()
	if err != nil {
		return nil, err
	}
	runner, err := New(ctx, Config{Pieces: scratch})
	if err != nil {
		return nil, errors.Join(err, os.Remove(scratch))
	}
	return &Standalone{Runner: runner, scratch: scratch}, nil
}

// newScratch makes a folder in the user's cache if it can: the pieces of a spliced film may not fit into the temporary one.
func newScratch() (string, error) {
	const abandoned = 48 * time.Hour // longer than FFmpeg may take for a file
	cache, err := os.UserCacheDir()
	parent := filepath.Join(cache, "malla", "scratch")
	if err != nil || os.MkdirAll(parent, 0o700) != nil {
		return os.MkdirTemp("", "malla-")
	}

	entries, _ := os.ReadDir(parent)
	for _, e := range entries {
		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) > abandoned {
			os.RemoveAll(filepath.Join(parent, e.Name()))
		}
	}
	return os.MkdirTemp(parent, "")
}

// TempPath returns a new name for a temporary file.
func (s *Standalone) TempPath() string {
	return filepath.Join(s.scratch, strconv.FormatInt(s.names.Add(1), 10))
}

// Input returns the path under which FFmpeg may read a file until release is called. That is no name that a user chose,
// unless the system allows no links.
func (s *Standalone) Input(path string) (_ string, release func(), err error) {
	if path, err = filepath.Abs(path); err != nil {
		return "", nil, err
	}
	link := s.TempPath()
	if os.Symlink(path, link) != nil {
		return path, func() {}, nil
	}
	return link, func() { os.Remove(link) }, nil
}

// Close removes the temporary files.
func (s *Standalone) Close() error { return os.RemoveAll(s.scratch) }
