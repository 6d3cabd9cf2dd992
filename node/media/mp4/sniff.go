package mp4

import (
	"slices"

	"malla/node/media/internal/binio"
)

// pictureBrands lists the brands of image formats that share MP4's box structure.
var pictureBrands = []string{"heic", "heix", "heim", "heis", "hevc", "hevx", "mif1", "msf1", "miaf", "avif", "avis", "jp2 ", "jpx ", "jpm ", "jxl ", "crx "}

// firstBoxes lists the boxes that can start a QuickTime file that predates ftyp.
var firstBoxes = []string{"moov", "mdat", "free", "skip", "wide", "pnot"}

// Sniff reports whether head begins with the boxes of an MP4 or QuickTime file (ISO/IEC 14496-12, section
// 4.2).
func Sniff(head []byte) bool {
	whole := len(head) >= binio.PageSize
	for range 4 {
		if len(head) < 12 {
			return false
		}
		h, _ := parseBoxHeader(head[:8])
		kind, size := h.kind, h.size
		if kind == "ftyp" {
			return size >= 12 && size <= 4096 && !slices.Contains(pictureBrands, string(head[8:12]))
		}
		if !slices.Contains(firstBoxes, kind) {
			return false
		}
		if kind == "moov" || kind == "mdat" {
			return size == 0 || size == 1 || size >= 8
		}
		// A filler box: the next one decides.
		const largest = 1 << 27 // bytes; a text has a larger number there
		if size < 8 || size+12 > int64(len(head)) {
			return size >= 8 && size < largest && whole // it is beyond the head, so ffprobe decides
		}
		head = head[size:]
	}
	return false
}
