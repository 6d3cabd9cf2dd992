package replica_test

import (
	"testing"

	"malla/blobs"
	"malla/blobs/blobstest"
)

func TestStoredMeansMostOfTheCopies(t *testing.T) {
	data := blobstest.Bytes(5000, 1)
	man := blobs.Manifest{Size: int64(len(data)), SHA256: blobs.RefOf(data), Chunks: []blobs.Ref{blobs.RefOf(data)}}
	for _, c := range []struct {
		manifests, chunks int // copies
		want              bool
	}{
		{3, 3, true},
		{2, 2, true},
		{3, 1, false},
		{1, 3, false},
		{0, 0, false},
	} {
		simulate(t, 3, nil, func(t *testing.T, m *mesh) {
			for _, nd := range m.nodes[:c.manifests] {
				nd.bring(man.Encode())
			}
			for _, nd := range m.nodes[:c.chunks] {
				nd.bring(data)
			}
			for _, nd := range m.nodes {
				if got := nd.Stored(t.Context(), man); got != c.want {
					t.Errorf("with %d manifests and %d chunks on 3 nodes %s says %t, want %v", c.manifests, c.chunks, nd.id, got, c.want)
				}
			}
		})
	}
}
