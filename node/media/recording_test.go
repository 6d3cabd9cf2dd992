package media

import (
	"bytes"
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
	for _, head := range []string{"", "RIFF\x00\x00\x00\x00WAVEdata", "RIFF\x00\x00\x00\x00AVI LIST", "OggS\x00\x02", "fLaC\x80\x00\x00\x22", "ID3\x04", "\x00\x00\x00\x10ftypisom", "\x1a\x45\xdf\xa3\x8b\x42\x82\x88matroska"} {
		f.Add([]byte(head + strings.Repeat("\xff", 64)))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if got, err := RecordingHash(bytes.NewReader(data), int64(len(data))); got == 0 || err != nil {
			t.Errorf("got %x, %v, want a hash", got, err)
		}
	})
}
