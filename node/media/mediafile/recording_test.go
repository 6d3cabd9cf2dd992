package mediafile

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// The state stores these hashes.
func TestRecordingHashNeverChanges(t *testing.T) {
	wav := "RIFF\x00\x00\x00\x00WAVEdata\x00\x00\x07\x00" + strings.Repeat("samples", 1<<16)
	for _, file := range []string{wav, wav + "LIST\x04\x00\x00\x00INFO"} {
		const want uint64 = 0xccc66a65c0ee3f00
		if got, err := RecordingHash(strings.NewReader(file), int64(len(file))); got != want || err != nil {
			t.Errorf("got %#x, %v, want %#x", got, err, want)
		}
	}
	const want uint64 = 0xae1053838d9700dd
	sampled := "\x00\x00\x00\x10ftypisom\x00\x00\x00\x00\x00\x07\x00\x08mdat" + strings.Repeat("samples", 1<<16)
	if got, err := RecordingHash(strings.NewReader(sampled), int64(len(sampled))); got != want || err != nil {
		t.Errorf("got %#x, %v, want %#x", got, err, want)
	}
}

func TestRecordingHashSeesChangesBetweenSamples(t *testing.T) {
	for name, file := range map[string]string{
		"an edit in a WAV file": "RIFF\x00\x00\x00\x00WAVEdata\x00\x00\x07\x00" + strings.Repeat("samples", 1<<16),
		"a mostly silent track": "\x00\x00\x00\x10ftypisom\x00\x00\x00\x00\x00\x07\x00\x08mdat" + strings.Repeat("\x00", 7<<16),
	} {
		other := []byte(file)
		other[20_000]++
		before, _ := RecordingHash(strings.NewReader(file), int64(len(file)))
		if after, err := RecordingHash(bytes.NewReader(other), int64(len(other))); after == before || err != nil {
			t.Errorf("%s: got %#x, %v, want another hash", name, after, err)
		}
	}
}

func FuzzRecordingHash(f *testing.F) {
	for _, head := range []string{"", "RIFF\x00\x00\x00\x00WAVEdata", "RIFF\x00\x00\x00\x00AVI LIST", "OggS\x00\x02",
		"fLaC\x80\x00\x00\x22", "ID3\x04", "\x00\x00\x00\x10ftypisom", "\x1a\x45\xdf\xa3\x8b\x42\x82\x88matroska"} {
		f.Add([]byte(head + strings.Repeat("\xff", 64)))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if got, err := RecordingHash(bytes.NewReader(data), int64(len(data))); got == 0 || err != nil {
			t.Errorf("got %x, %v, want a hash", got, err)
		}
	})
}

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
			page[26], page[27] = 1, 200
			switch {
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
