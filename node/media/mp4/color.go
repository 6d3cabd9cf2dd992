package mp4

import (
	"malla/node/media"
	"malla/node/media/internal/binio"
)

// AddHDR passes the colr box of the video (ISO/IEC 14496-12, section 12.1.5) to [media.Stream.SetContainerHDR].
func AddHDR(r *binio.Reader, info *media.Info) {
	film := info.MainVideo()
	if film == nil {
		return
	}

	colr := find(r, videoBoxes(r, *film), "colr")
	if b := r.ReadUpTo(colr.from, 10); colr.kind != "" && len(b) == 10 && string(b[:3]) == "ncl" {
		film.SetContainerHDR(binio.Uint(b[4:6]), binio.Uint(b[6:8]), binio.Uint(b[8:]))
	}
}
