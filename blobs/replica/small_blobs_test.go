package replica

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"strconv"
	"testing"

	"malla/blobs"
	"malla/node/nodetest/suite"
)

// blobOf is a blob of so many bytes, none of which are anywhere.
func blobOf(name string, size int64) (blobs.Manifest, blobs.Blob) {
	m := blobs.Manifest{Size: size, SHA256: blobs.RefOf([]byte(name))}
	if size <= blobs.ChunkSize && size > 0 {
		m.Chunks = []blobs.Ref{m.SHA256}
	}
	for i := range (size - 1) / blobs.ChunkSize {
		m.Chunks = append(m.Chunks, blobs.RefOf([]byte(name+"/"+strconv.Itoa(int(i)))))
	}
	return m, m.Blob()
}

type item struct {
	blob   blobs.Blob
	copies blobs.Copies
}

// TestNamesAreThoseOfTheState while blobs of all sizes come and go.
func TestNamesAreThoseOfTheState(t *testing.T) {
	rng := rand.New(rand.NewPCG(8, 35))
	manifests, all := map[blobs.Ref]blobs.Manifest{}, []blobs.Blob{}
	for i := range 400 {
		m, b := blobOf(strconv.Itoa(i), []int64{0, 1, 5000, blobs.ChunkSize, 3 * blobs.ChunkSize}[i%5])
		manifests[b.Ref] = m
		all = append(all, b)
	}
	n := newRefIndex(func(_ context.Context, ref blobs.Ref) (blobs.Manifest, error) {
		m := manifests[ref]
		if m.Size <= blobs.ChunkSize {
			return m, errors.New("asked for what the state says")
		}
		return m, nil
	}, &copyOverrides{})
	every := [256]bool{}
	for i := range every {
		every[i] = true
	}
	before, seen := [256][]sizedRef{}, lossTracker{seen: map[blobs.Ref]span{}}
	for round := range 30 {
		var named []blobs.Blob
		var items []item
		most := map[blobs.Ref]int{} // copies of a chunk, where they are not the usual
		for _, b := range all {
			for range rng.IntN(3) * rng.IntN(2) { // several items may have the same
				copies := blobs.Copies{N: max(0, rng.IntN(20)-15) * (round % 3)}
				named, items = append(named, b), append(items, item{b, copies})
				for _, c := range append([]blobs.Ref{b.Ref}, manifests[b.Ref].Chunks...) {
					most[c] = max(most[c], copies.N)
				}
			}
		}
		changed, err := n.update(t.Context(), func(yield func(blobs.Blob, blobs.Copies) bool) {
			for _, x := range items {
				if !yield(x.blob, x.copies) {
					return
				}
			}
		}, &seen)
		for c, want := range most {
			if got := n.overrides.all()[c]; got != (blobs.Copies{N: want}) {
				t.Fatalf("round %d: %v has %+v copies, want %d", round, c, got, want)
			}
		}
		if err != nil || len(n.unavailable)+len(n.lost) > 0 {
			t.Fatalf("%v, %d away, %d lost", err, len(n.unavailable), len(n.lost))
		}
		want := map[blobs.Ref]int64{}
		lost := map[blobs.Ref]bool{} // all that need the chunks of the first one
		for _, b := range named {
			m := manifests[b.Ref]
			want[b.Ref] = int64(len(m.Encode()))
			for i, c := range m.Chunks {
				want[c] = min(blobs.ChunkSize, m.Size-int64(i)*blobs.ChunkSize)
			}
			lost[b.Ref] = b.Ref == named[0].Ref || b.Ref == named[1].Ref
		}
		maps.DeleteFunc(lost, func(_ blobs.Ref, is bool) bool { return !is })
		now := n.in(&every)
		count := 0
		for i, some := range now {
			count += len(some)
			for _, s := range some {
				if want[s.ref] != s.size || s.ref[0] != byte(i) {
					t.Fatalf("round %d: %v has %d bytes, want %d", round, s.ref, s.size, want[s.ref])
				}
			}
			if !slices.Equal(some, before[i]) && !changed[i] {
				t.Fatalf("round %d: bucket %d has changed, and nobody is told", round, i)
			}
		}
		if count != len(want) {
			t.Fatalf("round %d: %d chunks, want %d", round, count, len(want))
		}
		before = now
		chunks := map[blobs.Ref]bool{named[0].Ref: true}
		for _, c := range append(manifests[named[1].Ref].Chunks, named[1].Ref) {
			chunks[c] = true
		}
		if got := slices.Collect(n.lostBy(chunks)); len(got) != len(lost) || slices.ContainsFunc(got, func(ref blobs.Ref) bool { return !lost[ref] }) {
			t.Fatalf("round %d: %v are lost, want %v", round, got, lost)
		}
	}
}

// TestNamesOfSmallFilesTakeLittleMemory: a library has millions.
func TestNamesOfSmallFilesTakeLittleMemory(t *testing.T) {
	suite.Slow(t)
	inUse := func() int64 {
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	const files = 100_000
	n := newRefIndex(nil, &copyOverrides{})
	before := inUse()
	if _, err := n.update(t.Context(), func(yield func(blobs.Blob, blobs.Copies) bool) {
		for i := range files {
			if _, b := blobOf(strconv.Itoa(i), 4_000_000); !yield(b, blobs.Copies{}) {
				return
			}
		}
	}, nil); err != nil {
		t.Fatal(err)
	}
	if each := (inUse() - before) / files; each >= 60 {
		t.Errorf("each takes %d bytes, want less than 60", each)
	}
	runtime.KeepAlive(&n)
}
