package state

import (
	"slices"
	"testing"

	"malla/blobs"
)

func TestUploadHasOneHandler(t *testing.T) {
	st := at(t, Level)
	one, two, blob := blobs.RefOf([]byte("1")), blobs.RefOf([]byte("2")), blobs.Blob{Ref: blobs.RefOf([]byte("manifest"))}
	save := func(node NodeID, generation uint64, keep int, chunks ...blobs.Ref) SaveUpload {
		stored := int64(keep+len(chunks)) * blobs.ChunkSize
		return SaveUpload{ID: "a", Owner: "u1", Keep: keep, Resumable: Resumable{Node: node, Generation: generation, Chunks: chunks, Stored: stored}}
	}
	holds := func(bytes, uploads int64, chunks ...blobs.Ref) {
		t.Helper()
		v := st.s.View()
		if u, held := v.UsedBy("u1", now), slices.Collect(v.UploadedChunks); u.Bytes != bytes || u.Uploads != uploads || !slices.Equal(held, chunks) {
			t.Errorf("there is %+v with chunks %v, want %d bytes, %d uploads and %v", u, held, bytes, uploads, chunks)
		}
	}
	before := st.s.View().UsedBy("u1", now).Bytes
	st.ok(BeginUpload{ID: "a", Owner: "u1", Size: 60, At: now})
	st.refused(save("n1", 1, 0), NotFound)
	first := save("n1", 1, 0)
	first.Begun = now
	st.ok(first)
	st.ok(save("n1", 1, 0, one))
	st.refused(save("n1", 1, 2, two), Invalid)
	st.ok(BeginUpload{ID: "a", Owner: "u1", Size: 70, At: now})
	holds(before+70, 1, one)

	st.refused(save("n2", 1, 1), Conflict)
	st.refused(save("n2", 3, 1), Conflict)
	st.ok(save("n2", 2, 1))
	st.refused(save("n3", 2, 1), Conflict)
	st.refused(save("n1", 1, 1, two), Conflict)
	st.refused(RemoveUpload{ID: "a", Node: "n1", Generation: 1}, Conflict)

	done := save("n2", 2, 1, two)
	done.Blob = blob
	st.ok(done)
	st.ok(save("n2", 2, 1))                // it comes late, and undoes nothing
	st.refused(save("n3", 3, 1), Conflict) // it has not seen the blob
	st.ok(EndUploads{IDs: []string{"a"}})
	holds(before, 0, one, two, blob.Ref)

	done.Media = "m1"
	st.ok(done)
	holds(before, 0)
	done.Node, done.Generation = "n3", 3
	st.refused(done, Conflict)
	st.ok(RemoveUpload{ID: "a", Node: "n2", Generation: 2})
	st.refused(save("n2", 2, 0), NotFound)
}

func TestUploadChunksAreHeldBesideOtherUploads(t *testing.T) {
	st := agreed(t)
	one, two, three := blobs.RefOf([]byte("1")), blobs.RefOf([]byte("2")), blobs.RefOf([]byte("3"))
	save := func(id string, generation uint64, keep int, chunks ...blobs.Ref) SaveUpload {
		return SaveUpload{ID: id, Owner: "u1", Begun: now, Keep: keep, Resumable: Resumable{Node: "n1", Generation: generation, Chunks: chunks}}
	}
	st.ok(BeginUpload{ID: "a", Owner: "u1", At: now})
	imported := save("b", 1, 0, two)
	imported.Media = "m1"
	st.ok(imported)
	st.ok(save("b", 1, 0, two)) // it comes late
	st.ok(save("c", 1, 0, one, two))
	st.ok(save("c", 2, 1, three))

	st.refused(save("c", 1, 0), Conflict)
	st.refused(RemoveUpload{ID: "c", Node: "n1", Generation: 1}, Conflict)
	st.refused(RemoveUpload{ID: "c", Node: "n2", Generation: 2}, Conflict)
	st.refused(BeginUpload{ID: "c", Owner: "u2", At: now}, Conflict)
	foreign, short := save("c", 2, 0), save("c", 2, 1)
	foreign.Owner, short.Stored = "u2", blobs.ChunkSize+1
	st.refused(foreign, Conflict)
	st.refused(short, Invalid)
	if got, want := slices.Collect(st.s.View().UploadedChunks), []blobs.Ref{one, three}; !slices.Equal(got, want) {
		t.Errorf("got chunks %v, want %v", got, want)
	}
}
