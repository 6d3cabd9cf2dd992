package upload

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"malla/blobs"
	"malla/blobs/blobstest"
	"malla/node/nodetest/suite"
)

// counting is a Dest that counts the bytes read from it.
type counting struct {
	*folder
	read int64
}

type countingReader struct {
	blobs.Reader
	read *int64
}

func (d *counting) Open(ctx context.Context, ref blobs.Ref) (blobs.Reader, error) {
	r, err := d.folder.Open(ctx, ref)
	return countingReader{r, &d.read}, err
}

func (r countingReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	*r.read += int64(n)
	return n, err
}

func TestJoin(t *testing.T) {
	suite.Slow(t)
	const chunk = blobs.ChunkSize
	d := &counting{folder: newFolder(t)}
	s := openStore(t, d, t.TempDir())
	data, stored := map[rune][]byte{}, map[rune]blobs.Blob{}
	for name, size := range map[rune]int{'A': chunk, 'B': chunk, 'L': chunk + 100, 's': 100, '0': 0} {
		data[name] = blobstest.Bytes(size, uint64(name))
		var err error
		if stored[name], err = s.Write(t.Context(), "", bytes.NewReader(data[name]), 2*chunk); err != nil {
			t.Fatal(err)
		}
	}
	partsOf := func(names string) (parts []blobs.Blob, whole []byte) {
		for _, name := range names {
			parts, whole = append(parts, stored[name]), append(whole, data[name]...)
		}
		return parts, whole
	}
	for _, row := range []struct {
		name           string
		hashed, joined string // the parts when they were hashed, and in the end
		read           int64  // bytes
		written        int    // chunks, without the manifest
	}{
		{"all was hashed", "AB", "AB", 0, 0},
		{"a short last part", "As", "As", 100, 0},
		{"a last part that ends inside a chunk", "AL", "AL", 100, 0},
		{"nothing was hashed", "", "As", chunk + 100, 0},
		{"a part was replaced", "A", "Bs", chunk + 100, 0},
		{"a part was left out", "AB", "A", chunk, 0},
		{"parts after an incomplete chunk", "LA", "LA", chunk + 100, 2},
		{"empty parts", "0A0", "0A0s0", 100, 1},
	} {
		t.Run(row.name, func(t *testing.T) {
			var hashed blobs.PartialHash
			for i := range row.hashed {
				parts, _ := partsOf(row.hashed[:i+1])
				var err error
				if hashed, err = s.HashAhead(t.Context(), parts, hashed); err != nil {
					t.Fatal(err)
				}
			}
			parts, whole := partsOf(row.joined)
			d.read, d.calls, d.confirmed = 0, 0, nil
			progress := 0
			blob, err := s.Join(t.Context(), "", parts, hashed, int64(len(whole)), func() { progress++ })
			if err != nil {
				t.Fatal(err)
			}
			if !bytes.Equal(d.content(t, blob), whole) {
				t.Error("the blob has other bytes than its parts")
			}
			if d.read != row.read || d.calls != row.written+1 || progress < len(parts) {
				t.Errorf("read %d bytes, wrote %d chunks and reported progress %d times; want %d, %d and %d", d.read, d.calls-1, progress, row.read, row.written, len(parts))
			}
			if reused := blobs.ChunkCount(blob.Size) - row.written; len(d.confirmed) != reused {
				t.Errorf("confirmed %d of %d reused chunks", len(d.confirmed), reused)
			}
		})
	}

	parts, whole := partsOf("As")
	if _, err := s.Join(t.Context(), "", parts, blobs.PartialHash{}, int64(len(whole))-1, func() {}); !errors.Is(err, blobs.ErrTooLarge) {
		t.Errorf("more than the limit: %v, want %v", err, blobs.ErrTooLarge)
	}
	if err := os.Remove(filepath.Join(d.dir, blobs.RefOf(data['s']).String())); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Join(t.Context(), "failed", parts, blobs.PartialHash{}, 2*chunk, func() {}); err == nil {
		t.Error("a part that is gone was joined")
	}
	if slices.Contains(d.discarded["failed"], blobs.RefOf(data['A'])) {
		t.Error("the failed join discarded a chunk of a part")
	}
}
