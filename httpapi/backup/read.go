package backup

import (
	"archive/tar"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"strings"

	"malla/blobs"
)

// A Visitor holds the callbacks for the contents of a backup. Any field may be nil. Data that a
// callback leaves unread is still read and verified.
type Visitor struct {
	Header func(Header) error
	State  func(io.Reader) error
	Chunk  func(ref blobs.Ref, size int64, r io.Reader) error
}

// Read reads and verifies a whole backup in one pass, using little memory. It returns [ErrDamaged]
// if the backup is corrupt. The backup may be compressed with zstd or gzip. The data passed to the
// visitor is valid only if Read returns no error.
func Read(r io.Reader, v Visitor) (Header, Trailer, error) {
	from, err := decompress(r)
	if err != nil {
		return Header{}, Trailer{}, err
	}
	defer from.Close()
	b := &reader{tar: tar.NewReader(from), sum: sha256.New(), visitor: v}
	err = b.read()
	if err == nil {
		_, err = io.Copy(io.Discard, from) // drain the rest of the archive and the connection
	}
	return b.header, b.trailer, err
}

var errNotBackup = fmt.Errorf("%w: this is not a malla backup, or it is from a newer version, encrypted, or compressed with something other than zstd or gzip",
	ErrDamaged)

type reader struct {
	tar     *tar.Reader
	sum     hash.Hash
	visitor Visitor
	header  Header
	trailer Trailer
	entries int64
	next    *tar.Header // an entry that was read ahead
}

func (b *reader) read() error {
	first, err := b.nextEntry()
	if err != nil {
		return err
	}
	if first.Name != headerName || b.decode(first, &b.header) != nil || b.header.Format != format {
		return errNotBackup
	}
	if err := call(b.visitor.Header, b.header); err != nil {
		return err
	}
	for {
		h, err := b.nextEntry()
		if err != nil {
			return err
		}
		switch {
		case strings.HasPrefix(h.Name, statePrefix):
			err = b.state(h)
		case strings.HasPrefix(h.Name, chunkPrefix):
			err = b.chunk(h)
		case h.Name == trailerName:
			return b.verifyTrailer(h)
		default:
			err = fmt.Errorf("%w: unknown entry %q: a newer version wrote it", ErrDamaged, h.Name)
		}
		if err != nil {
			return err
		}
	}
}

func call[T any](f func(T) error, v T) error {
	if f == nil {
		return nil
	}
	return f(v)
}

// nextEntry advances to the next entry.
func (b *reader) nextEntry() (*tar.Header, error) {
	if h := b.next; h != nil {
		b.next = nil
		return h, nil
	}
	h, err := b.tar.Next()
	switch {
	case err == io.EOF || errors.Is(err, io.ErrUnexpectedEOF):
		return nil, fmt.Errorf("%w: truncated after %d entries", ErrDamaged, b.entries)
	case errors.Is(err, tar.ErrHeader) && b.entries == 0:
		return nil, errNotBackup
	case errors.Is(err, tar.ErrHeader):
		return nil, fmt.Errorf("%w: entry %d: %w", ErrDamaged, b.entries, err)
	case err != nil:
		return nil, err
	case h.Typeflag != tar.TypeReg:
		return nil, fmt.Errorf("%w: entry %q is not a file", ErrDamaged, h.Name)
	}
	if h.Name != trailerName {
		sumName(b.sum, h.Name, h.Size)
		b.entries++
	}
	return h, nil
}

// content returns a reader for the current entry that also updates the checksum.
func (b *reader) content() io.Reader { return entryReader{io.TeeReader(b.tar, b.sum)} }

// entryReader turns an unexpected EOF inside an entry into [ErrDamaged].
type entryReader struct{ io.Reader }

func (w entryReader) Read(p []byte) (int, error) {
	n, err := w.Reader.Read(p)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = fmt.Errorf("%w: truncated within an entry", ErrDamaged)
	}
	return n, err
}

func (b *reader) decode(h *tar.Header, v any) error {
	if h.Size > maxJSONSize {
		return ErrDamaged
	}
	text, err := io.ReadAll(b.content())
	if err != nil {
		return err
	}
	return json.Unmarshal(text, v)
}

// state passes all parts of the state to the visitor as one stream.
func (b *reader) state(h *tar.Header) error {
	joined := &stateReader{b: b, from: b.content(), parts: 1}
	if h.Name != statePartName(0) {
		return fmt.Errorf("%w: the state begins with %q", ErrDamaged, h.Name)
	}
	if b.visitor.State != nil {
		if err := b.visitor.State(joined); err != nil {
			return err
		}
	}
	_, err := io.Copy(io.Discard, joined)
	return err
}

func statePartName(n int) string { return fmt.Sprintf("%s%08d", statePrefix, n) }

type stateReader struct {
	b     *reader
	from  io.Reader // nil after the last part
	parts int
}

func (s *stateReader) Read(p []byte) (int, error) {
	for s.from != nil {
		n, err := s.from.Read(p)
		switch {
		case err != nil && err != io.EOF:
			return n, err
		case n > 0:
			return n, nil
		case err == nil:
			continue
		}
		h, err := s.b.nextEntry()
		if err != nil {
			return 0, err
		}
		if h.Name != statePartName(s.parts) {
			s.from, s.b.next = nil, h
			break
		}
		s.from = s.b.content()
		s.parts++
	}
	return 0, io.EOF
}

func (b *reader) chunk(h *tar.Header) error {
	ref, err := blobs.ParseRef(strings.TrimPrefix(h.Name, chunkPrefix))
	if err != nil || h.Size > blobs.ChunkSize {
		return fmt.Errorf("%w: entry %q is not a chunk", ErrDamaged, h.Name)
	}
	own := sha256.New()
	r := io.TeeReader(b.content(), own)
	if b.visitor.Chunk != nil {
		if err := b.visitor.Chunk(ref, h.Size, r); err != nil {
			return err
		}
	}
	if _, err := io.Copy(io.Discard, r); err != nil {
		return err
	}
	if blobs.Ref(own.Sum(nil)) != ref {
		return fmt.Errorf("%w: chunk %s does not match its hash", ErrDamaged, ref)
	}
	b.trailer.Chunks++
	return nil
}

// verifyTrailer verifies the trailer against what was read.
func (b *reader) verifyTrailer(h *tar.Header) error {
	sum, chunks := blobs.Ref(b.sum.Sum(nil)), b.trailer.Chunks
	b.trailer = Trailer{}
	if err := b.decode(h, &b.trailer); err != nil {
		return fmt.Errorf("%w: its end cannot be read: %w", ErrDamaged, err)
	}
	if t := b.trailer; t.Sum != sum || t.Entries != b.entries || t.Chunks != chunks {
		return fmt.Errorf("%w: its checksum is wrong", ErrDamaged)
	}
	return nil
}
