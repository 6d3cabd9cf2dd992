package mediafile

import (
	"bytes"
	"testing"

	"malla/node/media"
	"malla/node/media/internal/mediatest"
	"malla/node/media/matroska"
)

func FuzzSplit(f *testing.F) {
	f.Add(append([]byte("\x47\x40\x21\x10\x00\x00\x01\xc0\x00\x00\x80\x80\x05\x21"), make([]byte, 174)...))
	f.Add(append([]byte("OggS\x00\x02"), make([]byte, 174)...))
	f.Fuzz(func(t *testing.T, file []byte) {
		for _, c := range []media.Container{media.Ogg, media.Matroska, media.MPEGTS} {
			info := media.Info{Container: c, Size: int64(len(file)), Duration: 60, Streams: []media.Stream{{Type: "subtitle"}}}
			LooksSpliced(bytes.NewReader(file), info)
			matroska.EndsWithSubtitles(bytes.NewReader(file), info)
			Split(bytes.NewReader(file), info, mediatest.DiscardPiece)
		}
	})
}
