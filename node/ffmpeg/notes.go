package ffmpeg

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"malla/node/media"
)

// notes returns messages about what is not even tried, with the reasons. [comparison.differences]
// finds the rest afterwards. The only text from the file in them is known codec names and
// well-formed language codes.
func notes(info media.Info, s Conversion, c StreamMap) []string {
	r, name := s.format.caps, strings.ToUpper(s.format.Name)
	out := slices.Concat(droppedProgrammes(info), joinNotes(info), s.languageNotes(info), s.encodedAudioNotes(info, c))
	info = s.withChosenTracks(info)
	info.Streams = slices.DeleteFunc(info.Streams, func(st media.Stream) bool { return st.Unused != "" && st.Unused != media.Thumbnails })
	out = append(out, droppedAudio(info, c, r, name)...)
	if s.format.Kind == media.Video {
		out = append(out, droppedVideo(info, c)...)
		out = append(out, droppedSubtitles(info, c, r, name)...)
		out = append(out, droppedOthers(info, s, c)...)
		out = append(out, s.fieldNotes(*c.Film, c.Copied.Film)...)
		if !c.Copied.Film && !s.video.lossless {
			out = append(out, s.streamNotes(streamPair{in: *c.Film, out: s.encoded(*c.Film)})...)
		}
	}
	if len(c.Subtitles) > 0 && (s.from != 0 || s.to != 0) {
		out = append(out, "Subtitles that overlap the start or end of the selected range were left out.")
	}
	switch covers := covers(info); {
	case covers > 0 && c.Cover == nil:
		out = append(out, fmt.Sprintf("The cover art was left out: %s does not support it.", name))
	case covers > 1:
		out = append(out, were(covers-1, "additional image")+" left out: one is kept as the cover.")
	}
	if info.Chapters > 0 && !c.Chapters {
		out = append(out, fmt.Sprintf("%s left out: %s does not support chapters.", were(info.Chapters, "chapter mark"), name))
	}
	if s.gapless.Samples > 0 && s.format.container == media.AAC {
		out = append(out, "The gapless information was left out: AAC does not support it. M4A keeps it.")
	}
	if len(info.Tags) > 0 && !r.tags {
		out = append(out, fmt.Sprintf("Title and other tags were left out: %s does not support them.", name))
	}
	if r.tags && hasCameraTags(info) && !keepsCamera(info, s, c) {
		out = append(out, fmt.Sprintf("Location, time and camera of the recording were left out: %s does not support them.", name))
	}
	return out
}

// encodedAudioNotes returns notes about what the audio encoder is sure to lose.
func (s Conversion) encodedAudioNotes(info media.Info, c StreamMap) (out []string) {
	s, _ = s.forFile(info) // the request was checked
	for i, sound := range c.Sounds {
		if c.copies(sound) {
			continue
		}
		name := trackLabel("audio", i, len(c.Sounds))
		if s.format.Kind == media.Video && isLossless(sound) && s.audio.maxBitrate != 0 {
			out = append(out, fmt.Sprintf("%s was lossless (%s), and is now lossy (%s).", name, knownCodec(sound.Codec), s.audio.codec))
		}
		if s.cutsTreble(sound) {
			out = append(out, name+" lost treble, because its bit rate is too low for surround sound. Choose a higher one, or stereo.")
		}
	}
	return out
}

func isLossless(sound media.Stream) bool {
	companded := sound.Codec == "pcm_alaw" || sound.Codec == "pcm_mulaw"
	return sound.SampleFormat() != "" && !companded || strings.HasPrefix(sound.Profile, "DTS-HD MA")
}

func droppedAudio(info media.Info, c StreamMap, r capabilities, name string) []string {
	var foreign, more []media.Stream
	for _, st := range info.Streams {
		switch {
		case st.Type != "audio" || slices.Contains(c.Sounds, st):
		case st.IsAudio():
			more = append(more, st)
		default:
			foreign = append(foreign, st)
		}
	}
	out := droppedNotes(more, "audio track", fmt.Sprintf("%s supports only one", name))
	if r.sounds > 1 {
		out = droppedNotes(more, "audio track", fmt.Sprintf("at most %d are kept", r.sounds))
	}
	return append(out, droppedNotes(foreign, "audio track", "malla cannot decode this codec")...)
}

func droppedVideo(info media.Info, c StreamMap) []string {
	var more []media.Stream
	for _, st := range info.Streams {
		if st.Type == "video" && !st.Cover && st.Index != c.Film.Index {
			more = append(more, st)
		}
	}
	return droppedNotes(more, "additional video track", "only one is kept")
}

