package media

import (
	"bytes"
	"strings"
	"testing"
)

func TestCommentsAreCounted(t *testing.T) {
	w := plainReader(strings.NewReader("OpusTags\x02\x00\x00\x00xy\x07\x00\x00\x00"), 18)
	if n := w.countComments(8); n != 7 {
		t.Errorf("%d comments instead of 7", n)
	}
}

// FuzzCrowd counts the tags of files that nobody made.
func FuzzCrowd(f *testing.F) {
	for _, head := range []string{"ID3\x03\x00\x00\x00\x00\x00\x10TXXX\x00\x00\x00\x01", "ID3\x02\x00\x00\x00\x00\x00\x10TXX\x00\x00\x01", "fLaC\x84\x00\x00\x10\x00\x00\x00\x00\xff\xff\xff\xff", "OggS\x00OpusTags\xff\xff\xff\xff"} {
		f.Add([]byte(head))
	}
	f.Fuzz(func(_ *testing.T, data []byte) { HasTooManyTags(bytes.NewReader(data), int64(len(data))) })
}
