package replica

import (
	"encoding/binary"
	"testing"

	"malla/blobs"
)

func TestRememberedManifestsAreBounded(t *testing.T) {
	s := manifestCache{seen: map[blobs.Ref]blobs.Manifest{}}
	refOf := func(i int) (ref blobs.Ref) {
		binary.BigEndian.PutUint32(ref[:], uint32(i))
		return ref
	}
	for i := range maxCachedRefs / 10 {
		m := blobs.Manifest{Size: int64(i), Chunks: make([]blobs.Ref, i%100)}
		s.add(refOf(i), m)
		s.add(refOf(i), m)
		if got, ok := s.get(refOf(i)); !ok || got.Size != m.Size {
			t.Fatalf("manifest %d: %v, %t, want Size %v", i, got, ok, m.Size)
		}
	}
	listed := 0
	for _, m := range s.seen {
		listed += len(m.Chunks) + 1
	}
	if listed != s.listed || listed > maxCachedRefs || listed < maxCachedRefs-100 {
		t.Errorf("%d refs are remembered, %d counted, want at most %d and hardly less", listed, s.listed, maxCachedRefs)
	}
	s.add(refOf(-1), blobs.Manifest{Chunks: make([]blobs.Ref, maxCachedRefs)})
	if _, ok := s.get(refOf(-1)); ok || len(s.seen) == 0 {
		t.Error("one manifest took the place of all")
	}
}
