package ffmpeg

import (
	"slices"

	"malla/node/media"
)

// A StreamMap says which input streams go into the output, and how. Streams in none of its fields
// are dropped, and Notes says so.
type StreamMap struct {
	Film      *media.Stream  // nil in an audio format
	Sounds    []media.Stream // those that are encoded or copied, in the input's order
	Subtitles []Subtitle     // in the input's order
	Fonts     []media.Stream // and other attached files, copied
	Cover     *media.Stream  // copied undecoded
	Chapters  bool
	Copied    Copying  // whether video and audio are copied
	Notes     []string // messages for users about what is lost or changed

	copiedSounds []int // stream indexes
}

// A Subtitle is a subtitle track that goes into the output.
type Subtitle struct {
	media.Stream
	Encoder string // ffmpeg's name, or copy

	// Set by [passes.rewriteSubtitles].
	file  string // replaces the input's track
	input int    // number of that file among ffmpeg's inputs
	moved bool   // it loses positions
	faded bool   // it loses colours
}

// bare returns c without the optional streams, as a fallback in case one of them is damaged.
func (c StreamMap) bare() StreamMap {
	c.Subtitles, c.Fonts, c.Cover = nil, nil, nil
	return c
}

// HasNonVideo reports whether the output has any stream besides the video.
func (c StreamMap) HasNonVideo() bool {
	return len(c.Sounds)+len(c.Subtitles)+len(c.Fonts) > 0 || c.Cover != nil
}

// Notes returns messages for users about what converting a compatible file is sure to lose or
// change. The report of the conversion repeats them, and adds what its check finds. It is pure.
func (s Conversion) Notes(info media.Info) []string { return notes(info, s, s.mapStreams(info)) }

// mapStreams decides what happens to each stream of a compatible input. It is pure.
func (s Conversion) mapStreams(info media.Info) StreamMap {
	r := s.format.caps
	c := StreamMap{
		Sounds:   s.audioTracks(info),
		Chapters: info.Chapters > 0 && r.chapters,
		Copied:   s.copies(info),

		copiedSounds: s.copiedTracks(info),
	}
	if film, ok := info.Video(); ok && s.format.Kind == media.Video {
		c.Film = &film
	}
	for _, st := range s.withChosenTracks(info).Streams {
		switch st.Type {
		case "subtitle":
			if encoder := r.encoderOf(st.Codec); encoder != "" && st.Unused == "" && len(c.Subtitles) < maxSubtitles {
				c.Subtitles = append(c.Subtitles, Subtitle{Stream: st, Encoder: encoder})
			}
		case "attachment":
			if r.files[st.Codec] && len(c.Fonts) < maxFonts {
				c.Fonts = append(c.Fonts, st)
			}
		}
	}
	if cover, ok := info.Cover(); ok && r.covers[cover.Codec] {
		c.Cover = &cover
	}
	c.Subtitles = append(c.Subtitles, s.captionTracks(c)...)
	c.Notes = append(notes(info, s, c), c.copyNotes()...)
	return c
}

// audioTracks returns the audio tracks to keep: all chosen ones if the format holds several, and
// otherwise the main one.
func (s Conversion) audioTracks(info media.Info) []media.Stream {
	r := s.format.caps
	heard, ok := s.mainAudio(info)
	if !ok {
		return nil
	}
	if r.sounds == 1 {
		return []media.Stream{heard}
	}
	var all []media.Stream
	for _, st := range s.withChosenAudio(info).Streams {
		if st.IsAudio() {
			all = append(all, st)
		}
	}
	if len(all) > r.sounds {
		all = all[:r.sounds]
		if !slices.Contains(all, heard) {
			all[len(all)-1] = heard
		}
	}
	return all
}

// encoderOf returns the encoder for subtitles of a codec, or "" if they cannot be kept.
func (r capabilities) encoderOf(codec string) string {
	if encoder := r.texts[codec]; encoder != "" {
		return encoder
	}
	return r.bitmaps[codec]
}

// countAudioTracks counts the decodable audio tracks.
func countAudioTracks(info media.Info) int {
	n := 0
	for _, st := range info.Streams {
		if st.IsAudio() {
			n++
		}
	}
	return n
}
