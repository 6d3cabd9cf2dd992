package media

import "testing"

func TestTagWriteRefusesATruncatedChunkOffsetTable(t *testing.T) {
	for _, kind := range []string{"stco", "co64"} {
		moov := tagBox("moov", tagBox("trak", tagBox("mdia", tagBox("minf", tagBox("stbl", tagBox(kind, []byte{0, 0}))))))
		if shiftChunkOffsets(moov, 100) {
			t.Errorf("a %s box of 2 bytes was accepted", kind)
		}
	}
}

func TestTagsThatAreZeroAreNotMissed(t *testing.T) {
	if got := (Tags{{Name: "compilation", Value: "0"}, {Name: "bpm", Value: "0"}, {Name: "title", Value: "0"}}).Names(); len(got) != 1 {
		t.Errorf("got %q, want only the title", got)
	}
}
