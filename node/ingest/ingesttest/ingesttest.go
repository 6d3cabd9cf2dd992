// Package ingesttest stands in for the mesh around an importer, for tests.
package ingesttest

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg/ffmpegtest"
)

// A Mesh has a state of its own with the user u1, and files as blobs.
type Mesh struct {
	BytesRead int64        // of blobs
	Full      bool         // the disk has no room
	Taken     atomic.Int32 // reservations that were not given back

	t     *testing.T
	state *state.State
	files map[blobs.Ref]string // blob -> path
}

// New returns a Mesh at the lowest format level.
func New(t *testing.T) *Mesh {
	t.Helper()
	m := &Mesh{t: t, state: state.New(), files: map[blobs.Ref]string{}}
	if _, err := m.Propose(t.Context(), state.AddUser{ID: "u1", Name: "ana", Password: "phc"}); err != nil {
		t.Fatal(err)
	}
	return m
}

// Propose applies a command as the only node of a mesh would.
func (m *Mesh) Propose(_ context.Context, cmd state.Command) (state.Result, error) {
	entry, err := state.Encode(state.RequestOf(cmd), cmd)
	if err != nil {
		return state.Result{}, err
	}
	return m.state.Apply(m.state.Index()+1, entry)
}

func (m *Mesh) View() *state.View { return m.state.View() }

// Open reads a file as a blob.
func (m *Mesh) Open(_ context.Context, ref blobs.Ref) (blobs.Reader, error) {
	f, err := os.Open(m.files[ref])
	if err != nil {
		return nil, err
	}
	size, err := f.Seek(0, io.SeekEnd)
	return &file{io.NewSectionReader(f, 0, size), f, m}, err
}

// Write keeps bytes as a file of their own.
func (m *Mesh) Write(_ context.Context, id string, from io.Reader, limit int64) (blobs.Blob, error) {
	path := filepath.Join(m.t.TempDir(), id)
	data, err := io.ReadAll(io.LimitReader(from, limit))
	if err != nil {
		return blobs.Blob{}, err
	}
	if err := os.WriteFile(path, data, 0o600); err != nil {
		return blobs.Blob{}, err
	}
	return m.Blob(path), nil
}

func (m *Mesh) Forget(string) error { return nil }

// Chunks fails, as do links on a disk that has none.
func (*Mesh) Chunks(context.Context, blobs.Blob) ([]blobs.Ref, error) {
	return nil, errors.ErrUnsupported
}

func (*Mesh) LinkChunk(context.Context, blobs.Ref, blobs.Ref, string) error {
	return errors.ErrUnsupported
}

func (*Mesh) ServedPath(blobs.Ref) (string, bool) { return "", false }

func (m *Mesh) Reserve(int64) (func(), error) {
	if m.Full {
		return nil, blobs.ErrFull
	}
	m.Taken.Add(1)
	return func() { m.Taken.Add(-1) }, nil
}

type file struct {
	*io.SectionReader
	io.Closer
	mesh *Mesh
}

func (f *file) Read(p []byte) (int, error) {
	n, err := f.SectionReader.Read(p)
	f.mesh.BytesRead += int64(n)
	return n, err
}

// Blob makes a file readable as a blob.
func (m *Mesh) Blob(path string) blobs.Blob {
	m.t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		m.t.Fatal(err)
	}
	ref := blobs.RefOf(data)
	m.files[ref] = path
	return blobs.Blob{Ref: ref, Size: int64(len(data)), SHA256: ref}
}

// Ahead is a mesh that is far ahead of this node.
type Ahead struct{}

func (Ahead) Propose(context.Context, state.Command) (state.Result, error) {
	return state.Result{Index: 1 << 40, ID: "new"}, nil
}

// Film copies a film of 12 s and about 25 MB into a file of that name, and returns its path.
func Film(t *testing.T, name string, args ...string) string {
	t.Helper()
	footage := ffmpegtest.Make(t, "film.nut", "-f", "lavfi", "-i", "testsrc2=s=640x480:r=25:d=4,noise=alls=60:allf=t,loop=loop=2:size=100",
		"-f", "lavfi", "-i", "sine=d=12", "-c:v", "mpeg4", "-q:v", "2", "-c:a", "libmp3lame")
	return ffmpegtest.Make(t, name, append([]string{"-i", footage, "-c", "copy"}, args...)...)
}

// Song makes a short sound in a file of that name.
func Song(t *testing.T, name string) string {
	return ffmpegtest.Make(t, name, "-f", "lavfi", "-i", "sine=d=1")
}

// Padded is like [Mesh.Blob] for an MP4 file with zeros behind it, up to that size. They take no space.
func (m *Mesh) Padded(path string, size int64) blobs.Blob {
	m.t.Helper()
	data, err := os.ReadFile(path)
	data = binary.BigEndian.AppendUint64(append(data, "\x00\x00\x00\x01free"...), uint64(size)-uint64(len(data)))
	path = filepath.Join(m.t.TempDir(), "padded")
	if err := errors.Join(err, os.WriteFile(path, data, 0o600)); err != nil {
		m.t.Fatal(err)
	}
	blob := m.Blob(path)
	if err := os.Truncate(path, size); err != nil {
		m.t.Fatal(err)
	}
	blob.Size = size
	return blob
}
