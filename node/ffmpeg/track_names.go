package ffmpeg

import (
	"cmp"
	"strconv"

	"golang.org/x/text/language"

	"malla/node/media"
)

// trackNameArgs returns the arguments that name the tracks of a video. FFmpeg does not copy names
// from MP4, and many players of MP4 show the handler's name instead of the track's.
func trackNameArgs(s Conversion, c StreamMap) (args []string) {
	name := func(kind string, n int, track media.Stream) {
		of := "-metadata:s:" + kind + ":" + strconv.Itoa(n)
		if code := s.format.languageCode(track.Language); code != track.Language {
			args = append(args, of, "language="+code)
		}
		if track.Title == "" || s.format.Kind != media.Video {
			return
		}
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

// quickTimeLanguages maps codes of ISO 639-2 to their twins, which alone FFmpeg writes to MOV.
var quickTimeLanguages = map[string]string{
	"fre": "fra", "deu": "ger", "nld": "dut", "ell": "gre", "isl": "ice", "zho": "chi", "cze": "ces", "slo": "slk", "rum": "ron", "fas": "per",
}

// languageCode returns a track's language in a form that the format can store. MP4 has room for
// exactly three letters.
func (f Format) languageCode(code string) string {
	if f.container != media.MOV {
		return code
	}
	if base, sure := language.Make(code).Base(); len(code) != 3 && sure == language.Exact {
		code = base.ISO3()
	}
	if f.muxer == "mov" {
		return cmp.Or(quickTimeLanguages[code], code)
	}
	return code
}
