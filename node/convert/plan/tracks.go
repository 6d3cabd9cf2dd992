package plan

import (
	"slices"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// An Action is what happens to a track.
type Action string

// The actions.
const (
	Copy   Action = "copy"
	Encode Action = "encode"
	Burn   Action = "burn" // subtitles become part of the picture
	Drop   Action = "drop"
)

// A Track is a stream of the input, and what happens to it.
type Track struct {
	media.Stream // the source
	Action       Action
	Reason       Reason
	Encoder      string // FFmpeg's name, or copy; empty if the output has no such track
}

// Tracks lists every stream of an input, in order. Tracks that the user has listed are in that order instead, and closed
// captions that become subtitles come last.
type Tracks []Track

// Kind returns the type of the stream, or "cover".
func (t Track) Kind() string { return ffmpeg.StreamType(t.Stream) }

func (t Track) isKept() bool { return t.Action == Copy || t.Action == Encode }

// Where returns the tracks that meet a condition.
func (t Tracks) Where(meets func(Track) bool) (some Tracks) {
	for _, track := range t {
		if meets(track) {
			some = append(some, track)
		}
	}
	return some
}

// Kept returns the tracks of these kinds that the output has.
func (t Tracks) Kept(kinds ...string) Tracks {
	return t.Where(func(track Track) bool { return track.isKept() && slices.Contains(kinds, track.Kind()) })
}

// Without returns the tracks of all other kinds.
func (t Tracks) Without(kinds ...string) Tracks {
	return t.Where(func(track Track) bool { return !slices.Contains(kinds, track.Kind()) })
}

func (t Tracks) streams() (all []media.Stream) {
	for _, track := range t {
		all = append(all, track.Stream)
	}
	return all
}

func (t Tracks) first() *media.Stream {
	if len(t) == 0 {
		return nil
	}
	return &t[0].Stream
}

// Film returns the source of the output's video, or nil.
func (t Tracks) Film() *media.Stream { return t.Kept("video").first() }

// Cover returns the source of the output's cover, or nil. It is copied without decoding.
func (t Tracks) Cover() *media.Stream { return t.Kept("cover").first() }

// Sounds returns the sources of the output's audio tracks.
func (t Tracks) Sounds() []media.Stream { return t.Kept("audio").streams() }

// Subtitles returns the output's subtitle tracks.
func (t Tracks) Subtitles() Tracks { return t.Kept("subtitle") }

// Fonts returns the fonts and other attached files of the output.
func (t Tracks) Fonts() []media.Stream { return t.Kept("attachment").streams() }

// HasNonVideo reports whether the output has any stream besides the video.
func (t Tracks) HasNonVideo() bool {
	return len(t.Kept("audio", "subtitle", "attachment", "cover")) > 0
}

// Copied says whether the video, and whether all audio tracks, are copied.
func (t Tracks) Copied() spec.Copying {
	all := func(kind string) bool {
		has := func(a Action) bool {
			return slices.ContainsFunc(t, func(track Track) bool { return track.Action == a && track.Kind() == kind })
		}
		return has(Copy) && !has(Encode)
	}
	return spec.Copying{Film: all("video"), Sound: all("audio")}
}

// CopiedSounds returns the stream indexes of the audio tracks that are copied.
func (t Tracks) CopiedSounds() (indexes []int) {
	for _, track := range t {
		if track.Type == "audio" && track.Action == Copy {
			indexes = append(indexes, track.Index)
		}
	}
	return indexes
}

// Copies reports whether an audio track goes into the output without encoding.
func (t Tracks) Copies(sound media.Stream) bool {
	return slices.ContainsFunc(t, func(track Track) bool {
		return track.Type == "audio" && track.Action == Copy && track.Index == sound.Index && track.Variant == sound.Variant
	})
}

// EncodedSounds returns the sources of the audio tracks that are encoded.
func (t Tracks) EncodedSounds() []media.Stream { return slices.DeleteFunc(t.Sounds(), t.Copies) }

// WithSounds returns the tracks with other descriptions of [Tracks.Sounds].
func (t Tracks) WithSounds(sounds []media.Stream) Tracks {
	t = slices.Clone(t)
	for i, track := range t {
		if track.Type == "audio" && track.isKept() {
			t[i].Stream, sounds = sounds[0], sounds[1:]
		}
	}
	return t
}

// IsCaptions reports whether the track is made from the video's closed captions.
func (t Track) IsCaptions() bool { return t.Index >= media.CaptionTrack.Index }

// IsTelemetry reports whether the track is attached data in a format that FFmpeg knows, as action cameras record it.
func (t Track) IsTelemetry() bool { return t.Reason == becauseAttached && t.Codec == media.AnyFile }

// AsEncoded returns the tracks with those of some kinds encoded instead of copied.
func (t Tracks) AsEncoded(kinds ...string) Tracks {
	t = slices.Clone(t)
	for i, track := range t {
		if track.Action == Copy && slices.Contains(kinds, track.Kind()) {
			t[i].Action = Encode
		}
	}
	return t
}

// CopiesTrueHD reports whether a track has so many packets that they decide how long copying and checking take.
func (t Tracks) CopiesTrueHD() bool {
	return slices.ContainsFunc(t.Sounds(), func(s media.Stream) bool { return spec.IsTrueHD(s) && t.Copies(s) })
}
