package ffmpeg

import (
	"context"
	"io"
	"os"
	"time"
)

// A Skipper reads a file for a parser that moves forwards and skips most bytes, such as the frames between the audio of a film.
// The system takes its small reads for the start of a long one, and would fetch all of the file from the disk. So
// a Skipper turns that off while most bytes are skipped, and reads ahead by itself, about as far as the parser usually goes on.
//
// That takes two requests for each frame, which is slower than reading everything if the disk is far away or must seek. Then
// the system reads ahead after all.
//
// Skipped bytes count for [WithActivity] too. It is not safe for concurrent use.
type Skipper struct {
	ctx    context.Context
	from   io.ReaderAt
	system readahead // nil if it cannot be advised

	buffer []byte
	start  int64 // offset of buffer

	run, end int64 // the span that the parser has read since it last skipped
	reads    int   // in that run
	usual    int64 // length of recent runs with several reads

	taken, skipped int64 // bytes since they were last compared
	skips          bool  // as the system was told
	speed          skipSpeed
	adviseAt       int64 // offset at which to tell it again
}

// A readahead is that of the system, for one open file.
type readahead interface {
	stop(from int64)
	allow()
}

const (
	skipperPage   = 4 << 10 // a shorter gap is no skip
	skipperBuffer = 256 << 10
	longestSkip   = 16 << 20 // beyond that, the parser only looks something up, such as the tags at the end
	adviseEvery   = 8 << 20
)

// NewSkipper returns a reader of from that works until ctx ends. file is the one that from reads, or nil.
func NewSkipper(ctx context.Context, from io.ReaderAt, file *os.File) *Skipper {
	s := &Skipper{ctx: ctx, from: from}
	if file != nil {
		s.system = fileReadahead{file}
	}
	return s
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
		s.speed.add(s.taken+s.skipped, s.skips)
		s.advise(at, s.skipped >= 2*s.taken && s.speed.favoursSkipping())
		s.taken, s.skipped = 0, 0
	}
}

// advise tells the system whether the parser skips most bytes from an offset on. It does so again now and then, because
// other readers of the file can start the system's readahead too.
func (s *Skipper) advise(at int64, skips bool) {
	const againAfter = 512 << 20 // bytes, at most
	if s.system == nil || (skips == s.skips && at < s.adviseAt) {
		return
	}
	s.skips, s.adviseAt = skips, at+min(at, againAfter)
	if skips {
		s.system.stop(at)
	} else {
		s.system.allow()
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
	began := time.Now()
	more, err := s.from.ReadAt(s.buffer[have:n], at+int64(have))
	s.speed.waited += time.Since(began)
	s.buffer, s.start = s.buffer[:have+more], at
	if err == io.EOF {
		return nil
	}
	return err
}

// A skipSpeed compares how fast a parser gets through a file with the system's readahead and without it.
type skipSpeed struct {
	with, without passage       // since skipping was last fast enough
	skips         bool          // as the system was last told
	waited        time.Duration // since bytes were last added
}

// A passage is how long a parser has waited for so many bytes.
type passage struct{ bytes, seconds float64 }

// delay returns how many seconds sooner a gigabit line would have brought all bytes.
func (p passage) delay() float64 { return p.seconds - p.bytes/100e6 }

// add records bytes that were passed while the system was told that the parser skips, or not.
func (s *skipSpeed) add(passed int64, skips bool) {
	p := &s.with
	if skips {
		p = &s.without
	}
	if skips == s.skips { // otherwise some of them were fetched the other way
		p.bytes, p.seconds = p.bytes+float64(passed), p.seconds+s.waited.Seconds()
	}
	s.skips, s.waited = skips, 0
	if skips && s.without.delay() <= 0 { // a fast start, as from the page cache, says nothing about the rest
		s.with, s.without = passage{}, passage{}
	}
}

// favoursSkipping is true unless that has been slow, and reading everything is faster or has not been tried.
func (s *skipSpeed) favoursSkipping() bool {
	const (
		patience = 5        // seconds; a busy disk stalls now and then
		tried    = 64 << 20 // bytes; several windows of any readahead
	)
	if s.without.delay() <= patience {
		return true
	}
	return s.with.bytes >= tried && s.with.bytes/s.with.seconds <= s.without.bytes/s.without.seconds
}
