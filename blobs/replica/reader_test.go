package replica_test

import (
	"context"
	"io"
	"maps"
	"os"
	"sync"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/blobstest"
	"malla/blobs/replica"
)

// A watchedDisk counts what is opened.
type watchedDisk struct {
	replica.Local

	mu            sync.Mutex        // guards the fields below
	opened, fresh map[blobs.Ref]int // chunk -> how often Open was asked for it, and how often OpenFresh had it
}

func (d *watchedDisk) Open(ctx context.Context, ref blobs.Ref) (blobs.Chunk, error) {
	d.mu.Lock()
	d.opened[ref]++
	d.mu.Unlock()
	return d.Local.Open(ctx, ref)
}

func (d *watchedDisk) OpenFresh(ref blobs.Ref) (blobs.Chunk, bool) {
	c, ok := d.Local.OpenFresh(ref)
	if ok {
		d.mu.Lock()
		d.fresh[ref]++
		d.mu.Unlock()
	}
	return c, ok
}

func (d *watchedDisk) reset() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.opened, d.fresh = map[blobs.Ref]int{}, map[blobs.Ref]int{}
}

// TestReaderOpensOnlyWhatItNeeds reads two megabytes of a blob, by which the next
// chunk is opened ahead.
func TestReaderOpensOnlyWhatItNeeds(t *testing.T) {
	var watched watchedDisk
	m := newMesh(t, 1, func(cfg *replica.Config) {
		cfg.Copies = 1
		watched.Local, cfg.Local = cfg.Local, &watched
	})
	watched.reset()
	ref, all := m.nodes[0].store(blobstest.Bytes(blobs.ChunkSize+3000, 1))
	first, second := all[0], all[1]
	change := func() { // what has another time than when it was hashed may be another file
		if err := os.Chtimes(m.nodes[0].file(second), time.Now(), time.Now().Add(-time.Hour)); err != nil {
			t.Fatal(err)
		}
	}
	for _, row := range []struct {
		name          string
		before        func()
		opened, fresh map[blobs.Ref]int
	}{
		{"all is new", func() {}, map[blobs.Ref]int{ref: 1, first: 1}, map[blobs.Ref]int{second: 1}},
		{"its manifest is known, the next chunk has to be hashed", change, map[blobs.Ref]int{first: 1, second: 1}, map[blobs.Ref]int{}},
	} {
		t.Run(row.name, func(t *testing.T) {
			row.before()
			watched.reset()
			b, err := m.nodes[0].Open(t.Context(), ref)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := io.CopyN(io.Discard, struct{ io.Reader }{b}, 2<<20); err != nil {
				t.Fatal(err)
			}
			if err := b.Close(); err != nil { // waits for what is being opened ahead
				t.Fatal(err)
			}
			if !maps.Equal(watched.opened, row.opened) || !maps.Equal(watched.fresh, row.fresh) {
				t.Errorf("opened %v, and as fresh ones %v, want %v and %v", watched.opened, watched.fresh, row.opened, row.fresh)
			}
		})
	}
}
