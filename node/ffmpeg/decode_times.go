package ffmpeg

import (
	"cmp"
	"fmt"
	"slices"

	"malla/node/media"
)

// withDecodeTimes adds a filter to arguments that copy H.264 or HEVC out of Matroska, which stores no
// decoding times. A build without libx264 may also lack FFmpeg's own decoders. It then guesses those
// times wrongly, and moves B-frames to fit them. FFmpeg 4.4 cannot parse the filter.
func (t Tools) withDecodeTimes(info media.Info, args []string) []string {
	film, _ := info.Video()
	if t.Has(libx264) || t.dialect.useVsync || info.Container != media.Matroska && info.Container != media.WebM ||
		film.Codec != "h264" && film.Codec != "hevc" {
		return args
	}
	for i := 3; i < len(args); i++ {
		if args[i-3] == "-map" && args[i-2] == StreamSpec(film) && args[i] == "copy" {
			return slices.Concat(args[:i+1], []string{"-bsf:v:0", decodeTimesFilter(film)}, args[i+1:])
		}
	}
	return args
}

// decodeTimesFilter keeps the latest presentation times in the variables 1 to depth. Each packet adds
// its own, and takes out the earliest as its decoding time.
func decodeTimesFilter(film media.Stream) string {
	const depth = 4 // later frames that may be decoded before a frame
	steps := `st(0\,PTS);`
	for i := 1; i <= depth; i++ {
		steps += fmt.Sprintf(`st(9\,if(N\,ld(%[1]d)\,PTS-%[1]d*ceil(1/%[2]s/TB)));st(%[1]d\,max(ld(0)\,ld(9)));st(0\,min(ld(0)\,ld(9)));`,
			i, Number(cmp.Or(film.FPS, media.DefaultFPS)))
	}
	return "setts=pts=PTS:dts=" + steps + "ld(0)"
}
