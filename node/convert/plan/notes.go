package plan

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/media"
)

// Notes returns what the conversion is sure to lose or change. Its report repeats them, and adds what
// the check finds.
func (p Plan) Notes() []note.Note {
	format := strings.ToUpper(p.Format.Name)
	programmes := p.Tracks.Where(func(t Track) bool { return t.Unused == media.OtherProgramme })
	all := slices.Concat(countNote(note.OtherProgrammes, programmes), joinNotes(p.Input), languageNotes(p), encodedAudioNotes(p),
		codecNotes(note.ExtraAudio, p.Tracks.dropped("audio", becauseOnlyOne), format),
		codecNotes(note.TooManyAudioTracks, p.Tracks.dropped("audio", becauseTooMany), strconv.Itoa(p.Format.Caps.Sounds)),
		codecNotes(note.AudioUndecodable, p.Tracks.dropped("audio", becauseUndecodable)))
	if p.Format.Kind == media.Video {
		all = slices.Concat(all, codecNotes(note.ExtraVideo, p.Tracks.dropped("video", becauseOnlyOne)),
			codecNotes(note.SubtitlesUnsupported, p.Tracks.dropped("subtitle", becauseUnsupported), format),
			codecNotes(note.SubtitlesUnreadable, p.Tracks.dropped("subtitle", becauseUndecodable)),
			codecNotes(note.TooManySubtitles, p.Tracks.dropped("subtitle", becauseTooMany), strconv.Itoa(spec.MaxSubtitles)),
			countNote(note.AttachmentsDropped, p.Tracks.dropped("attachment", becauseUnsupported, becauseTooMany)),
			countNote(note.DataDropped, p.Tracks.dropped("data", becauseDataTrack)), fieldNotes(p), p.Video.DynamicHDR().notes(),
			p.Video.Ladder().notes())
	}
	if p.EncodesVideo() && !p.Video.Codec.Lossless {
		all = append(all, p.StreamNotes(StreamPair{In: p.Video.Source, Out: p.Video.encoded()})...)
	}
	return slices.Concat(all, encodedSubtitleNotes(p), metadataNotes(p, format))
}

// encodedSubtitleNotes returns notes about what subtitles lose in another codec.
func encodedSubtitleNotes(p Plan) (all []note.Note) {
	tracks := p.Tracks.Subtitles().Where(func(t Track) bool { return !t.IsCaptions() })
	for i, t := range tracks {
		if out := t.Stream; t.Action == Encode {
			out.Codec = t.Encoder
			all = append(all, p.StreamNotes(StreamPair{Name: note.Track("subtitle", i, len(tracks)), In: t.Stream, Out: out})...)
		}
	}
	return all
}

// metadataNotes returns notes about the covers, chapters and tags that the format cannot store.
func metadataNotes(p Plan, format string) []note.Note {
	all := countNote(note.ExtraImages, p.Tracks.dropped("cover", becauseOnlyOne))
	if len(p.Tracks.dropped("cover", becauseUnsupported)) > 0 {
		all = append(all, note.CoverUnsupported.With(format))
	}
	if p.Input.Chapters > 0 && !p.KeepsChapters() {
		all = append(all, note.ChaptersUnsupported.With(strconv.Itoa(p.Input.Chapters), format))
	}
	if p.Findings.Gapless && p.Format.Container == media.AAC {
		all = append(all, note.GaplessUnsupported.With())
	}
	if len(p.Input.Tags) > 0 && !p.Format.Caps.Tags {
		all = append(all, note.TagsUnsupported.With(format))
	}
	if p.Format.Caps.Tags && HasCameraTags(p.Input) && !p.KeepsCamera(p.Tracks) {
		all = append(all, note.CameraTagsUnsupported.With(format))
	}
	return all
}

