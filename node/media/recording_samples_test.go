package media

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestSampleRecordingTellsOggRecordingsApartButNotTheirTags(t *testing.T) {
	// sample returns the hash of a file with that many pages of tags, and an ending that all share.
	sample := func(tagPages int, recording byte) uint64 {
		var file []byte
		own, ending := rand.NewChaCha8([32]byte{recording}), rand.NewChaCha8([32]byte{})
		for n := range tagPages + 4000 {
			page, granule := make([]byte, 28+200), max(0, n+1-tagPages)
			copy(page, "OggS")
			binary.LittleEndian.PutUint64(page[6:], uint64(granule))
			binary.LittleEndian.PutUint64(page[18:], uint64(n)*0x100000001)
			switch page[26], page[27] = 1, 200; {
			case granule > 1000:
				ending.Read(page[28:])
			case granule > 0:
				own.Read(page[28:])
			}
			file = append(file, page...)
		}
		hash, exact, err := SampleRecording(bytes.NewReader(file), int64(len(file)), FileVersion{Written: int64(tagPages)})
		if err != nil || exact {
			t.Fatalf("got %t, %v, want samples", exact, err)
		}
		return hash
	}
	if first, retagged, other := sample(2, 1), sample(5, 1), sample(2, 2); retagged != first || other == first {
		t.Errorf("got %x, %x with longer tags and %x for another recording, want only the first two equal", first, retagged, other)
	}
}

func TestSampleRecordingTellsSilentFilesApartByPath(t *testing.T) {
	const length = 1 << 20
	noise := make([]byte, length)
	rand.NewChaCha8([32]byte{}).Read(noise)
	wav := binary.LittleEndian.AppendUint32(append(binary.LittleEndian.AppendUint32([]byte("RIFF"), length+12), "WAVEdata"...), length)
	mov := append(binary.BigEndian.AppendUint32([]byte("\x00\x00\x00\x10ftypqt  \x00\x00\x00\x00"), length+8), "mdat"...)
	for name, row := range map[string]struct {
		head, sound []byte
		silent      bool
	}{
		"noise": {wav, noise, false}, "WAV": {wav, make([]byte, length), true}, "MOV": {mov, make([]byte, length), true},
		"A-law": {wav, bytes.Repeat([]byte{aLawSilence}, length), true},
	} {
		file := slices.Concat(row.head, row.sound)
		sample := func(path string) uint64 {
			hash, _, err := SampleRecording(bytes.NewReader(file), int64(len(file)), FileVersion{Path: path})
			if err != nil {
				t.Fatal(err)
			}
			return hash
		}
		if differ := sample("1/bass.wav") != sample("2/bass.wav"); differ != row.silent {
			t.Errorf("%s: the path counts: %t, want %v", name, differ, row.silent)
		}
	}
}
