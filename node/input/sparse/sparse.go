// Package sparse creates partially filled files for programs that read only part of their input,
// and detects whether they read a hole.
package sparse

import (
	"fmt"
	"io"
	"os"
	"slices"

	"malla/node/media"
)

// A File has its full size, but only some spans are filled. The rest are holes, which read as
// zeros. A File is not safe for concurrent use, but other processes may read the file.
type File struct {
	file   *os.File
	size   int64
	filled []media.Span // sorted, disjoint and page-aligned
}

// page is the alignment of spans in bytes. The kernel may cache files in units of this size.
const page = 64 << 10

// Create creates a file of the given size that is one big hole. The caller must close it.
func Create(path string, size int64) (*File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	allowHoles(f)
	if err := f.Truncate(size); err != nil {
		f.Close()
		return nil, err
	}
	return &File{file: f, size: size}, nil
}

// Close closes the file without removing it.
func (f *File) Close() error { return f.file.Close() }

// Name returns the path of the file.
func (f *File) Name() string { return f.file.Name() }

// Lacks returns how many bytes of the spans are not filled.
func (f *File) Lacks(spans ...media.Span) int64 {
	return media.Length(subtractSpans(Align(spans, f.size), f.filled))
}

// Fill copies the unfilled parts of the spans. read returns the bytes of one of them.
func (f *File) Fill(read func(media.Span) (io.Reader, error), spans ...media.Span) error {
	wanted := Align(spans, f.size)
	for _, s := range subtractSpans(wanted, f.filled) {
		if err := f.copy(read, s); err != nil {
			return fmt.Errorf("fill bytes %d to %d: %w", s.From, s.To, err)
		}
	}
	f.filled = media.JoinSpans(append(wanted, f.filled...), f.size)
	return nil
}

func (f *File) copy(read func(media.Span) (io.Reader, error), s media.Span) error {
	from, err := read(s)
	if err != nil {
		return err
	}
	if _, err := f.file.Seek(s.From, io.SeekStart); err != nil {
		return err
	}
	n, err := io.Copy(f.file, from)
	if err == nil && n != s.To-s.From {
		return io.ErrUnexpectedEOF
	}
	return err
}

// Missed lists, in order, the parts of holes that have been read, including the kernel's readahead.
// It returns nil if the system cannot tell.
func (f *File) Missed() []media.Span { return f.touched(0) }

// Sought reports whether a reader has seeked into a hole. Merely reading past the end of a filled
// span does not count, nor does reading the start, which may continue another file.
func (f *File) Sought() bool { return len(f.touched(f.reach())) > 0 }

// reach returns how far past a filled span reads may go without a seek. Programs read in buffers,
// and the kernel reads ahead, on some devices by many megabytes, and starts on the next window
// while one is being read.
func (f *File) reach() int64 { return 512<<10 + 2*readahead(f.file) }

// touched lists the parts of holes that are in the page cache, ignoring the first skipped bytes
// after each filled span.
func (f *File) touched(skipped int64) []media.Span {
	near := slices.Clone(f.filled)
	if skipped > 0 {
		near = append(near, media.Span{})
	}
	for i := range near {
		near[i].To = min(f.size, near[i].To+skipped)
	}
	var all []media.Span
	for _, hole := range subtractSpans([]media.Span{{From: 0, To: f.size}}, media.JoinSpans(near, f.size)) {
		all = append(all, cached(f.file, hole)...)
	}
	return all
}

// Align aligns spans to pages, clips them to size, and returns them sorted and disjoint.
func Align(spans []media.Span, size int64) []media.Span {
	var all []media.Span
	for _, s := range spans {
		s.From = max(0, s.From) / page * page
		s.To = min(size, (min(s.To, size)+page-1)/page*page)
		if s.From < s.To {
			all = append(all, s)
		}
	}
	return media.JoinSpans(all, size)
}

// subtractSpans subtracts others from spans. Both must be sorted and disjoint.
func subtractSpans(spans, others []media.Span) []media.Span {
	var left []media.Span
	for _, s := range spans {
		for len(others) > 0 && others[0].To <= s.From {
			others = others[1:]
		}
		for _, o := range others {
			if o.From >= s.To {
				break
			}
			if s.From < o.From {
				left = append(left, media.Span{From: s.From, To: o.From})
			}
			s.From = max(s.From, o.To)
		}
		if s.From < s.To {
			left = append(left, s)
		}
	}
	return left
}
