package ffprobe

import (
	"slices"

	"malla/node/media"
)

type chapterJSON struct {
	End media.Text `json:"end_time"`
}

// fitDuration shortens the duration to that of the audio and video, if the headers have it.
func fitDuration(i *media.Info, p probeJSON) {
	matroska := i.Container == media.Matroska || i.Container == media.WebM
	if !matroska && i.Container != media.MOV && i.Container != media.MPEGTS {
		return
	}
	var end, others float64
	known := true
	for n, s := range i.Streams {
		tagged := p.Streams[n].statistic("duration").Clock()
		switch {
		case s.IsAudio() || s.IsVideo():
			known = known && s.Duration > 0
			if matroska && tagged > 0 { // FFmpeg gives a track that starts late the times of the file
				s.Duration = min(s.Duration, tagged)
			}
			end = max(end, s.Start+s.Duration)
		case matroska:
			others = max(others, s.Start+tagged)
		default:
			others = i.Duration
		}
	}
	// Matroska's tags may be left over from a shorter file, so another track must explain the rest.
	if length := end - i.StartTime(); known && length > 0 && i.Duration > length+media.Overhang && others > i.Duration-media.Overhang {
		i.Duration, i.BitRate = length, 0
		i.MainTraits().Outlasted = i.Container != media.MPEGTS || i.HasSubtitles()
	}
	late := func(second float64) bool {
		return i.Duration > 0 && second > max(0, i.StartTime())+i.Duration+media.Overhang
	}
	// Newer versions of FFmpeg leave subtitles out of the duration of an MP4.
	if i.Container == media.MOV && slices.ContainsFunc(i.Streams, func(s media.Stream) bool { return s.Type == "subtitle" && late(s.Start+s.Duration) }) ||
		slices.ContainsFunc(p.Chapters, func(c chapterJSON) bool { return late(c.End.Seconds()) }) {
		i.MainTraits().Outlasted = true
	}
}
