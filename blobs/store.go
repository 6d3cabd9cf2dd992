package blobs

import (
	"context"
	"errors"
	"io"
)

var (
	// ErrNotFound means that a chunk is not in this store. Another node may have it.
	ErrNotFound = errors.New("chunk not found")
	// ErrCorrupt means that a chunk's bytes do not match its Ref.
	ErrCorrupt = errors.New("chunk corrupt: its bytes do not match its name")
	// ErrTooLarge means that a chunk exceeds ChunkSize or a blob exceeds MaxBlobSize.
	ErrTooLarge = errors.New("too large")
	// ErrUnavailable means that too few nodes were reachable to store the required copies or to
	// find a readable one.
	ErrUnavailable = errors.New("too few nodes can be reached")
)

// Chunk is an open chunk whose bytes have been verified against its Ref. The caller must close it.
type Chunk interface {
	io.ReadSeeker
	io.ReaderAt
	io.Closer
	Size() int64
}

// Store stores chunks. Its methods are safe for concurrent use, even for the same chunk. Package
// blobstest has the contract tests.
type Store interface {
	// Put reads the chunk from r until EOF and stores it durably: after a nil error it survives a
	// power cut. It returns ErrCorrupt and stores nothing if the hash does not match ref,
	// ErrTooLarge if the chunk is too long, ErrFull if the disk is full, and ErrBroken if the disk
	// fails. Putting an existing chunk is cheap and not an error.
	Put(ctx context.Context, ref Ref, r io.Reader) error
	// Open returns the verified chunk. It returns ErrNotFound if the chunk is missing and
	// ErrCorrupt if it is damaged.
	Open(ctx context.Context, ref Ref) (Chunk, error)
	// Stat returns the size of the chunk in bytes, or ErrNotFound.
	Stat(ctx context.Context, ref Ref) (int64, error)
	// Delete removes the chunk. A missing chunk is not an error.
	Delete(ctx context.Context, ref Ref) error
}

// Reader reads a blob. It verifies bytes before returning them, and fails over to the next holder
// if one fails. The caller must close it.
type Reader interface {
	io.ReadSeekCloser
	Size() int64
}

// A ReaderAt adapts the reader of a blob to [io.ReaderAt]. It is not safe for concurrent use.
type ReaderAt struct{ io.ReadSeeker }

// ReadAt implements [io.ReaderAt].
func (r ReaderAt) ReadAt(b []byte, off int64) (int, error) {
	if _, err := r.Seek(off, io.SeekStart); err != nil {
		return 0, err
	}
	n, err := io.ReadFull(r, b)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = io.EOF
	}
	return n, err
}

// An Opener reads stored blobs.
type Opener interface {
	Open(ctx context.Context, ref Ref) (Reader, error)
}

// A Writer stores blobs in the mesh.
type Writer interface {
	// Write stores the bytes on enough nodes, under an id chosen by the caller.
	Write(ctx context.Context, id string, r io.Reader, limit int64) (Blob, error)
	// Forget releases the id, once a record references the blob or it is not needed.
	Forget(id string) error
}