func droppedSubtitles(info media.Info, c StreamMap, r capabilities, name string) []string {
	var foreign, more []media.Stream
	for _, st := range info.Streams {
		switch {
		case st.Type != "subtitle":
		case slices.ContainsFunc(c.Subtitles, func(k Subtitle) bool { return k.Index == st.Index }):
		case r.encoderOf(st.Codec) != "":
			more = append(more, st)
		default:
			foreign = append(foreign, st)
		}
	}
	out := droppedNotes(foreign, "subtitle track", fmt.Sprintf("%s does not support them", name))
	return append(out, droppedNotes(more, "subtitle track", fmt.Sprintf("at most %d are kept", maxSubtitles))...)
}

// droppedOthers returns notes about dropped attachments and data tracks. MP4 chapter tracks are data
// too, but count as chapters.
func droppedOthers(info media.Info, s Conversion, c StreamMap) []string {
	attached, data := -len(c.Fonts), 0
	for _, st := range info.Streams {
		switch {
		case st.Type == "attachment":
			attached++
		case st.Codec == media.Timecode && s.format.container != media.AVI: // kept as a tag, from which MP4 recreates the track
		case st.Type == "data" && (info.Container != media.MOV || info.Chapters == 0 || st.Codec != "bin_data"):
			data++
		}
	}
	var out []string
	if attached > 0 {
		out = append(out, were(attached, "attached file")+" left out.")
	}
	if data > 0 {
		out = append(out, were(data, "data track")+" left out.")
	}
	return out
}

// encoded returns the video with the pixel format and the size that a lossy encoder gives it.
func (s Conversion) encoded(film media.Stream) media.Stream {
	out := film
	if out.PixFmt = "yuv420p"; s.tenBit(film) {
		out.PixFmt = "yuv420p10le"
	}
	out.Width, out.Height = s.size(film)
	out.Rotation, out.SampleAspect = 0, shownAspect(s.cropped(film))*float64(out.Height)/float64(out.Width)
	return out
}

// joinNotes returns the note about a spliced recording. The check sees only its joined copy.
func joinNotes(info media.Info) []string {
	switch {
	case !info.IsSpliced():
		return nil
	case info.Container == media.Ogg:
		return []string{"The file is a chain of several parts. They were joined in one audio format, with the tags of the first."}
	}
	return []string{"The tracks change during the recording, so its parts were joined."}
}

// droppedProgrammes returns the note about the other stations of a TV recording.
func droppedProgrammes(info media.Info) []string {
	others := slices.DeleteFunc(slices.Clone(info.Streams), func(st media.Stream) bool { return st.Unused != media.OtherProgramme })
	if len(others) == 0 {
		return nil
	}
	return []string{were(len(others), "track") + " left out: the recording has several programmes, and one is kept."}
}

// droppedNotes returns one note per codec about dropped streams.
func droppedNotes(streams []media.Stream, what, why string) []string {
	byCodec := map[string][]media.Stream{}
	for _, st := range streams {
		codec := knownCodec(st.Codec)
		byCodec[codec] = append(byCodec[codec], st)
	}
	var out []string
	for _, codec := range slices.Sorted(maps.Keys(byCodec)) {
		group := byCodec[codec]
		out = append(out, fmt.Sprintf("%s left out (%s): %s.", were(len(group), what), strings.Join(append([]string{codec}, languages(group)...), ", "), why))
	}
	return out
}

// were returns a phrase such as "2 subtitle tracks were".
func were(n int, what string) string {
	if n == 1 {
		return "1 " + what + " was"
	}
	return fmt.Sprintf("%d %ss were", n, what)
}

var languageCode = regexp.MustCompile(`^[a-z]{2,3}$`)

// languages returns the distinct, well-formed language codes of streams.
func languages(streams []media.Stream) []string {
	var codes []string
	for _, st := range streams {
		if languageCode.MatchString(st.Language) && !slices.Contains(codes, st.Language) {
			codes = append(codes, st.Language)
		}
	}
	return codes
}

// undecoded are codecs that malla knows by name only.
var undecoded = slices.Concat(media.TextCodecs, media.BitmapCodecs, []string{"dvb_teletext", "eia_608", "xsub", "ttml", "ac4", "gif", "webp", "bmp", "tiff"})

// knownCodec returns name for use in a message if malla knows the codec, and a placeholder
// otherwise.
func knownCodec(name string) string {
	if media.Decodable(name) || slices.Contains(undecoded, name) {
		return name
	}
	return "unknown codec"
}

// covers counts the cover pictures.
func covers(info media.Info) int {
	n := 0
	for _, s := range info.Streams {
		if s.Cover {
			n++
		}
	}
	return n
}
