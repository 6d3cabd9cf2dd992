package inplace

import (
	"math/rand/v2"
	"testing"
	"unsafe"

	"malla/blobs"
)

func TestIndexOfATerabyteTakesUnderTwoMegabytes(t *testing.T) {
	x, chance := &index{}, rand.NewChaCha8([32]byte{})
	for chunk := range blobs.ChunkCount(1e12) {
		var ref blobs.Ref
		chance.Read(ref[:])
		x.add(ref, uint32(chunk/500), chunk%500)
	}
	size := int(unsafe.Sizeof(*x))
	for _, bucket := range x.buckets {
		size += cap(bucket) * int(unsafe.Sizeof(location{}))
	}
	if size > 2e6 {
		t.Errorf("got %d bytes, want at most 2e6", size)
	}
}
