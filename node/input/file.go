package input

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"

	"malla/node/ffmpeg"
	"malla/node/input/sparse"
	"malla/node/media"
)

var (
	// ErrHole means that a program has read bytes that were not filled, and has got zeros.
	ErrHole = errors.New("bytes outside the range were read")
	// ErrTooMuchToCopy means that [Want].MaxCopy is not enough.
	ErrTooMuchToCopy = errors.New("too much of the file would have to be copied")
)

// All returns the spans of a whole file.
func All() []media.Span { return []media.Span{{To: math.MaxInt64}} }

// Align returns the bytes that a [File] of that size reads from its source when it is asked for spans.
func Align(spans []media.Span, size int64) []media.Span { return sparse.Align(spans, size) }

// A Want says what a program needs of a source.
type Want struct {
	Spans      []media.Span // that it reads; see [All]
	Files      int          // how many files it can read as one; 0: one
	MaxCopy    int64        // bytes; 0: no limit
	Unreserved int64        // bytes that may be written at once without a reservation, so also to a disk that counts as full
}

// A File has the size of its source, but maybe only some of its bytes. Programs must not write to it.
// It is not safe for concurrent use.
type File struct {
	*Reader
	Paths []string // whose concatenation is the file

	want   Want
	gaps   []gap // what is not linked
	copied int64
}

// A gap is a sparse file that stands for a span of a [File].
type gap struct {
	*sparse.File
	at media.Span
}

// inside returns the parts of the spans that lie in the gap, counted from its start.
func (g gap) inside(spans []media.Span) (parts []media.Span) {
	for _, s := range spans {
		parts = append(parts, media.Span{From: s.From - g.at.From, To: s.To - g.at.From})
	}
	return sparse.Align(parts, g.at.To-g.at.From)
}

// Open makes a file that works until ctx ends. The names of its paths begin with path. The caller must close it.
func (s Source) Open(ctx context.Context, path string, want Want) (*File, error) {
	f := &File{Reader: s.Reader(ctx, path), want: want}
	if f.served != nil {
		f.Paths = []string{path}
		return f, nil
	}

	err := f.arrange(path)
	if err == nil {
		err = f.Fill(want.Spans...)
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

// Place makes a file with all bytes at path, which the caller removes and must not write to. It is for malla's own
// files, such as finished segments, which need no check.
func (s Source) Place(ctx context.Context, path string) error {
	_, err := s.PlaceChunks(ctx, path, 1)
	return err
}

// PlaceChunks is like [Source.Place], but needs no copy for up to that many chunks. The first has the path.
func (s Source) PlaceChunks(ctx context.Context, path string, most int) (ffmpeg.OwnFile, error) {
	f, err := s.Open(ctx, path, Want{Spans: All(), Files: most})
	if err != nil {
		return nil, err
	}
	f.closeHandles()
	return f.Paths, nil
}

// Params returns the input of a run of FFmpeg.
func (f *File) Params() ffmpeg.Params { return ffmpeg.Params{Input: f.Paths[0], More: f.Paths[1:]} }

// InputFile returns the input of a run of FFmpeg in the file's folder.
func (f *File) InputFile(info media.Info) ffmpeg.InputFile {
	in := ffmpeg.InputFile{Dir: f.Dir(), Info: info}
	for _, path := range f.Paths {
		in.Files = append(in.Files, filepath.Base(path))
	}
	return in
}

// Dir returns the folder of the file.
func (f *File) Dir() string { return filepath.Dir(f.Paths[0]) }

// Complete reports whether the file has no holes.
func (f *File) Complete() bool { return f.lacks(All()) == 0 }

func (f *File) lacks(spans []media.Span) (bytes int64) {
	for _, g := range f.gaps {
		bytes += g.Lacks(g.inside(spans)...)
	}
	return bytes
}

// Fill adds spans to the file.
func (f *File) Fill(spans ...media.Span) error { return f.FillFrom(f.Reader, spans...) }

// FillFrom is like [File.Fill] with another way to the same bytes.
func (f *File) FillFrom(from Ranges, spans ...media.Span) error {
	bytes := f.lacks(spans)
	if bytes == 0 {
		return nil
	}
	if f.want.MaxCopy > 0 && f.copied+bytes > f.want.MaxCopy {
		return ErrTooMuchToCopy
	}
	release, err := f.reserve(bytes)
	if err != nil {
		return err
	}
	defer release() // once they are written, the disk itself counts them

	f.copied += bytes
	for _, g := range f.gaps {
		read := func(s media.Span) (io.Reader, error) {
			r, err := from.Range(media.Span{From: g.at.From + s.From, To: g.at.From + s.To})
			if s.To-s.From < longCopy {
				return r, err
			}
			return activeReader{f.ctx, r}, err
		}
		if err := g.Fill(read, g.inside(spans)...); err != nil {
			return err
		}
	}
	return nil
}

// longCopy is the number of bytes from which a copy shows its progress. The kernel could make a shorter one by itself.
const longCopy = 256 << 20

// The bytes of an activeReader count for [ffmpeg.WithActivity].
type activeReader struct {
	ctx  context.Context
	from io.Reader
}

func (r activeReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	ffmpeg.AddActivity(r.ctx, n)
	return n, err
}

// Filling returns a reader that adds to the file whatever is read.
func (f *File) Filling() io.ReaderAt { return filling{f} }

type filling struct{ file *File }

func (f filling) ReadAt(p []byte, at int64) (int, error) {
	if err := f.file.Fill(media.Span{From: at, To: at + int64(len(p))}); err != nil {
		return 0, err
	}
	return f.file.ReadAt(p, at)
}

func (f *File) reserve(bytes int64) (release func(), err error) {
	if bytes <= f.want.Unreserved {
		return func() {}, nil
	}
	release, err = f.source.disk.Reserve(bytes)
	if err != nil {
		return nil, fmt.Errorf("reserve space for an input: %w", err)
	}
	return release, nil
}

// Missed lists the holes that programs have read, or the start of a long one. It is nil if the system cannot tell.
func (f *File) Missed() (spans []media.Span) {
	const longest = 32 << 20 // when FFmpeg searches zeros for the next packet, it reads all of them
	for _, g := range f.gaps {
		for _, s := range g.Missed() {
			from, length := g.at.From+s.From, s.To-s.From
			spans = append(spans, media.Span{From: from, To: from + min(length, longest)})
			if length > longest {
				return spans
			}
		}
	}
	return spans
}

// Check takes the error of a program that has read the file, and returns it with [ErrHole], or else [ErrChanged], if
// the program did not get the true bytes. Only Linux shows which holes were read.
func (f *File) Check(err error) error {
	for _, g := range f.gaps {
		if g.Sought() {
			return errors.Join(ErrHole, err)
		}
	}
	return f.CheckUnchanged(err)
}

// Close removes the file.
func (f *File) Close() {
	f.closeHandles()
	for _, path := range f.Paths {
		os.Remove(path)
	}
}

func (f *File) closeHandles() {
	f.Reader.closeHandles()
	for _, g := range f.gaps {
		g.Close()
	}
}
