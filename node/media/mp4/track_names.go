package mp4

import (
	"regexp"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// programName matches the handler names that say which program wrote a track.
var programName = regexp.MustCompile(
	`(?i)handle|m[eé]dia|gpac|gopro|apple|ambarella|dji|lavf|produced by|trackid=|\.[a-z0-9]{3,4}\b|^(sound?|audio|video?|text|subtitles?|sbtl)$`)

// AddTrackNames adds the names of the tracks of an MP4 file, which FFmpeg does not report as titles.
// They are in a name box. Some programs use the handler's name to tell several tracks apart.
func AddTrackNames(r *binio.Reader, info *media.Info) {
	traks := listTracks(r, find(r, box{to: r.Size}, "moov"))
	var streams []*media.Stream
	for i, s := range info.Streams {
		if !s.Cover || len(traks) == len(info.Streams) {
			streams = append(streams, &info.Streams[i])
		}
	}
	if len(streams) != len(traks) {
		return
	}
	text := func(a box, skip int64) string {
		b := r.ReadUpTo(a.from+skip, int(max(0, min(a.to-a.from-skip, media.MaxTagBytes))))
		if skip > 0 && len(b) > 0 && int(b[0]) == len(b)-1 { // QuickTime puts the length first
			b = b[1:]
		}
		return media.Text(b).Line(media.MaxTitleBytes)
	}
	for i, s := range streams {
		if s.Cover || s.Type == "data" {
			continue
		}
		name := text(find(r, traks[i], "udta", "name"), 0)
		if name == "" && (s.Type == "subtitle" || slices.ContainsFunc(streams, func(o *media.Stream) bool { return o != s && o.Type == s.Type })) {
			name = text(find(r, traks[i], "mdia", "hdlr"), 24)
			if programName.MatchString(name) {
				continue
			}
		}
		switch {
		case strings.HasPrefix(s.Title, name):
		case s.IsExtra() && !(media.Stream{Type: s.Type, Title: name}).IsExtra(): // the title so far is the purpose from its flags
			s.Title = media.Text(name).Line(max(0, media.MaxTitleBytes-len(s.Title)-3)) + " (" + s.Title + ")"
		default:
			s.Title = name
		}
	}
}
