package filecheck

import (
	"context"

	"malla/httpapi/api"
	"malla/node/ffmpeg"
)

// ErrNoFFmpeg means that this machine has no usable FFmpeg.
var ErrNoFFmpeg = ffmpeg.ErrMissing

// A Local checks the files of this machine without a node. It writes nothing into their folders. It is safe for concurrent use.
type Local struct{ ffmpeg *ffmpeg.Standalone }

// OpenLocal finds FFmpeg, or returns [ErrNoFFmpeg]. The caller must close the result.
func OpenLocal(ctx context.Context) (*Local, error) {
	standalone, err := ffmpeg.NewStandalone(ctx)
	if err != nil {
		return nil, err
	}
	return &Local{standalone}, nil
}

// Check is like the function [Check] for any path.
func (l *Local) Check(ctx context.Context, path string, threads int, progress func(share float64)) (api.CheckResult, error) {
	input, release, err := l.ffmpeg.Input(path)
	if err != nil {
		return api.CheckResult{}, err
	}
	defer release()
	return Check(ctx, l.ffmpeg.Runner, input, threads, progress)
}

// Close removes the temporary files.
func (l *Local) Close() error { return l.ffmpeg.Close() }
