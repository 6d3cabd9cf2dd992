package artwork

import (
	"encoding/binary"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
)

var pngMagic = []byte("\x89PNG\r\n\x1a\n")

// pngPixels maps bit depth and colour type to FFmpeg's pixel formats (PNG, section 11.2.1).
var pngPixels = map[string]media.Text{"\x08\x02": "rgb24", "\x08\x06": "rgba", "\x08\x00": "gray",
	"\x08\x04": "ya8", "\x10\x02": "rgb48be", "\x10\x06": "rgba64be",
	"\x01\x03": "pal8", "\x02\x03": "pal8", "\x04\x03": "pal8", "\x08\x03": "pal8"}

// readPNG reads the chunks before the image data.
func readPNG(r *binio.Reader, s *ffprobe.Stream, at, n int64) bool {
	const most = 1000 // chunks
	end := at + n
	at += int64(len(pngMagic))
	for i := range most {
		b := r.Read(at, 8+13)
		if b == nil {
			return false
		}
		size, kind := int64(binary.BigEndian.Uint32(b)), string(b[4:8])
		at += 8
		if at+size+4 > end || (kind == "IHDR") != (i == 0) {
			return false
		}
		switch kind {
		case "IHDR":
			s.Width, s.Height = ffprobe.Int(int64(binary.BigEndian.Uint32(b[8:]))), ffprobe.Int(int64(binary.BigEndian.Uint32(b[12:])))
			s.PixFmt, s.Range = pngPixels[string(b[16:18])], "pc"
			if s.PixFmt == "" || size != 13 || b[18] != 0 {
				return false
			}
		case "pHYs":
			s.Aspect = ffprobe.Int(int64(binary.BigEndian.Uint32(b[8:]))) + ":" + ffprobe.Int(int64(binary.BigEndian.Uint32(b[12:])))
		case "IDAT":
			return true
		case "PLTE", "tEXt", "iTXt", "tIME", "bKGD", "sBIT", "hIST", "eXIf", "sRGB", "gAMA", "cHRM":
		default: // such as transparency and compressed chunks
			return false
		}
		at += size + 4
	}
	return false
}
