package replica

import (
	"context"
	"maps"
	"testing"

	"malla/blobs"
)

func TestUnreadManifestsProtectChunksBySize(t *testing.T) {
	const full = blobs.ChunkSize
	for _, row := range []struct {
		name        string
		blob, chunk int64
		want        bool
	}{
		{"a full chunk may belong to it", full + 7, full, true},
		{"so may one with the size of its end", 2*full + 1, 1, true},
		{"one of another size does not", full + 7, 8, false},
		{"a file without a short end has full chunks", 2 * full, full, true},
		{"and no others", 2 * full, 7, false},
		{"a small file that does not match its record may have any", full, 8, true},
	} {
		unread, deleted := []blobs.Blob{{Size: row.blob}}, agedRef{}
		deleted.ref, deleted.size = blobs.RefOf([]byte("deleted")), row.chunk
		unknown, freed := deleted, map[blobs.Ref]bool{deleted.ref: true}
		unknown.ref = blobs.RefOf([]byte("unknown"))
		away, lost := (&refIndex{unavailable: unread, freed: freed}).unreadBlobs(), (&refIndex{lost: unread, freed: freed}).unreadBlobs()
		got := [...]bool{away.mayOwn(unknown), away.mayOwn(deleted), lost.mayOwn(unknown), lost.mayOwn(deleted)}
		if want := [...]bool{row.want, row.want, row.want, false}; got != want {
			t.Errorf("%s: got %v, want %v", row.name, got, want)
		}
	}
}

func TestRefIndexFreesOnlyChunksOfDeletedBlobs(t *testing.T) {
	manifest, large := blobOf("large", 3*blobs.ChunkSize)
	_, small := blobOf("small", 1)
	_, kept := blobOf("kept", 1)
	n := newRefIndex(func(context.Context, blobs.Ref) (blobs.Manifest, error) { return manifest, nil }, &copyOverrides{})
	for _, referenced := range []map[blobs.Blob]blobs.Copies{{large: {}, small: {}, kept: {}}, {kept: {}}} {
		if _, err := n.update(t.Context(), maps.All(referenced), &lossTracker{seen: map[blobs.Ref]span{}}); err != nil {
			t.Fatal(err)
		}
	}
	want := map[blobs.Ref]bool{small.SHA256: true}
	for _, chunk := range manifest.Chunks {
		want[chunk] = true
	}
	if !maps.Equal(n.freed, want) {
		t.Errorf("got %v, want %v", n.freed, want)
	}
}
