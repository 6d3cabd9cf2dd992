package plan

import (
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Excerpt returns the conversion that extracts the audio between from and to, in seconds, into a
// separate file. A to of 0 means the end. The output is FLAC, which can be cut at any sample.
// Packets of other codecs end at arbitrary points and depend on earlier ones.
func Excerpt(info media.Info, from, to float64) (spec.Request, error) {
	sound, _ := info.Audio()
	s, err := spec.Resolve("flac", spec.Options{From: ffmpeg.Micro(from), To: ffmpeg.Micro(to)})
	if sound.SampleFormat() == "" { // the input is lossy, so more would waste space
		s.Audio.BitDepth = 16
	}
	return s, err
}

// ExcerptInfo returns the info and format that an [Excerpt] of the file has.
func ExcerptInfo(info media.Info) (media.Info, spec.Format) {
	s, _ := Excerpt(info, 0, 0) // cannot fail: the format exists and there are no options
	sound, _ := info.Audio()
	sound.Codec, sound.Profile, sound.BitRate = s.Audio.Codec.ID, "", 0
	sound.Index, sound.Start, sound.Duration = 0, 0, 0
	return media.Info{Container: s.Format.Container, Type: s.Format.Type, Kind: media.Audio, Streams: []media.Stream{sound}}, s.Format
}
