package input

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// maxRefills is how often a file gets the holes that were read, before it gets all bytes.
const maxRefills = 2

// With calls use with a file in a folder of its own below scratch, and checks that file. If use reads a hole, it is
// called again with more bytes, and at last with all. If a served file changes, it gets a copy.
func (s Source) With(ctx context.Context, scratch string, want Want, use func(*File) error) error {
	whole := want
	whole.Spans = All()
	if !slices.Equal(Align(want.Spans, s.size), Align(All(), s.size)) {
		want.Files = 1 // a link would have to wait for all of a chunk
	}

	last := s.try(ctx, scratch, want, use)
	if errors.Is(last.err, ErrChanged) {
		last = s.try(ctx, scratch, want, use)
	}
	for n := 0; n < maxRefills && errors.Is(last.err, ErrHole); n++ {
		want.Spans = slices.Concat(want.Spans, last.missed)
		last = s.try(ctx, scratch, want, use)
	}
	if errors.Is(last.err, ErrHole) {
		last = s.try(ctx, scratch, whole, use)
	}
	return last.err
}

// An outcome is how one use of a file has ended.
type outcome struct {
	err    error
	missed []media.Span // see [File.Missed]
}

func (s Source) try(ctx context.Context, scratch string, want Want, use func(*File) error) outcome {
	dir, err := os.MkdirTemp(scratch, "input-")
	if err != nil {
		return outcome{err: fmt.Errorf("scratch folder: %w", err)}
	}
	defer os.RemoveAll(dir)

	f, err := s.Open(ctx, filepath.Join(dir, "in"), want)
	if err != nil {
		return outcome{err: fmt.Errorf("read the input: %w", err)}
	}
	defer f.Close()

	last := outcome{err: f.Check(use(f))}
	if errors.Is(last.err, ErrHole) {
		last.missed = f.Missed()
	}
	return last
}

// Read calls use with the bytes of the source, and again with a copy if a served file changes. It may put a link into scratch.
func (s Source) Read(ctx context.Context, scratch string, use func(io.ReaderAt) error) error {
	try := func() error {
		r := s.Reader(ctx, filepath.Join(scratch, "input-"+rand.Text()))
		defer r.Close()
		return r.CheckUnchanged(use(r))
	}
	if err := try(); !errors.Is(err, ErrChanged) {
		return err
	}
	return try()
}

// maxForwardsCopy is the size in bytes up to which [Source.Forwards] prefers a copy to a pipe.
const maxForwardsCopy = 64 << 20

// Forwards is like [Source.With] for FFmpeg when it reads a file from its start, and never seeks. A file that cannot
// be linked goes through a pipe. It is copied only if its format does not allow that, or if FFmpeg cannot read the pipe.
func (s Source) Forwards(ctx context.Context, scratch string, info media.Info, use func(ffmpeg.InputFile) error) error {
	fromFiles := func(f *File) error { return use(f.InputFile(info)) }
	want := Want{Spans: All(), Files: ffmpeg.MaxInputFiles}
	if !ffmpeg.CanPipe(info) {
		return s.With(ctx, scratch, want, fromFiles)
	}

	cheap := want
	cheap.MaxCopy = maxForwardsCopy
	if err := s.With(ctx, scratch, cheap, fromFiles); !errors.Is(err, ErrTooMuchToCopy) {
		return err
	}

	fromPipe := func(f *File) error { return use(ffmpeg.InputFile{Dir: f.Dir(), Piped: f, Info: info}) }
	err := s.try(ctx, scratch, Want{}, fromPipe).err
	told, failed := errors.AsType[*ffmpeg.Error](err)
	if failed && (told.Kind == ffmpeg.Damaged || told.Kind == ffmpeg.Unexpected) {
		return s.With(ctx, scratch, want, fromFiles)
	}
	return err
}
