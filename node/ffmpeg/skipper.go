package ffmpeg

import (
	"context"
	"io"
	"os"
)

// A Skipper reads a file for a parser that moves forwards and skips most bytes, such as the frames between the audio of a film.
// The system takes its small reads for the start of a long one, and would fetch all of the file from the disk. So
// a Skipper turns that off while most bytes are skipped, and reads ahead by itself, about as far as the parser usually goes on.
//
// Skipped bytes count for [WithActivity] too. It is not safe for concurrent use.
type Skipper struct {
	ctx  context.Context
	from io.ReaderAt
	file *os.File // behind from; nil if unknown

	buffer []byte
	start  int64 // offset of buffer

	run, end int64 // the span that the parser has read since it last skipped
	reads    int   // in that run
	usual    int64 // length of recent runs with several reads

	taken, skipped int64 // bytes since they were last compared
	skips          bool  // as the system was told
	adviseAt       int64 // offset at which to tell it again
}

const (
	skipperPage   = 4 << 10 // a shorter gap is no skip
	skipperBuffer = 256 << 10
	longestSkip   = 16 << 20 // beyond that, the parser only looks something up, such as the tags at the end
	adviseEvery   = 8 << 20
)

// NewSkipper returns a reader of from that works until ctx ends. file is the one that from reads, or nil.
func NewSkipper(ctx context.Context, from io.ReaderAt, file *os.File) *Skipper {
	return &Skipper{ctx: ctx, from: from, file: file}
}

// Skipper returns a [Skipper] for the file, which must have no holes.
func (m *MultiFile) Skipper(ctx context.Context) *Skipper {
	if len(m.opened) == 1 {
		return NewSkipper(ctx, m, m.opened[0])
	}
	return NewSkipper(ctx, m, nil)
}

// ReadAt implements [io.ReaderAt].
func (s *Skipper) ReadAt(p []byte, at int64) (int, error) {
	s.follow(at, int64(len(p)))
	if at < s.start || at+int64(len(p)) > s.start+int64(len(s.buffer)) {
		if len(p) > skipperBuffer {
			return s.from.ReadAt(p, at)
		}
		if err := s.fill(at, int64(len(p))); err != nil {
			return 0, err
		}
	}
	n := copy(p, s.buffer[at-s.start:])
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

// follow learns from a read of the parser.
func (s *Skipper) follow(at, n int64) {
	gap := at - s.end
	if gap > skipperPage || at < s.run {
		if length := s.end - s.run; s.reads > 1 {
			s.usual += (length - s.usual) / 4
		}
		s.run, s.reads = at, 0
	}
	s.end, s.reads = at+n, s.reads+1

	s.taken += n
	if gap > skipperPage && gap <= longestSkip {
		s.skipped += gap
	}
	if s.taken+s.skipped >= adviseEvery {
		s.advise(at, s.skipped >= 2*s.taken)
		s.taken, s.skipped = 0, 0
	}
}

// advise tells the system whether the parser skips most bytes from an offset on. It does so again now and then, because
// other readers of the file can start the system's readahead too.
func (s *Skipper) advise(at int64, skips bool) {
	const againAfter = 512 << 20 // bytes, at most
	if s.file == nil || (skips == s.skips && at < s.adviseAt) {
		return
	}
	s.skips, s.adviseAt = skips, at+min(at, againAfter)
	if skips {
		stopReadahead(s.file, at)
	} else {
		allowReadahead(s.file)
	}
}

// fill reads at least n bytes into the buffer, unless the file ends. It keeps those that it has already.
func (s *Skipper) fill(at, n int64) error {
	if err := s.ctx.Err(); err != nil {
		return err
	}
	if sofar := at - s.run; s.reads > 1 {
		n = min(max(n, s.usual-sofar, sofar/4), skipperBuffer)
	}
	had, kept := s.start+int64(len(s.buffer)), []byte(nil)
	if at >= s.start && at < had {
		kept = s.buffer[at-s.start:]
	}
	if gap := at - had; gap > 0 && gap <= longestSkip {
		AddActivity(s.ctx, int(gap))
	}

	if int64(cap(s.buffer)) < n {
		s.buffer = make([]byte, min(2*n, skipperBuffer))
	}
	have := copy(s.buffer[:n], kept)
	more, err := s.from.ReadAt(s.buffer[have:n], at+int64(have))
	s.buffer, s.start = s.buffer[:have+more], at
	if err == io.EOF {
		return nil
	}
	return err
}
