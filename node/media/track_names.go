package media

import (
	"regexp"
	"slices"
	"strings"
)

// programName matches the handler names that say which program wrote a track.
var programName = regexp.MustCompile(
	`(?i)handle|m[eé]dia|gpac|gopro|apple|ambarella|dji|lavf|produced by|trackid=|\.[a-z0-9]{3,4}\b|^(sound?|audio|video?|text|subtitles?|sbtl)$`)

// addTrackNames adds the names of the tracks of an MP4 file, which FFmpeg does not report as titles.
// They are in a name box. Some programs use the handler's name to tell several tracks apart.
func (w *fileReader) addTrackNames(info *Info) {
	traks := w.traks(w.descend(atom{to: w.size}, "moov"))
	var streams []*Stream
	for i, s := range info.Streams {
		if !s.Cover || len(traks) == len(info.Streams) {
			streams = append(streams, &info.Streams[i])
		}
	}
	if len(streams) != len(traks) {
		return
	}
	text := func(a atom, skip int64) string {
		b := w.readUpTo(a.from+skip, int(max(0, min(a.to-a.from-skip, maxTagBytes))))
		if skip > 0 && len(b) > 0 && int(b[0]) == len(b)-1 { // QuickTime puts the length first
			b = b[1:]
		}
		return Text(b).line(maxTitleBytes)
	}
	for i, s := range streams {
		if s.Cover || s.Type == "data" {
			continue
		}
		name := text(w.descend(traks[i], "udta", "name"), 0)
		if name == "" && (s.Type == "subtitle" || slices.ContainsFunc(streams, func(o *Stream) bool { return o != s && o.Type == s.Type })) {
			if name = text(w.descend(traks[i], "mdia", "hdlr"), 24); programName.MatchString(name) {
				continue
			}
		}
		switch {
		case strings.HasPrefix(s.Title, name):
		case s.IsExtra() && !(Stream{Type: s.Type, Title: name}).IsExtra(): // the title so far is the purpose from its flags
			s.Title = Text(name).line(max(0, maxTitleBytes-len(s.Title)-3)) + " (" + s.Title + ")"
		default:
			s.Title = name
		}
	}
}
