// Package sparse creates partially filled files for programs that read only part of their input,
// and detects whether they read a hole.
package sparse

import (
	"cmp"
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
func (f *File) Lacks(spans ...media.Span) (n int64) {
	for _, s := range subtractSpans(Align(spans, f.size), f.filled) {
		n += s.To - s.From
	}
	return n
}

// Fill copies the unfilled parts of the spans from src, which has the complete contents.
func (f *File) Fill(src io.ReadSeeker, spans ...media.Span) error {
	wanted := Align(spans, f.size)
	for _, s := range subtractSpans(wanted, f.filled) {
		if _, err := src.Seek(s.From, io.SeekStart); err != nil {
			return err
		}
		if _, err := io.CopyN(io.NewOffsetWriter(f.file, s.From), src, s.To-s.From); err != nil {
			return fmt.Errorf("fill bytes %d to %d: %w", s.From, s.To, err)
		}
	}
	f.filled = mergeSpans(append(wanted, f.filled...))
	return nil
}

// Through returns a reader of src, the complete contents, that fills the file with whatever is
// read.
func (f *File) Through(src io.ReadSeeker) io.ReaderAt { return filler{f, src} }

type filler struct {
	*File
	src io.ReadSeeker
}

func (f filler) ReadAt(p []byte, off int64) (int, error) {
	if err := f.Fill(f.src, media.Span{From: off, To: off + int64(len(p))}); err != nil {
		return 0, err
	}
	return f.file.ReadAt(p, off)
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
	for _, hole := range subtractSpans([]media.Span{{From: 0, To: f.size}}, mergeSpans(near)) {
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
	return mergeSpans(all)
}

// mergeSpans sorts spans and merges those that touch or overlap.
func mergeSpans(spans []media.Span) []media.Span {
	slices.SortFunc(spans, func(a, b media.Span) int { return cmp.Compare(a.From, b.From) })
	var all []media.Span
	for _, s := range spans {
		if n := len(all); n > 0 && s.From <= all[n-1].To {
			all[n-1].To = max(all[n-1].To, s.To)
			continue
		}
		all = append(all, s)
	}
	return all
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
