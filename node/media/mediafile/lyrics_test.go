package mediafile

import (
	"bytes"
	"testing"

	"malla/node/media/tagmap"
)

func FuzzLyrics(f *testing.F) {
	for _, seed := range []string{"ID3\x03\x00\x00\x00\x00\x00\x18SYLT\x00\x00\x00\x0e\x00\x00\x00eng\x02\x01\x00La\x00\x00\x00\x03\xe8", "ID3\x03\x00\x00\x00\x00\x00\x16USLT\x00\x00\x00\x0c\x00\x00\x01eng\x00\x00\xff\xfea\x00", "fLaC\x84\x00\x00\x14\x00\x00\x00\x00\x01\x00\x00\x00\x08\x00\x00\x00lyrics=a", "OggS\x00\x02",
		"\x00\x00\x00\x10ftypM4A \x00\x00\x00\x00\x00\x00\x00\x08moov"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		all, err := Lyrics(bytes.NewReader(data), int64(len(data)))
		if err != nil || len(all) > tagmap.MaxLyricsTexts {
			t.Errorf("%d texts, %v, want length at most %v", len(all), err, tagmap.MaxLyricsTexts)
		}
	})
}
