package mediafile

import (
	"bytes"
	"testing"

	"malla/node/media"
)

func FuzzSniff(f *testing.F) {
	f.Add([]byte("RIFF\x24\x00\x00\x00WEBPVP8 "))
	f.Add([]byte("\xff\xf1\x50\x80\x02\x1f\xfc"))
	f.Add([]byte{})
	f.Add([]byte("\x1a\x45\xdf\xa3\x93\x42\x82\x88matroska"))
	f.Add([]byte("\xff\xfb\x90\x00"))
	f.Add([]byte("ID3\x04\x00\x00\x00\x00\x00\x01\x00\xff\xfb\x90\x00"))
	f.Add([]byte("\x00\x00\x00\x08free\x00\x00\x00\x18ftypisom"))
	f.Fuzz(func(t *testing.T, data []byte) {
		c, ok := Sniff(data)
		if ok != (c != "") {
			t.Fatalf("container %q, ok %v, want %v", c, ok, (c != ""))
		}
		if ok && (c.Name() == "" || media.MIMEType(c, media.Audio, "") == "") {
			t.Fatalf("container %q is not in the tables", c)
		}
		if d, ok, _, err := SniffReader(bytes.NewReader(data)); err != nil || ok != (d != "") {
			t.Fatalf("reader: container %q, ok %v, %v, want ok %v", d, ok, err, (d != ""))
		}
	})
}

func BenchmarkSniff(b *testing.B) {
	// The worst case: every place of the beginning is looked at.
	noise := make([]byte, SniffLen)
	for i := range noise {
		noise[i] = byte(i * 7919 >> 3)
	}
	b.SetBytes(SniffLen)
	for b.Loop() {
		Sniff(noise)
	}
}
