package library

import (
	"cmp"
	"slices"
	"strconv"

	"malla/cluster/state"
	"malla/node/media"
)

// A Caption is a text subtitle track.
type Caption struct {
	Part   string // name of the part in the video stream
	Name   string
	Beside *Subtitle // the sidecar file; nil for an embedded track
}

// Captions lists the text subtitles of a video: sidecar files first, then embedded tracks.
func Captions(v *state.View, film *state.Media) (all []Caption) {
	for _, s := range Subtitles(v, film) {
		all = append(all, Caption{SidecarPart + string(s.File.ID) + captionsFile, cmp.Or(s.Title, s.Language, s.File.Name), &s})
	}
	for s := range Tracks(film) {
		if s.Type == "subtitle" && slices.Contains(media.TextCodecs, s.Codec) {
			all = append(all, Caption{"s" + strconv.Itoa(s.Index) + captionsFile, cmp.Or(s.Title, s.Language, "subtitles"), nil})
		}
	}
	return all
}

const captionsFile = "/captions.vtt"

// FrameRate returns the frames per second of a video, or 0 if unknown.
func FrameRate(film *state.Media) float64 {
	for s := range Tracks(film) {
		if s.Type == "video" {
			return s.FPS
		}
	}
	return 0
}

// TraitsOf returns the rare properties of a stream.
func TraitsOf(s state.Stream) media.Traits { return media.DecodeTraits(s.Traits) }

// Traits returns the flags in the file's name.
func (s Subtitle) Traits() media.Traits {
	return media.Traits{Forced: s.Forced, HearingImpaired: s.Hearing}
}
