package mediafile

import (
	"bytes"
	"testing"

	"malla/node/media/internal/binio"
	"malla/node/media/internal/mediatest"
)

func FuzzSkim(f *testing.F) {
	for _, seed := range []string{"ID3\x03\x00\x00\x00\x00\x00\x10TIT2\x00\x00\x00\x02\x00\x00\x00a", "fLaC\x00\x00\x00\x22",
		"OggS\x00\x02", "RIFF\x00\x00\x00\x00WAVEfmt ", "\xff\xf1\x50\x80\x01\x7f\xfc",
		"\x00\x00\x00\x10ftypM4A \x00\x00\x00\x00\x00\x00\x00\x08moov"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		info, ok := skim(binio.NewBuffered(bytes.NewReader(data), int64(len(data))))
		if ok {
			mediatest.CheckInfo(t, info)
		}
	})
}
