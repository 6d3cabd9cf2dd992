package mediafile

import (
	"io"

	"malla/node/media"
	"malla/node/media/asf"
	"malla/node/media/internal/binio"
	"malla/node/media/matroska"
	"malla/node/media/mp4"
	"malla/node/media/riff"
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

// MissingShare returns which share of its packets a file lacks because it was cut off, if its duration does not show that.
// For AVI, WAV, Windows Media and fragmented MP4, FFmpeg reports the duration of what is left. It returns only read errors.
func MissingShare(f io.ReaderAt, size int64, c media.Container) (float64, error) {
	r, least := binio.NewReader(f, size), 0.0
	var packets media.Span
	switch c {
	case media.AVI, media.WAV:
		packets = riff.DeclaredPackets(r)
	case media.MOV:
		packets, size = media.Span{To: size}, mp4.ZeroedFrom(r)
	case media.ASF:
		packets, least = asf.DeclaredPackets(r), 0.045 // up to there, FFmpeg believes the header
	}

	if share := float64(packets.To-size) / float64(max(1, packets.To-packets.From)); share > least && share < 1 {
		return share, r.Err
	}
	return 0, r.Err
}

// IsCutOff reports whether an MP4 declares more bytes of packets than it has. It returns only read errors.
func IsCutOff(f io.ReaderAt, size int64, c media.Container) (bool, error) {
	r := binio.NewReader(f, size)
	cut := c == media.MOV && mp4.IsCutOff(r)
	return cut, r.Err
}

// ZeroedFragments returns the seconds that an MP4 lists in its index of fragments, but has zeros for. It returns only read errors.
func ZeroedFragments(f io.ReaderAt, size int64, c media.Container) ([]media.Period, error) {
	if c != media.MOV {
		return nil, nil
	}
	r := binio.NewReader(f, size)
	lost := mp4.ZeroedFragments(r)
	return lost, r.Err
}
