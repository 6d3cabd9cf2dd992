package disk

import (
	"testing"

	"malla/blobs"
)

func TestTemporaryMarkEndsWhenAnotherUploadReliesOnTheChunk(t *testing.T) {
	const temp, repair = blobs.TempUpload, ""
	for uploads, want := range map[[3]string]bool{
		{temp, temp, repair}: true, {temp, "a", temp}: false, {"a", temp, temp}: false, {repair, temp, temp}: false,
	} {
		m, ref := newUploadMarks(), blobs.RefOf([]byte("x"))
		m.create(ref, uploads[0])
		m.touch(ref, uploads[1])
		m.touch(ref, uploads[2])
		if m.isTemporary(ref) != want || m.created(ref, uploads[0]) {
			t.Errorf("%q: temporary %t, may be discarded %t", uploads, m.isTemporary(ref), m.created(ref, uploads[0]))
		}
	}
}
