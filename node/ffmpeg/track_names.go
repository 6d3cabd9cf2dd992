package ffmpeg

import (
	"strconv"

	"malla/node/media"
)

// trackNameArgs returns the arguments that name the tracks of a video. FFmpeg does not copy names
// from MP4, and many players of MP4 show the handler's name instead of the track's.
func trackNameArgs(s Conversion, c StreamMap) (args []string) {
	name := func(kind string, n int, track media.Stream) {
		if track.Title == "" || s.format.Kind != media.Video {
			return
		}
		of := "-metadata:s:" + kind + ":" + strconv.Itoa(n)
		args = append(args, of, "title="+track.Title, of, "name=")
		if s.format.container == media.MOV {
			args = append(args, of, "handler_name="+track.Title)
		}
	}
	if c.Film != nil {
		name("v", 0, *c.Film)
	}
	for i, sound := range c.Sounds {
		name("a", i, sound)
	}
	for i, sub := range c.Subtitles {
		name("s", i, sub.Stream)
	}
	return args
}
