package mp4

import "testing"

func TestTagWriteRefusesATruncatedChunkOffsetTable(t *testing.T) {
	for _, kind := range []string{"stco", "co64"} {
		moov := encodeBox("moov", encodeBox("trak", encodeBox("mdia", encodeBox("minf", encodeBox("stbl", encodeBox(kind, []byte{0, 0}))))))
		if shiftChunkOffsets(moov, 100) {
			t.Errorf("a %s box of 2 bytes was accepted", kind)
		}
	}
}
