package media

import (
	"cmp"
	"slices"
	"strings"
)

// Unused is the reason why a track is not part of the recording.
type Unused string

// The reasons for leaving out a track.
const (
	OtherProgramme Unused = "programme"  // it belongs to another station
	Empty          Unused = "empty"      // it is declared, but has no content; nothing is lost
	Thumbnails     Unused = "thumbnails" // a still or a preview of the video
	Channel        Unused = "channel"    // it is heard as a channel of an earlier track; nothing is lost
)

// IsVideo reports whether s is a video track that can be decoded.
func (s Stream) IsVideo() bool {
	return s.Type == "video" && !s.Cover && s.Unused == "" && Decodable(s.Codec) && s.Width > 0 && s.Height > 0
}

// Main returns the main video, or else the main audio track. It has the traits of the whole file.
func (i Info) Main() Stream {
	if film, ok := i.Video(); ok {
		return film
	}
	sound, _ := i.Audio()
	return sound
}

// mainTraits returns the traits of [Info.Main] for changing them.
func (i *Info) mainTraits() *Traits {
	if at := slices.Index(i.Streams, i.Main()); at >= 0 {
		return &i.Streams[at].Traits
	}
	return &Traits{}
}

// chooseTracks decides which streams make up the recording.
func (i *Info) chooseTracks(p probeJSON) {
	if len(i.Streams) < 2 {
		return
	}
	i.markEmpty(p.Streams)
	i.chooseProgramme(p.Programmes)
	i.markStills(p.Streams)
	i.mergeChannels(p)
}

// markEmpty marks audio and video tracks without packets, unless all are like that.
func (i *Info) markEmpty(told []streamJSON) {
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
			i.Streams[n].Unused = Empty
		}
	}
}

func (s streamJSON) isEmpty(st Stream, c Container, all []streamJSON) bool {
	switch c {
	case MPEGTS: // the format is known only from packets
		return Decodable(st.Codec) && st.Width == 0 && st.SampleRate == 0
	case Matroska, WebM: // a single frame may have no duration either
		return (st.Type == "audio" || st.PixFmt == "") && s.statistic("duration") == "00:00:00.000000000"
	case MOV: // the frames of fragments are not counted
		counted := func(t streamJSON) bool {
			return t.Frames.Number() > 1 && t.Frames.Number() >= 0.9*t.FPS.ratio("/")*t.Duration.Seconds() && t.Type == "video"
		}
		return s.Frames.Number() == 0 && st.Profile == "" && slices.ContainsFunc(all, counted)
	}
	return false
}

// statistic returns one of Matroska's statistics tags. Older muxers give them a language.
func (s streamJSON) statistic(name string) Text {
	tags := lowered(s.Tags)
	return cmp.Or(tags[name], tags[name+"-eng"])
}

type programmeJSON struct {
	Number  Text `json:"program_id"`
	Streams []struct {
		Index int `json:"index"`
	} `json:"streams"`
}

func (p programmeJSON) has(s Stream) bool {
	for _, member := range p.Streams {
		if member.Index == s.Index {
			return true
		}
	}
	return false
}

// chooseProgramme keeps one station of a transport stream: the first with video and audio, or else
// with video, or else with audio.
func (i *Info) chooseProgramme(all []programmeJSON) {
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
			i.Streams[n].Unused = OtherProgramme
		}
	}
	i.mainTraits().Programme = int(best.Number.Count(1<<16 - 1))
}

// pictureCodecs lists the formats of covers.
var pictureCodecs = []string{"mjpeg", "png", "bmp", "gif", "webp"}

// markStills finds the video tracks that only illustrate a video or a song. Remuxing often turns a
// cover into such a track.
func (i *Info) markStills(told []streamJSON) {
	single := func(n int) bool {
		s := i.Streams[n]
		if tag := told[n].statistic("duration"); tag != "" { // FFmpeg may give a single frame the duration of the file
			s.Duration = min(cmp.Or(s.Duration, tag.clock()), tag.clock())
		}
		return told[n].Frames == "1" && s.Duration*s.FPS < 1.5 || strings.HasPrefix(string(lowered(told[n].Tags)["mimetype"]), "image/") ||
			told[n].statistic("number_of_frames") == "1" || s.Duration > 0 && s.Duration*cmp.Or(s.FPS, DefaultFPS) < 1.5 ||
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
			case moves && (single(n) || s.previews(other)):
				s.Unused = Thumbnails
			}
		}
	}
}

// previews reports whether s is a lesser companion of a video: a few seconds, a slide show, or
// a miniature.
func (s Stream) previews(film Stream) bool {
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

// NeedsStream reports whether players would get the file itself wrong: stop early, play one channel,
// or choose a track that is not part of the recording.
func (i Info) NeedsStream() bool {
	sound, _ := i.Audio()
	film, _ := i.Video()
	return i.IsSpliced() || sound.Merged > 0 || slices.ContainsFunc(i.Streams, func(s Stream) bool {
		return (s.Unused != "" || s.Cover) && (s.Width > 0 && s.Index < film.Index || s.Type == "audio" && s.Index < sound.Index)
	})
}
