package mpeg

import (
	"bytes"
	"slices"
	"testing"

	"malla/node/media"
	"malla/node/media/internal/demux"
	"malla/node/media/internal/mediatest"
)

func FuzzSplitTransport(f *testing.F) {
	frame := append([]byte{tsSync, 0x40, 33, 0x10, 0, 0, 1, 0xc0, 0, 0, 0x80, 0x80, 5, 0x21}, make([]byte, tsSize-14)...)
	f.Add([]byte{0xff, 0xff, 0xf0, 0, 3, 0xe0, 33, 0xf0, 5, 0x0a, 3, 'e', 'n', 'g'}, frame)
	f.Fuzz(func(t *testing.T, table, rest []byte) {
		file := slices.Concat(tablePackets(0, 0, []byte{0, 1, 0xe0, 32}), tablePackets(32, 2, table), rest)
		TracksChange(bytes.NewReader(file), media.Info{Container: media.MPEGTS, Size: int64(len(file)), Streams: []media.Stream{{Type: "subtitle"}}})
		pieces := &demux.PieceWriter{Create: mediatest.DiscardPiece}
		SplitTransport(pieces, bytes.NewReader(file), 0)
	})
}
