package apitest

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
)

// Disk keeps chunks as files, and reads blobs from them.
type Disk struct {
	dir string

	mu   sync.Mutex
	full bool
	gone bool // nothing can be read

	Opening func(blobs.Ref) // called before a blob is read, if set before the first request
}

// Reserve implements upload.Dest.
func (d *Disk) Reserve(int64) (func(), error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.full {
		return nil, blobs.ErrFull
	}
	return func() {}, nil
}

// Spread implements upload.Dest.
func (d *Disk) Spread(_ context.Context, _ string, ref blobs.Ref, path string) error {
	return os.Rename(path, filepath.Join(d.dir, ref.String()))
}

// Confirm implements upload.Dest.
func (d *Disk) Confirm(context.Context, string, []blobs.Ref) error { return nil }

// Discard implements upload.Dest.
func (d *Disk) Discard(_ context.Context, _ string, refs []blobs.Ref) error {
	for _, ref := range refs {
		os.Remove(filepath.Join(d.dir, ref.String()))
	}
	return nil
}

// Set makes the disk refuse writes if full is true, and reads if gone is.
func (d *Disk) Set(full, gone bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.full, d.gone = full, gone
}

// Chunks is how many chunks are there.
func (d *Disk) Chunks(t testing.TB) int {
	t.Helper()
	entries, err := os.ReadDir(d.dir)
	if err != nil {
		t.Fatal(err)
	}
	return len(entries)
}

// Manifest implements upload.Dest.
func (d *Disk) Manifest(_ context.Context, ref blobs.Ref) (blobs.Manifest, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.gone {
		return blobs.Manifest{}, blobs.ErrUnavailable
	}
	text, err := os.ReadFile(filepath.Join(d.dir, ref.String()))
	if err != nil {
		return blobs.Manifest{}, blobs.ErrNotFound
	}
	return blobs.DecodeManifest(text)
}

// Open implements [httpapi.Blobs].
func (d *Disk) Open(ctx context.Context, ref blobs.Ref) (blobs.Reader, error) {
	if d.Opening != nil {
		d.Opening(ref)
	}
	m, err := d.Manifest(ctx, ref)
	if err != nil {
		return nil, err
	}
	var all []byte
	for _, chunk := range m.Chunks {
		part, err := os.ReadFile(filepath.Join(d.dir, chunk.String()))
		if err != nil {
			return nil, blobs.ErrNotFound
		}
		all = append(all, part...)
	}
	return openBlob{bytes.NewReader(all)}, nil
}

// Content stores bytes as a finished output.
func (d *Disk) Content(t testing.TB, text string) state.Content {
	t.Helper()
	m := blobs.Manifest{Size: int64(len(text)), SHA256: blobs.RefOf([]byte(text)), Chunks: []blobs.Ref{blobs.RefOf([]byte(text))}}
	for ref, data := range map[blobs.Ref][]byte{m.Chunks[0]: []byte(text), m.Blob().Ref: m.Encode()} {
		if err := os.WriteFile(filepath.Join(d.dir, ref.String()), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return state.Content{Blob: m.Blob(), Type: "audio/mpeg", Kind: "audio", Duration: 3}
}

type openBlob struct{ *bytes.Reader }

func (openBlob) Close() error { return nil }
