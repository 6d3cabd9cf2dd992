package ffmpeg

import (
	"slices"
	"strings"
)

// BeforeBitmaps labels the video on which bitmaps are drawn.
const BeforeBitmaps = "[plain]"

// withBitmapGraph turns a video filter that also reads bitmap subtitles into a complex graph.
func withBitmapGraph(args []string) []string {
	at := slices.Index(args, "-filter:v:0")
	if at < 0 || !strings.Contains(args[at+1], BeforeBitmaps) {
		return args
	}
	args = slices.Clone(args)
	film := slices.Index(args, "-map") + 1
	args[film], args[at], args[at+1] = "[burned]", "-filter_complex", "["+args[film]+"]"+args[at+1]+"[burned]"
	return args
}
