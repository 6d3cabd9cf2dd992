package mp4

import (
	"malla/node/media"
	"malla/node/media/internal/binio"
)

// AddHDR gives a video without colour tags those of its colr box, if they mean HDR (ISO/IEC 14496-12, section 12.1.5).
// FFmpeg 5 reports only what the frames of ProRes say.
func AddHDR(r *binio.Reader, info *media.Info) {
	const bt2020 = "\x00\x09"
	transfers := map[string]string{"\x00\x10": "smpte2084", "\x00\x12": "arib-std-b67"}
	film := info.MainVideo()
	if film == nil || film.Codec != "prores" || film.Color.Transfer != "" && film.Color.Transfer != media.ReservedColor {
		return
	}

	colr := find(r, videoBoxes(r, *film), "colr")
	b := string(r.ReadUpTo(colr.from, 10))
	if colr.kind == "" || len(b) < 10 || b[:3] != "ncl" || b[4:6] != bt2020 || b[8:] != bt2020 {
		return
	}
	if transfer := transfers[b[6:8]]; transfer != "" {
		film.Color.Primaries, film.Color.Transfer, film.Color.Matrix = "bt2020", transfer, "bt2020nc"
	}
}
