package transfer

import (
	"errors"
	"io"

	"malla/blobs"
)

// Section returns a reader for size bytes of whole, from start on. It keeps sendfile possible. Closing it closes whole.
func Section(whole blobs.Reader, start, size int64) (blobs.Reader, error) {
	s := &section{Reader: whole, start: start, size: size}
	if _, err := s.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	if spans, ok := whole.(spanReader); ok {
		return spannedSection{s, spans}, nil
	}
	return s, nil
}

type section struct {
	blobs.Reader
	start, size int64
	pos         int64 // from start
}

func (s *section) Size() int64 { return s.size }

func (s *section) Read(b []byte) (int, error) {
	if s.pos >= s.size {
		return 0, io.EOF
	}
	n, err := s.Reader.Read(b[:min(int64(len(b)), s.size-s.pos)])
	s.pos += int64(n)
	return n, err
}

func (s *section) Seek(off int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		off += s.pos
	case io.SeekEnd:
		off += s.size
	}
	if off < 0 {
		return 0, errors.New("seek to before the beginning of a section")
	}
	if _, err := s.Reader.Seek(s.start+off, io.SeekStart); err != nil {
		return 0, err
	}
	s.pos = off
	return off, nil
}

type spannedSection struct {
	*section
	whole spanReader
}

// Span implements spanReader.
func (s spannedSection) Span(n int64) (io.Reader, int64, error) {
	if s.pos >= s.size {
		return nil, 0, io.EOF
	}
	span, n, err := s.whole.Span(min(n, s.size-s.pos))
	s.pos += n
	return span, n, err
}
