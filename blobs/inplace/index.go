package inplace

import (
	"cmp"
	"encoding/binary"
	"slices"

	"malla/blobs"
)

// Values of [location.part] that are no chunk numbers.
const (
	partManifest    = -1
	partProvisional = -2 // the whole file
)

// A location says that a ref may be a part of a file. It has only 32 bits of the ref, so it takes 12
// bytes for each chunk: 1.6 MB for a terabyte.
type location struct {
	key  uint32
	file uint32 // never reused
	part int32
}

// An index finds the locations of refs. It may also return those of other refs and of dropped files.
type index struct {
	buckets [1 << bucketBits][]location // each sorted by key
	len     int
}

const bucketBits = 10

func (x *index) bucket(ref blobs.Ref) (bucket *[]location, key uint32, at int) {
	bucket, key = &x.buckets[binary.BigEndian.Uint16(ref[:])>>(16-bucketBits)], binary.BigEndian.Uint32(ref[2:])
	at, _ = slices.BinarySearchFunc(*bucket, key, func(l location, key uint32) int { return cmp.Compare(l.key, key) })
	return bucket, key, at
}

func (x *index) add(ref blobs.Ref, file uint32, part int) {
	bucket, key, at := x.bucket(ref)
	if n := len(*bucket); n == cap(*bucket) { // append would double it
		*bucket = append(make([]location, 0, n+n/8+2), *bucket...)
	}
	*bucket = slices.Insert(*bucket, at, location{key, file, int32(part)})
	x.len++
}

// find returns the locations of ref. They are valid until the index changes.
func (x *index) find(ref blobs.Ref) []location {
	bucket, key, from := x.bucket(ref)
	to := from
	for to < len(*bucket) && (*bucket)[to].key == key {
		to++
	}
	return (*bucket)[from:to]
}

// sweep removes the locations in files that are not among files.
func (x *index) sweep(files map[uint32]*file) {
	x.len = 0
	for i, bucket := range x.buckets {
		x.buckets[i] = slices.Clone(slices.DeleteFunc(bucket, func(l location) bool { return files[l.file] == nil }))
		x.len += len(x.buckets[i])
	}
}
