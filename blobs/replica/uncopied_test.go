package replica_test

import (
	"context"
	"testing"

	"malla/blobs"
	"malla/blobs/blobstest"
	"malla/blobs/replica"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func TestUncopiedFindsBlobsThatLackCopies(t *testing.T) {
	suite.Slow(t)
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t, 3, func(cfg *replica.Config) { cfg.Copies = 2 })
		half := blobstest.Bytes(blobs.ChunkSize, 1)
		data := append(append([]byte{}, half...), half...) // one chunk, twice
		man := blobs.Manifest{Size: int64(len(data)), SHA256: blobs.RefOf(data), Chunks: []blobs.Ref{blobs.RefOf(half), blobs.RefOf(half)}}
		blob, asked := man.Blob(), m.nodes[0]
		copied := func(when string, want bool) {
			t.Helper()
			if left := asked.Uncopied(t.Context(), []blobs.Blob{blob}); (len(left) == 0) != want {
				t.Errorf("%s: it lacks copies: %v", when, left)
			}
		}
		copied("nobody has it", false)
		holders := m.holders(man.Chunks[0], 2)
		for _, nd := range m.nodes {
			nd.bring(man.Encode())
		}
		m.byID(holders[0]).bring(half)
		copied("one node has it", false)
		full, other := m.byID(holders[1]), m.nodes[0]
		for _, nd := range m.nodes {
			if nd.id != holders[0] && nd.id != holders[1] {
				other = nd
			}
		}
		other.bring(half)
		full.set(func(p *blobs.Peer) { p.Full = true })
		copied("another node has it in the place of a full one", true)

		ended, end := context.WithCancel(t.Context())
		end()
		if left := asked.Uncopied(ended, []blobs.Blob{blob}); len(left) > 0 {
			t.Errorf("it was copied a moment ago, and now lacks copies: %v, want none", left)
		}
		other.die()
		copied("one of the two died", false)
	})
}
