package filecheck

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"time"

	"malla/httpapi/api"
	"malla/node/ffmpeg"
)

// ErrNoFFmpeg means that this machine has no usable FFmpeg.
var ErrNoFFmpeg = ffmpeg.ErrMissing

// A Local checks the files of this machine without a node. It writes nothing into their folders. It is safe for concurrent use.
type Local struct {
	runner  *ffmpeg.Runner
	scratch string
	links   atomic.Int64
}

// OpenLocal finds FFmpeg, or returns [ErrNoFFmpeg]. The caller must close the result.
func OpenLocal(ctx context.Context) (*Local, error) {
	scratch, err := newScratch()
	if err != nil {
		return nil, err
	}
	runner, err := ffmpeg.New(ctx, ffmpeg.Config{Pieces: scratch})
	if err != nil {
		return nil, errors.Join(err, os.Remove(scratch))
	}
	return &Local{runner: runner, scratch: scratch}, nil
}

// newScratch makes a folder in the user's cache if it can: the pieces of a spliced film may not fit into the temporary one.
func newScratch() (string, error) {
	const abandoned = 48 * time.Hour // longer than FFmpeg may take for a file
	cache, err := os.UserCacheDir()
	parent := filepath.Join(cache, "malla", "check")
	if err != nil || os.MkdirAll(parent, 0o700) != nil {
		return os.MkdirTemp("", "malla-check-")
	}

	entries, _ := os.ReadDir(parent)
	for _, e := range entries {
		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) > abandoned {
			os.RemoveAll(filepath.Join(parent, e.Name()))
		}
	}
	return os.MkdirTemp(parent, "")
}

// Check is like the function [Check] for any path.
func (l *Local) Check(ctx context.Context, path string, threads int, progress func(share float64)) (api.CheckResult, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return api.CheckResult{}, err
	}

	// FFmpeg gets no name that a user chose, unless the system allows no links.
	link := filepath.Join(l.scratch, strconv.FormatInt(l.links.Add(1), 10))
	if os.Symlink(path, link) == nil {
		defer os.Remove(link)
		path = link
	}
	return Check(ctx, l.runner, path, threads, progress)
}

// Close removes the temporary files.
func (l *Local) Close() error { return os.RemoveAll(l.scratch) }
