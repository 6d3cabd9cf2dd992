package testmedia

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// PGS returns Blu-ray subtitles that show a white bar for one second in every four. As in a real
// film, nobody speaks at first.
func PGS(width, height int, seconds float64) (file []byte) {
	const palette, object, composition, window, end = 0x14, 0x15, 0x16, 0x17, 0x80
	w, h, x, y := width/2, height/12, width/4, height*5/6
	words := func(values ...int) (b []byte) {
		for _, v := range values {
			b = binary.BigEndian.AppendUint16(b, uint16(v))
		}
		return b
	}
	put := func(at float64, kind byte, parts ...[]byte) {
		body, ticks := slices.Concat(parts...), int(at*90_000)
		file = append(file, slices.Concat([]byte("PG"), words(ticks>>16, ticks, 0, 0), []byte{kind}, words(len(body)), body)...)
	}
	rows := bytes.Repeat(slices.Concat([]byte{0}, words(0xc000|w), []byte{1, 0, 0}), h)
	for n, at := 0, min(40, seconds/2); at+1 <= seconds; n, at = n+2, at+4 {
		put(at, composition, words(width, height), []byte{0x10}, words(n), []byte{0x80, 0, 0, 1}, words(0, 0, x, y))
		put(at, window, []byte{1, 0}, words(x, y, w, h))
		put(at, palette, []byte{0, 0, 1, 235, 128, 128, 255})
		put(at, object, []byte{0, 0, 0, 0xc0, 0}, words(len(rows)+4, w, h), rows)
		put(at, end)
		put(at+1, composition, words(width, height), []byte{0x10}, words(n+1, 0, 0))
		put(at+1, window, []byte{1, 0}, words(x, y, w, h))
		put(at+1, end)
	}
	return file
}
