package ffmpeg

import "malla/node/media"

// Excerpt returns the conversion that extracts the audio between from and to, in seconds, into a
// separate file. A to of 0 means the end. The output is FLAC, which can be cut at any sample.
// Packets of other codecs end at arbitrary points and depend on earlier ones.
func Excerpt(info media.Info, from, to float64) (Conversion, error) {
	sound, _ := info.Audio()
	s, err := resolve("flac", Options{From: micro(from), To: micro(to)})
	if sound.SampleFormat() == "" { // the input is lossy, so more would waste space
		s.bitDepth = 16
	}
	return s, err
}

// ExcerptInfo returns the info and format that an [Excerpt] of the file has.
func ExcerptInfo(info media.Info) (media.Info, Format) {
	s, _ := Excerpt(info, 0, 0) // cannot fail: the format exists and there are no options
	sound, _ := info.Audio()
	sound.Codec, sound.Profile, sound.BitRate = s.audio.codec, "", 0
	sound.Index, sound.Start, sound.Duration = 0, 0, 0
	return media.Info{Container: s.format.container, Type: s.format.Type, Kind: media.Audio, Streams: []media.Stream{sound}}, s.format
}

// ForRange returns s applied to the range from..to of a file, such as a cue track, as if that were
// the whole file.
func (s Conversion) ForRange(from, to float64) (Conversion, error) {
	o := s.options
	switch {
	case to != 0 && from+o.From >= to:
		return s, &OptionError{Field: "options.from", Reason: "the song is " + number(micro(to-from)) + " s long; choose an earlier time"}
	case o.To != 0 && (to == 0 || from+o.To < to):
		to = from + o.To
	}
	o.From, o.To = micro(from+o.From), micro(to)
	return resolve(s.format.Name, o)
}
