package mpeg

import (
	"bytes"
	"strings"
	"testing"

	"malla/node/media"
)

func FuzzExtractOnlyAddsTables(f *testing.F) {
	const packet = "\x00\x00\x01\xe0\x00\x09\x80\x80\x05\x21\x00\x01\x00\x01a"
	f.Add([]byte(packet + packet[:12]))
	f.Add([]byte("\x47\x41\xe0\x10" + strings.Repeat(packet, 13))[:tsSize])
	f.Fuzz(func(t *testing.T, data []byte) {
		x := media.Index{Size: int64(len(data)), Pictures: []int64{0}, MPEG: media.MPEGTrack{ID: 0x1e0}}
		for _, c := range []media.Container{media.MPEGTS, media.MPEGPS} {
			var out bytes.Buffer
			if err := Extract(x, &out, bytes.NewReader(data), media.Info{Container: c}, media.Segment{To: 1}); err != nil || out.Len() > len(data)+2*tsSize {
				t.Errorf("%s: got %d bytes, %v, want at most %d and two tables", c, out.Len(), err, len(data))
			}
		}
	})
}
