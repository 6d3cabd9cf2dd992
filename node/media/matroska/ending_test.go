package matroska

import (
	"slices"
	"testing"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

func heldFilm() []byte {
	group := func(track, at byte, millis uint16) element {
		return parent(idGroup, element{idBlock, []byte{0x80 | track, 0, at, 0, 1}}, element{idBlockDuration, binio.Pack(millis)})
	}
	track := func(number, kind byte) element {
		return parent(idTrackEntry, element{idNumber, []byte{number}}, element{idType, []byte{kind}})
	}
	cluster := parent(idCluster, element{idTimestamp, binio.Pack(uint16(2000))}, group(1, 250, 3000), group(2, 250, 9000))
	return slices.Concat(element{id: idEBML}.encode(), parent(idSegment, parent(idTracks, track(1, 1), track(2, 17)), cluster).encode())
}

func TestEndingOfAFinishedFile(t *testing.T) {
	file := heldFilm()
	if got, want := LastFrame(readerOf(file), 0), (media.Period{From: 2.25, To: 5.25}); got != want || !DeclaresSize(readerOf(file)) {
		t.Errorf("got the last frame %v, want %v in a file with a size", got, want)
	}
	if DeclaresSize(readerOf(append(element{id: idEBML}.encode(), unknownSegment...))) {
		t.Error("a segment of unknown size declares one")
	}
}

func FuzzEnding(f *testing.F) {
	f.Add(heldFilm())
	f.Fuzz(func(t *testing.T, file []byte) {
		if last := LastFrame(readerOf(file), 0); last.To < last.From {
			t.Errorf("got the last frame %v, which ends before it begins", last)
		}
		DeclaresSize(readerOf(file))
	})
}
