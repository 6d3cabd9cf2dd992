package ffmpeg

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"malla/node/media"
)

// An OwnFile is a file that malla wrote: one absolute path, or the paths of its chunks, in order. Chunks are in
// one folder, in which FFmpeg must run, because their whole paths would be too long for a command line.
type OwnFile []string

// MaxOwnFiles is the most chunks of an [OwnFile] if FFmpeg also reads another one of [MaxFiles].
const MaxOwnFiles = MaxInputFiles - MaxFiles

// URL returns the name of the file for FFmpeg.
func (f OwnFile) URL() string {
	if len(f) == 1 {
		return urlOf(f)
	}
	names := make([]string, len(f))
	for i, path := range f {
		names[i] = filepath.Base(path)
	}
	return urlOf(names)
}

// Dir returns the folder in which FFmpeg must run, or "" if any will do.
func (f OwnFile) Dir() string {
	if len(f) == 1 {
		return ""
	}
	return filepath.Dir(f[0])
}

// Check rejects paths that FFmpeg could misinterpret.
func (f OwnFile) Check() (err error) {
	for _, path := range f {
		err = errors.Join(err, CheckPath(path))
		if len(f) > 1 && (filepath.Dir(path) != f.Dir() || strings.ContainsAny(filepath.Base(path), "|'")) {
			return errPath
		}
	}
	return err
}

// Open opens the file for this process.
func (f OwnFile) Open(ctx context.Context) (*MultiFile, error) { return OpenMultiFile(ctx, f) }

// GuardArgs is [OwnGuardArgs] for this file.
func (f OwnFile) GuardArgs(c media.Container, demuxers ...string) []string {
	if len(f) == 1 {
		return OwnGuardArgs(c, demuxers...)
	}
	return AllowChunks(OwnGuardArgs(c, demuxers...))
}

// AllowChunks returns guard arguments with which FFmpeg may read several files as one.
func AllowChunks(guard []string) []string {
	guard = slices.Clone(guard)
	guard[slices.Index(guard, "-protocol_whitelist")+1] += ",concat"
	return guard
}