// dropped returns the tracks of a kind that are dropped for one of the reasons.
func (t Tracks) dropped(kind string, reasons ...Reason) Tracks {
	return t.Where(func(track Track) bool {
		return track.Action == Drop && track.Kind() == kind && slices.Contains(reasons, track.Reason)
	})
}

// countNote returns a note with the number of tracks, if there are any.
func countNote(kind note.Kind, tracks Tracks) []note.Note {
	if len(tracks) == 0 {
		return nil
	}
	return []note.Note{kind.With(strconv.Itoa(len(tracks)))}
}

// codecNotes returns one note for each codec of the tracks. more are the arguments after count and tracks.
func codecNotes(kind note.Kind, tracks Tracks, more ...string) (all []note.Note) {
	byCodec := map[string][]media.Stream{}
	for _, t := range tracks {
		codec := knownCodec(t.Codec)
		byCodec[codec] = append(byCodec[codec], t.Stream)
	}
	for _, codec := range slices.Sorted(maps.Keys(byCodec)) {
		group := byCodec[codec]
		names := strings.Join(append([]string{codec}, languages(group)...), ", ")
		all = append(all, kind.With(append([]string{strconv.Itoa(len(group)), names}, more...)...))
	}
	return all
}

// encodedAudioNotes returns notes about what the audio encoder is sure to lose.
func encodedAudioNotes(p Plan) (out []note.Note) {
	for i, sound := range p.Tracks.Sounds() {
		if p.Tracks.Copies(sound) {
			continue
		}
		name, codec := note.Track("audio", i, len(p.Tracks.Sounds())), p.Audio.For(sound).Codec
		if p.Format.Kind == media.Video && isLossless(sound) && !p.Findings.Joined && codec.MaxBitrate != 0 {
			out = append(out, note.NowLossy.With(name, knownCodec(sound.Codec), codec.ID))
		}
		const trebleFrom = 32_000 // Hz; a lower sample rate has none to lose
		if p.Audio.cutsTreble(sound) && sound.SampleRate >= trebleFrom {
			out = append(out, note.TrebleCut.With(name))
		}
	}
	return out
}

// ChannelNotes returns what a dry run adds to [Plan.Notes]. A job leaves them to its check, because channels can change midway.
func (p Plan) ChannelNotes() (all []note.Note) {
	sounds := p.Tracks.Sounds()
	for i, sound := range sounds {
		if out := sound; !p.Tracks.Copies(sound) {
			out.Channels, out.Codec = p.Audio.ChannelsOf(sound), "" // no encoder keeps objects
			for _, describe := range []noteFunc{channelsNote, objectsNote} {
				if n := describe(p, StreamPair{Name: note.Track("audio", i, len(sounds)), In: sound, Out: out}); n.Code != "" {
					all = append(all, n)
				}
			}
		}
	}
	return all
}

// ChosenDownmixNotes is like [Plan.ChannelNotes] for the tracks that an option mixes down. Whoever chose only a preset may not expect that.
func (p Plan) ChosenDownmixNotes() (all []note.Note) {
	sounds := p.Tracks.Sounds()
	for i, sound := range sounds {
		if chosen := p.Audio.For(sound).Channels; chosen != 0 && chosen < sound.Channels {
			all = append(all, note.MixedDown.With(note.Track("audio", i, len(sounds)), strconv.Itoa(sound.Channels), strconv.Itoa(chosen)))
		}
	}
	return all
}

func isLossless(sound media.Stream) bool {
	companded := sound.Codec == "pcm_alaw" || sound.Codec == "pcm_mulaw"
	return sound.SampleFormat() != "" && !companded || strings.HasPrefix(sound.Profile, "DTS-HD MA")
}

// joinNotes returns the note about a spliced recording. The check sees only its joined copy.
func joinNotes(info media.Info) []note.Note {
	switch {
	case !info.IsSpliced():
		return nil
	case info.Container == media.Ogg:
		return []note.Note{note.ChainJoined.With()}
	}
	return []note.Note{note.PartsJoined.With()}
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
