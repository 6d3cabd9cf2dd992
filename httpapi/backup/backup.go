// Package backup reads and writes the backup format: one stream with the replicated state of a mesh
// and, optionally, its files. A backup is a tar archive, so standard tools can inspect it. Its
// entries are, in order:
//
//	malla-backup.json      a [Header]
//	state/00000000 ...     the state in parts; cluster/state reads their concatenation
//	chunks/<sha256>        manifests and chunks by hash, each manifest before its chunks
//	malla-backup-end.json  a [Trailer]
//
// A backup without a trailer is truncated.
package backup

import (
	"archive/tar"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"strings"
	"time"

	"malla/blobs"
)

const (
	format      = "malla backup 1"
	headerName  = "malla-backup.json"
	trailerName = "malla-backup-end.json"
	statePrefix = "state/"
	chunkPrefix = "chunks/"

	statePartSize = 1 << 20 // bytes per part of the state; tar needs each entry's size in advance
	maxJSONSize   = 1 << 30 // maximum size of the trailer, which lists missing chunks
)

// ErrDamaged reports that a file is not a backup, or is corrupt or incomplete.
var ErrDamaged = errors.New("backup corrupt")

// A Header describes the origin of a backup.
type Header struct {
	Format  string    `json:"format"`
	Version string    `json:"version"` // malla version
	Mesh    string    `json:"mesh"`    // public ID of the mesh
	Node    string    `json:"node"`    // the node that wrote the backup
	Index   uint64    `json:"index"`   // log index of the state
	At      time.Time `json:"at"`
	Files   bool      `json:"files"` // whether manifests and chunks are included
}

// A Trailer summarizes the contents of a backup.
type Trailer struct {
	Entries int64       `json:"entries"` // number of entries before the trailer
	Chunks  int64       `json:"chunks"`  // number of chunks and manifests
	Bytes   int64       `json:"bytes"`   // their total size
	Missing []blobs.Ref `json:"missing"` // referenced by the state, but not available from any node
	Sum     blobs.Ref   `json:"sha256"`  // hash of the name, size and content of every earlier entry

	External int `json:"external,omitempty"` // files that were left out, because only served folders have them
}

// A Writer writes a backup. Its methods must be called in the order of the entries.
type Writer struct {
	tar     *tar.Writer
	at      time.Time
	sum     hash.Hash
	parts   int
	trailer Trailer
}

// NewWriter writes the header of a backup to w and returns a Writer for the rest.
func NewWriter(w io.Writer, h Header) (*Writer, error) {
	b := &Writer{tar: tar.NewWriter(w), at: h.At, sum: sha256.New(), trailer: Trailer{Missing: []blobs.Ref{}}}
	h.Format = format
	text, err := json.Marshal(h)
	if err != nil {
		return nil, err
	}
	return b, b.entry(headerName, int64(len(text)), strings.NewReader(string(text)))
}

// entry writes one tar entry of exactly size bytes.
func (b *Writer) entry(name string, size int64, r io.Reader) error {
	if err := b.tar.WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: name, Size: size, Mode: 0o600, ModTime: b.at, Format: tar.FormatUSTAR}); err != nil {
		return err
	}
	sumName(b.sum, name, size)
	if _, err := io.CopyN(io.MultiWriter(b.tar, b.sum), r, size); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	b.trailer.Entries++
	return nil
}

func sumName(sum hash.Hash, name string, size int64) {
	sum.Write(binary.BigEndian.AppendUint64(append([]byte(name), 0), uint64(size)))
}

// State adds the state, which write must write to its argument.
func (b *Writer) State(write func(io.Writer) error) error {
	p := &stateWriter{b: b}
	if err := write(p); err != nil {
		return err
	}
	return p.flush()
}

// stateWriter splits what is written to it into tar entries.
type stateWriter struct {
	b   *Writer
	buf []byte
}

func (p *stateWriter) Write(data []byte) (int, error) {
	for n := 0; n < len(data); {
		k := min(statePartSize-len(p.buf), len(data)-n)
		p.buf = append(p.buf, data[n:n+k]...)
		n += k
		if len(p.buf) == statePartSize {
			if err := p.flush(); err != nil {
				return n, err
			}
		}
	}
	return len(data), nil
}

func (p *stateWriter) flush() error {
	if len(p.buf) == 0 {
		return nil
	}
	name := statePartName(p.b.parts)
	p.b.parts++
	err := p.b.entry(name, int64(len(p.buf)), strings.NewReader(string(p.buf)))
	p.buf = p.buf[:0]
	return err
}

// Chunk adds a chunk or manifest of the given size.
func (b *Writer) Chunk(ref blobs.Ref, size int64, r io.Reader) error {
	b.trailer.Chunks++
	b.trailer.Bytes += size
	return b.entry(chunkPrefix+ref.String(), size, r)
}

// Missing records a chunk or manifest that no node could provide.
func (b *Writer) Missing(ref blobs.Ref) { b.trailer.Missing = append(b.trailer.Missing, ref) }

// External records a file that only a served folder has.
func (b *Writer) External() { b.trailer.External++ }

// Close writes the trailer. It does not close the underlying writer.
func (b *Writer) Close() error {
	b.trailer.Sum = blobs.Ref(b.sum.Sum(nil))
	text, err := json.Marshal(b.trailer)
	if err != nil {
		return err
	}
	if err := b.entry(trailerName, int64(len(text)), strings.NewReader(string(text))); err != nil {
		return err
	}
	return b.tar.Close()
}
