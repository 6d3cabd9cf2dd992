// Package input is the one way from bytes to a file that FFmpeg can read. Nothing else links or fills such files,
// reserves space for them, or looks for holes and changes.
//
// A [Source] says where the bytes are. [Source.Open] makes a [File] of them in the cheapest way:
//
//  1. A file of this machine is linked.
//  2. Otherwise the chunks that have the wanted spans are linked, if they are few enough. Sparse files stand for the
//     gaps between them.
//  3. Otherwise the spans are copied into one sparse file.
//
// What a program has made of a File counts only after [File.Check]. [Source.With] and [Source.Forwards] call that
// themselves, and try again with more of the bytes.
package input

import (
	"context"
	"errors"
	"io"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/input/arriving"
	"malla/node/media"
)

// A Disk is where the files are made.
type Disk interface {
	// Reserve reserves n bytes until release is called, or returns blobs.ErrFull.
	Reserve(n int64) (release func(), err error)
}

// Blobs provides the bytes that the mesh stores or serves.
type Blobs interface {
	Disk
	Open(ctx context.Context, ref blobs.Ref) (blobs.Reader, error)
	// ServedPath returns where the blob is, if that is an unchanged file that this node serves.
	ServedPath(ref blobs.Ref) (path string, ok bool)
	// Chunks returns the refs of the blob's chunks, and then that of its manifest.
	Chunks(ctx context.Context, blob blobs.Blob) ([]blobs.Ref, error)
	// LinkChunk creates path as a hard link to a chunk of the blob, which it fetches if necessary.
	LinkChunk(ctx context.Context, blob, chunk blobs.Ref, path string) error
}

// Ranges reads the bytes of a file, one span at a time.
type Ranges interface {
	// Range returns a reader of a span inside the file. It is valid until the next call.
	Range(media.Span) (io.Reader, error)
	io.Closer
}

// A Source is where the bytes of one file come from.
type Source struct {
	kind
	size int64
	disk Disk
}

// Size returns the size of the file in bytes.
func (s Source) Size() int64 { return s.size }

// A kind is what differs between sources.
type kind interface {
	// servedPath returns where the whole file is, if that is on this machine and unchanged.
	servedPath() (path string, ok bool)
	// chunks returns the chunks that can be linked, from the first one on.
	chunks(ctx context.Context) []blobs.Ref
	linkChunk(ctx context.Context, chunk blobs.Ref, path string) error
	open(ctx context.Context) (Ranges, error)
}

// Stored returns the source of a blob of the mesh: an upload, or a file that this or another node serves.
func Stored(from Blobs, blob blobs.Blob) Source {
	return Source{stored{from, blob}, blob.Size, from}
}

type stored struct {
	from Blobs
	blob blobs.Blob
}

func (s stored) servedPath() (string, bool) { return s.from.ServedPath(s.blob.Ref) }

func (s stored) chunks(ctx context.Context) []blobs.Ref {
	if s.blob.Ref.IsProvisional() {
		return nil
	}
	refs, err := s.from.Chunks(ctx, s.blob)
	if err != nil {
		return nil // copying reports why
	}
	return refs[:len(refs)-1]
}

func (s stored) linkChunk(ctx context.Context, chunk blobs.Ref, path string) error {
	return s.from.LinkChunk(ctx, s.blob.Ref, chunk, path)
}

func (s stored) open(ctx context.Context) (Ranges, error) {
	r, err := s.from.Open(ctx, s.blob.Ref)
	return blobRanges{r}, err
}

// Local returns the source of a file from package localfiles. It is never copied: if it cannot be linked, it has changed.
func Local(from Blobs, blob blobs.Blob) Source {
	l := local{stored{from, blob}}
	return Source{l, blob.Size, l}
}

type local struct{ stored }

func (local) Reserve(int64) (func(), error)        { return nil, ErrChanged }
func (local) open(context.Context) (Ranges, error) { return nil, ErrChanged }

// Arriving returns the source of an upload that is not complete. tail and horizon are as for [arriving.Uploads.Open].
func Arriving(from Blobs, all arriving.Uploads, u *state.Upload, tail blobs.Blob, horizon int64) Source {
	return Source{upload{stored{from: from}, all, u, tail, horizon}, u.Resumable.Length, from}
}

type upload struct {
	stored
	all     arriving.Uploads
	record  *state.Upload
	tail    blobs.Blob
	horizon int64
}

func (upload) servedPath() (string, bool) { return "", false }

func (u upload) chunks(context.Context) []blobs.Ref {
	return u.record.Resumable.Chunks[:u.record.Resumable.Stored/blobs.ChunkSize]
}

func (u upload) open(ctx context.Context) (Ranges, error) {
	return blobRanges{u.all.Open(ctx, u.record, u.tail, u.horizon)}, nil
}

// Remote returns the source of a file that only another machine has, as on a convert-only node. Its files close from.
func Remote(from Ranges, size int64, disk Disk) Source { return Source{remote{from}, size, disk} }

type remote struct{ from Ranges }

func (remote) servedPath() (string, bool)                         { return "", false }
func (remote) chunks(context.Context) []blobs.Ref                 { return nil }
func (remote) linkChunk(context.Context, blobs.Ref, string) error { return errors.ErrUnsupported }
func (r remote) open(context.Context) (Ranges, error)             { return r.from, nil }

type blobRanges struct{ blobs.Reader }

func (b blobRanges) Range(s media.Span) (io.Reader, error) {
	if _, err := b.Seek(s.From, io.SeekStart); err != nil {
		return nil, err
	}
	if s.To == b.Size() {
		return b.Reader, nil // which the kernel can copy by itself
	}
	return io.LimitReader(b.Reader, s.To-s.From), nil
}
