package stream

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"malla/blobs"
	"malla/node/media"
	"malla/node/sparse"
)

// A blobSource provides an item's file to FFmpeg, fetching only the needed spans if possible.
type blobSource struct {
	from    Blobs
	scratch string // directory for temporary files
	blob    blobs.Blob
	spans   []media.Span // expected to be enough; empty: the whole file
	files   int          // how many files the whole may be split into, to avoid copying it; below 2: one
}

// An input is the file as FFmpeg sees it.
type input struct {
	dir   string   // private working directory
	files []string // names in dir whose concatenation is the file
	part  *sparse.File

	changed func() bool // whether a served file has changed; nil for other files
}

func (in input) path() string { return filepath.Join(in.dir, in.files[0]) }

// more returns the paths of the files after the first.
func (in input) more() (paths []string) {
	for _, name := range in.files[1:] {
		paths = append(paths, filepath.Join(in.dir, name))
	}
	return paths
}

// hitHole reports whether FFmpeg read from a hole in the sparse file, or from a file that has changed.
func (in input) hitHole() bool {
	return in.part != nil && in.part.Sought() || in.changed != nil && in.changed()
}

// errHole means that the spans were not enough.
var errHole = errors.New("bytes outside the expected range were read")

// withInput calls use with a sparse file that has only the spans. If that fails or they are not enough,
// it calls use again with the whole file.
func (r blobSource) withInput(ctx context.Context, use func(input) error) error {
	dir, err := os.MkdirTemp(r.scratch, "read-")
	if err != nil {
		return fmt.Errorf("scratch folder: %w", err)
	}
	defer os.RemoveAll(dir)
	if done, err := r.served(dir, use); done {
		return err
	}
	if len(r.spans) > 0 && blobs.ChunkCount(r.blob.Size) > 1 { // a chunk is fetched as a whole anyway
		if err := r.part(ctx, dir, use); err == nil || ctx.Err() != nil {
			return err
		}
	}
	release, err := r.reserve(media.Span{To: r.blob.Size})
	if err != nil {
		return err
	}
	defer release()
	paths, err := r.from.FillFiles(ctx, r.blob.Ref, filepath.Join(dir, "whole"), max(1, r.files))
	if err != nil {
		return fmt.Errorf("read %s: %w", r.blob.Ref.Short(), err)
	}
	in := input{dir: dir}
	for _, path := range paths {
		in.files = append(in.files, filepath.Base(path))
	}
	return use(in)
}

// served calls use with the file itself, if this node serves it. done is false if it does not, or if the file
// has changed meanwhile. Its copies may still be readable then.
func (r blobSource) served(dir string, use func(input) error) (done bool, err error) {
	in := input{dir: dir, files: []string{"served"}, changed: func() bool {
		again := filepath.Join(dir, "again")
		defer os.Remove(again)
		return !r.from.LinkServed(r.blob.Ref, again)
	}}
	if !r.from.LinkServed(r.blob.Ref, in.path()) {
		return false, nil
	}
	err = use(in)
	return !errors.Is(err, errHole) && !in.changed(), err
}

// maxUnreserved is how many bytes may be copied without reserving space, so that playback continues on a
// disk too full for uploads.
const maxUnreserved = 64 << 20

// reserve reserves disk space for a copy of the spans.
func (r blobSource) reserve(spans ...media.Span) (release func(), err error) {
	n := int64(0)
	for _, s := range spans {
		n += s.To - s.From
	}
	if n <= maxUnreserved {
		return func() {}, nil
	}
	if release, err = r.from.Reserve(n); err != nil {
		return nil, fmt.Errorf("reserve space to read a video: %w", err)
	}
	return release, nil
}

func (r blobSource) part(ctx context.Context, dir string, use func(input) error) error {
	src, err := r.from.Open(ctx, r.blob.Ref)
	if err != nil {
		return fmt.Errorf("read %s: %w", r.blob.Ref.Short(), err)
	}
	defer src.Close()
	release, err := r.reserve(r.spans...)
	if err != nil {
		return err
	}
	defer release()
	in := input{dir: dir, files: []string{"part"}}
	if in.part, err = sparse.Create(in.path(), src.Size()); err != nil {
		return err
	}
	defer in.part.Close()
	if err := in.part.Fill(src, r.spans...); err != nil {
		return fmt.Errorf("read %s: %w", r.blob.Ref.Short(), err)
	}
	if err := use(in); err != nil || !in.hitHole() {
		return err
	}
	return errHole
}
