package ffprobe

import (
	"cmp"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/tagmap"
)

// chooseTracks decides which streams make up the recording.
func chooseTracks(i *media.Info, p probeJSON) {
	if len(i.Streams) < 2 {
		return
	}
	markEmpty(i, p.Streams)
	chooseProgramme(i, p.Programmes)
	markStills(i, p.Streams)
	mergeChannels(i, p)
}

// markEmpty marks audio and video tracks without packets, unless all are like that.
func markEmpty(i *media.Info, told []Stream) {
	var empty []int
	full := false
	for n, s := range i.Streams {
		switch {
		case s.Cover || s.Type != "audio" && s.Type != "video":
		case told[n].isEmpty(s, i.Container, told):
			empty = append(empty, n)
		case s.Duration > 0:
			full = true
		}
	}
	for _, n := range empty {
		if full {
			i.Streams[n].Unused = media.Empty
		}
	}
}

func (s Stream) isEmpty(st media.Stream, c media.Container, all []Stream) bool {
	switch c {
	case media.MPEGTS: // the format is known only from packets
		return media.Decodable(st.Codec) && st.Width == 0 && st.SampleRate == 0
	case media.Matroska, media.WebM: // a single frame may have no duration either
		return (st.Type == "audio" || st.PixFmt == "") && s.statistic("duration") == "00:00:00.000000000"
	case media.MOV: // the frames of fragments are not counted
		counted := func(t Stream) bool {
			return t.Frames.Number() > 1 && t.Frames.Number() >= 0.9*t.FPS.Ratio("/")*t.Duration.Seconds() && t.Type == "video"
		}
		return s.Frames.Number() == 0 && st.Profile == "" && slices.ContainsFunc(all, counted)
	}
	return false
}

// statistic returns one of Matroska's statistics tags. Older muxers give them a language.
func (s Stream) statistic(name string) media.Text {
	tags := tagmap.Lowered(s.Tags)
	return cmp.Or(tags[name], tags[name+"-eng"])
}

type programmeJSON struct {
	Number  media.Text `json:"program_id"`
	Streams []struct {
		Index int `json:"index"`
	} `json:"streams"`
}

func (p programmeJSON) has(s media.Stream) bool {
	for _, member := range p.Streams {
		if member.Index == s.Index {
			return true
		}
	}
	return false
}

// chooseProgramme keeps one station of a transport stream: the first with video and audio, or else
// with video, or else with audio.
func chooseProgramme(i *media.Info, all []programmeJSON) {
	if len(all) < 2 {
		return
	}
	rank := func(p programmeJSON) (n int) {
		for _, s := range i.Streams {
			switch {
			case !p.has(s):
			case s.IsVideo():
				n |= 2
			case s.IsAudio():
				n |= 1
			}
		}
		return n
	}
	best := slices.MaxFunc(all, func(a, b programmeJSON) int { return rank(a) - rank(b) })
	if rank(best) == 0 {
		return
	}
	for n, s := range i.Streams {
		if s.Unused == "" && !best.has(s) {
			i.Streams[n].Unused = media.OtherProgramme
		}
	}
	i.MainTraits().Programme = int(best.Number.Count(1<<16 - 1))
}

// pictureCodecs lists the formats of covers.
var pictureCodecs = []string{"mjpeg", "png", "bmp", "gif", "webp"}

// markStills finds the video tracks that only illustrate a video or a song. Remuxing often turns a
// cover into such a track.
func markStills(i *media.Info, told []Stream) {
	single := func(n int) bool {
		s := i.Streams[n]
		if tag := told[n].statistic("duration"); tag != "" { // FFmpeg may give a single frame the duration of the file
			s.Duration = min(cmp.Or(s.Duration, tag.Clock()), tag.Clock())
		}
		return told[n].Frames == "1" && s.Duration*s.FPS < 1.5 || strings.HasPrefix(string(tagmap.Lowered(told[n].Tags)["mimetype"]), "image/") ||
			told[n].statistic("number_of_frames") == "1" || s.Duration > 0 && s.Duration*cmp.Or(s.FPS, media.DefaultFPS) < 1.5 ||
			s.Duration < 0.01 && told[n].statistic("duration") != ""
	}
	for n := range i.Streams {
		s := &i.Streams[n]
		if s.Type != "video" || s.Cover || s.Unused != "" {
			continue
		}
		for m, other := range i.Streams {
			moves := m != n && other.IsVideo() && !single(m)
			switch {
			case single(n) && slices.Contains(pictureCodecs, s.Codec) && (moves || other.IsAudio()):
				s.Cover = true
			case moves && (single(n) || previews(*s, other)):
				s.Unused = media.Thumbnails
			}
		}
	}
}

// previews reports whether s is a lesser companion of a video: a few seconds, a slide show, or
// a miniature.
func previews(s media.Stream, film media.Stream) bool {
	const (
		far       = 10        // ratio of durations or frame rates
		miniature = 320 * 240 // pixels
	)
	switch {
	case s.Duration > 0 && s.Duration*far < film.Duration:
		return true
	case film.Duration < s.Duration/2:
		return false
	case s.FPS > 0 && s.FPS <= 2 && s.FPS*far <= film.FPS:
		return true
	case film.FPS > 0 && film.FPS <= 2:
		return false
	}
	area := s.Width * s.Height
	pictures := slices.Contains(pictureCodecs, s.Codec) && !slices.Contains(pictureCodecs, film.Codec)
	return pictures && s.Duration == 0 || area <= miniature && area*4 < film.Width*film.Height && !slices.Contains(pictureCodecs, film.Codec)
}

// markMain makes the first track flagged as original or dubbed the default, unless a regular audio
// track is the default already.
func markMain(streams []media.Stream, told []Stream) {
	main := -1
	for i, s := range streams {
		if !s.IsAudio() || s.IsExtra() {
			continue
		}
		if s.Default {
			return
		}
		if d := told[i].Disposition; main < 0 && (d.Original == "1" || d.Dub == "1") {
			main = i
		}
	}
	if main >= 0 {
		streams[main].Default = true
	}
}

// preferFrontCover makes the front cover the default among several pictures.
func preferFrontCover(streams []media.Stream, told []Stream) {
	for i, s := range told {
		tags := tagmap.Lowered(s.Tags)
		if front := tags["comment"] == media.FrontCover || strings.HasPrefix(strings.ToLower(string(tags["filename"])), "cover."); streams[i].Cover && front {
			for j := range streams {
				streams[j].Default = streams[j].Default && !streams[j].Cover
			}
			streams[i].Default = true
			return
		}
	}
}
