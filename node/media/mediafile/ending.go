package mediafile

import (
	"io"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/matroska"
	"malla/node/media/mp4"
)

// AddEnding adds the traits that say how an MP4 or Matroska file ends: whether it declares its size, and whether its last
// frame is held. It reads nothing outside the file's [media.Outline].
func AddEnding(f io.ReaderAt, size int64, info *media.Info) {
	const shortestHold = 0.5 // seconds
	r, film := binio.NewReader(f, size), info.MainVideo()
	var last media.Period
	switch info.Container {
	case media.MOV:
		info.MainTraits().OpenEnded = mp4.IsFragmented(r)
		if film != nil {
			last = mp4.LastFrame(r, film.Index)
		}
	case media.Matroska, media.WebM:
		info.MainTraits().OpenEnded = !matroska.DeclaresSize(r)
		if film != nil {
			last = matroska.LastFrame(r, film.Index)
		}
	}

	if seconds := last.To - last.From; film != nil && seconds > shortestHold && (film.FPS == 0 || seconds*film.FPS > 1.5) {
		film.HeldUntil = last.To
	}
}
