package mp4

import (
	"math"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// AddCrop adds the clean aperture of the main video (ISO/IEC 14496-12, section 12.1.4), which only newer versions
// of FFmpeg report.
func AddCrop(r *binio.Reader, info *media.Info) {
	film := info.MainVideo()
	if film == nil {
		return
	}
	if clap := find(r, videoBoxes(r, *film), "clap"); clap.to-clap.from >= 32 {
		value := func(n int64) float64 {
			return float64(int32(fieldAt(r, clap, 8*n))) / float64(max(1, fieldAt(r, clap, 8*n+4)))
		}
		width, height := int(math.Round(value(0))), int(math.Round(value(1)))
		left, top := int(float64(film.Width-width)/2+value(2)), int(float64(film.Height-height)/2+value(3))
		film.SetCrop([4]int{top, film.Height - height - top, left, film.Width - width - left})
	}
}

// videoBoxes returns the part of a video's sample entry that holds boxes. It is empty if no track has that frame size.
func videoBoxes(r *binio.Reader, film media.Stream) box {
	const sizeAt = 24
	for _, trak := range listTracks(r, find(r, box{to: r.Size}, "moov")) {
		table := find(r, trak, "mdia", "minf", "stbl", "stsd")
		entry, ok := boxAt(r, table.from+8, table.to)
		if ok && handlerOf(r, trak) == "vide" && fieldAt(r, entry, sizeAt) == uint64(film.Width<<16|film.Height) {
			entry.from += videoEntrySize
			return entry
		}
	}
	return box{}
}
