package artwork

import (
	"bytes"
	"encoding/binary"

	"malla/node/media/internal/binio"
)

// An Orientation says how to turn a picture for display. The steps apply in the order of the fields.
type Orientation struct {
	Transpose    bool // swap rows and columns
	FlipX, FlipY bool // mirror left to right, and top to bottom
}

// orientations decodes the orientation tag (Exif 2.32, section 4.6.4).
var orientations = map[uint16]Orientation{
	2: {false, true, false}, 3: {false, true, true}, 4: {false, false, true},
	5: {true, false, false}, 6: {true, true, false}, 7: {true, true, true}, 8: {true, false, true},
}

// OrientationOf returns the EXIF orientation of a JPEG, PNG or WebP picture.
func OrientationOf(picture []byte) Orientation {
	const tag, entry = 0x112, 12
	b := bytes.TrimPrefix(exifIn(picture), exifMark)
	if len(b) < 8 {
		return Orientation{}
	}
	var order binary.ByteOrder = binary.BigEndian
	if b[0] == 'I' {
		order = binary.LittleEndian
	}
	b = b[min(int64(order.Uint32(b[4:])), int64(len(b)-2)):]
	for n, b := order.Uint16(b), b[2:]; n > 0 && len(b) >= entry; n, b = n-1, b[entry:] {
		if order.Uint16(b) == tag {
			return orientations[order.Uint16(b[8:])]
		}
	}
	return Orientation{}
}

var exifMark = []byte("Exif\x00\x00")

// exifIn returns a picture from the start of its EXIF data on, or nil.
func exifIn(b []byte) []byte {
	skip := func(n uint64) { b = b[min(n, uint64(len(b))):] }
	switch Codec(b) {
	case "mjpeg":
		const app1, scan = 0xe1, 0xda
		for skip(2); len(b) > 4 && b[0] == 0xff && b[1] != scan; skip(2 + binio.Uint(b[2:4])) {
			if b[1] == app1 && bytes.HasPrefix(b[4:], exifMark) {
				return b[4:]
			}
		}
	case "png":
		for skip(8); len(b) > 8; skip(12 + binio.Uint(b[:4])) {
			if string(b[4:8]) == "eXIf" {
				return b[8:]
			}
		}
	case "webp":
		for skip(12); len(b) > 8; skip((9 + uint64(binary.LittleEndian.Uint32(b[4:]))) &^ 1) {
			if string(b[:4]) == "EXIF" {
				return b[8:]
			}
		}
	}
	return nil
}
