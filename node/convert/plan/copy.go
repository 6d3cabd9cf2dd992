package plan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Containers whose timestamps can be trusted. AVI has none, those of
// transport streams jump.
var (
	timedVideoContainers = []media.Container{media.MOV, media.Matroska, media.WebM}
	timedAudioContainers = []media.Container{media.MOV, media.Matroska, media.WebM, media.MP3, media.FLAC, media.WAV, media.Ogg, media.AAC}
)

// videoReason returns why the video must be encoded, or becauseCompatible.
func videoReason(p Plan) Reason {
	film, from, to := p.Video.Source, p.Input.Container, p.Format.Container
	switch {
	case p.MustCopyVideo():
		return becauseCompatible
	case film.Codec != p.Video.Codec.ID:
		return becauseOtherCodec
	case !p.WithoutOptions(p.Video.idleOptions()...).Untouched().Film:
		return becauseAsked
	case p.Video.ToneMaps():
		return becauseToSDR
	case p.Input.IsSpliced():
		return becauseSeveralParts
	case p.Input.Estimated || !slices.Contains(timedVideoContainers, from) || to == media.AVI:
		return becauseUnreliableTimes
	case !p.Video.takesPixels() || film.Width%2 != 0 || film.Height%2 != 0 || !film.Upright() && (from != media.MOV || to != media.MOV):
		return becauseUnplayable
	}
	return becauseCompatible
}

// idleOptions names the options that need no encoding, because the video is as they ask already.
func (v Video) idleOptions() (names []string) {
	crop, _ := spec.ParseMargins(v.Crop)
	for name, idle := range map[string]bool{
		"resolution":      min(v.Source.Width, v.Source.Height) <= v.ShortSide,
		"max_fps":         v.Source.FPS != 0 && v.meetsMaxFPS(v.Source.FPS),
		"video_bit_depth": v.Source.Depth() == strconv.Itoa(v.BitDepth),
		"crop":            v.Crop != spec.CropAuto && crop == spec.Margins{},
		"burn_subtitles":  v.Burned.Type == "",
	} {
		if idle {
			names = append(names, name)
		}
	}
	return names
}

// audioReason returns why an audio track must be encoded, or becauseCompatible.
func audioReason(p Plan, sound media.Stream) Reason {
	from, to := p.Input.Container, p.Format.Container
	// Whoever plays the input can play the same codec in the output. An archive in FFV1 always has FLAC.
	anyCodec := from == media.Matroska && to == media.Matroska && !p.Video.Codec.Lossless && !p.Verbatim
	anyCodec = anyCodec || p.Preserve
	timed := p.Preserve || (!p.Input.Estimated && slices.Contains(timedAudioContainers, from)) // or else the check of the copy decides
	a := p.Audio.For(sound)
	switch fits := a.hasTargetCodec(sound) || anyCodec && !a.names && p.Format.HoldsAudio(sound); {
	case !fits && sound.Codec != a.Codec.ID:
		return becauseOtherCodec
	case !p.Untouched().Sound || a.alters:
		return becauseAsked
	case !fits:
		return becauseUnplayable
	case p.Input.IsSpliced() || sound.Merged > 0:
		return becauseSeveralParts
	case !timed || to == media.AVI || slices.Contains(p.Findings.Mended, sound.Index):
		return becauseUnreliableTimes
	}
	return becauseCompatible
}

// takesPixels reports whether the output can keep the video's pixel format.
func (v Video) takesPixels() bool {
	switch v.Source.PixFmt {
	case "yuv420p":
		return true
	case "yuva420p":
		return v.Container == media.WebM || v.Container == media.Matroska // VP8 and VP9 store transparency as side data
	}
	return v.Source.PixFmt == v.PixFmt()
}

// widelyPlayable reports whether every player of the codec can play the audio stream.
func widelyPlayable(s media.Stream) bool {
	switch s.Codec {
	case "mp3":
		return s.Channels <= 2
	case "aac":
		return s.Profile == "LC" && s.SampleRate >= 8000 && s.SampleRate <= 96_000
	}
	return s.Channels <= ffmpeg.MaxChannels
}

// CopyNotes returns messages about what was copied.
func (t Tracks) CopyNotes() []note.Note {
	var out []note.Note
	if t.Copied().Film {
		out = append(out, note.VideoCopied.With())
	}
	if t.Copied().Sound {
		return append(out, note.AudioCopied.With())
	}
	for i, sound := range t.Sounds() {
		if t.Copies(sound) {
			out = append(out, note.TrackCopied.With(note.Track("audio", i, len(t.Sounds()))))
		}
	}
	return out
}

// hasTargetCodec reports whether a track plays wherever the result of encoding it would.
func (a Audio) hasTargetCodec(sound media.Stream) bool {
	return sound.Codec == a.Codec.ID && sound.Channels <= a.Codec.MaxChannels && widelyPlayable(sound)
}

// MustCopy reports whether the user has ruled out encoding an audio track.
func (a Audio) MustCopy(sound media.Stream) bool { return a.For(sound).copies }

// KeepsGaps reports whether a copy of an audio track may have the gaps of its source.
func (p Plan) KeepsGaps(sound media.Stream) bool {
	return p.Audio.MustCopy(sound) || (p.Preserve && p.Format.Container == media.Matroska)
}

// ForcedCopies returns those of the audio tracks that must be copied.
func (a Audio) ForcedCopies(t Tracks) []media.Stream {
	return slices.DeleteFunc(t.Sounds(), func(sound media.Stream) bool { return !a.MustCopy(sound) })
}

// OptionalCopies returns the stream indexes of the audio tracks that are copied, but may be encoded if that fails.
func (a Audio) OptionalCopies(t Tracks) []int {
	return t.Where(func(track Track) bool { return !a.MustCopy(track.Stream) }).CopiedSounds()
}

// Mendable is like [Audio.OptionalCopies] for the tracks that are encoded if they have gaps.
func (p Plan) Mendable(t Tracks) []int {
	if p.Verbatim {
		return nil
	}
	return p.Audio.OptionalCopies(t)
}

// checkVideoCopy returns an [*spec.OptionError] if the video must be copied but cannot.
func checkVideoCopy(p Plan) error {
	film, cure := p.Video.Source, "convert it without copying the video"
	switch {
	case !p.MustCopyVideo():
		return nil
	case p.Input.IsSpliced():
		return &spec.OptionError{Field: "options.video_codec", Reason: "the video is stored in several parts, which must be encoded to join them; " + cure}
	case p.Format.HoldsVideo(film, p.Input.Container):
		return nil
	}
	what := knownCodec(film.Codec)
	if !film.Upright() {
		what += ", rotated"
	}
	if others := formatsHoldingCopies(p); others != "" {
		cure = "choose " + others + ", or " + cure
	}
	return &spec.OptionError{Field: "options.video_codec",
		Reason: fmt.Sprintf("%s cannot hold this video (%s); %s", strings.ToUpper(p.Format.Name), what, cure)}
}

// formatsHoldingCopies names the formats that accept the plan's options, and hold all tracks that must be copied.
func formatsHoldingCopies(p Plan) string {
	var names []string
	for _, f := range spec.Formats() {
		r, err := spec.Resolve(f.Name, p.Options)
		if err != nil || f.Kind != p.Format.Kind {
			continue
		}
		other := p.With(r)
		losesVideo := other.MustCopyVideo() && !f.HoldsVideo(other.Video.Source, p.Input.Container)
		losesAudio := slices.ContainsFunc(other.Audio.ForcedCopies(other.Tracks), func(sound media.Stream) bool { return !f.HoldsAudio(sound) })
		if !losesVideo && !losesAudio {
			names = append(names, f.Name)
		}
	}
	return strings.Join(names, ", ")
}

// checkAudioCopy returns an [*spec.OptionError] if a track must be copied but cannot.
func checkAudioCopy(p Plan) error {
	for _, sound := range p.Audio.ForcedCopies(p.Tracks) {
		before := media.Info{Streams: p.Input.Streams[:max(0, slices.IndexFunc(p.Input.Streams, func(s media.Stream) bool { return s.Index == sound.Index }))]}
		track := fmt.Sprintf("audio track %d (%s)", CountAudioTracks(before)+1, knownCodec(sound.Codec))
		why, cure := "", "convert it without copying the audio"
		switch {
		case sound.Merged > 0 || p.Input.IsSpliced():
			why = track + " is stored in several parts, which must be encoded to join them"
		case !p.Format.HoldsAudio(sound):
			if p.Format.LosesLayout(sound) {
				track = "the channel layout of " + track
			}
			why = strings.ToUpper(p.Format.Name) + " cannot hold " + track
			if others := formatsHoldingCopies(p); others != "" {
				cure = "choose " + others + ", or " + cure
			}
		default:
			continue
		}
		return &spec.OptionError{Field: p.Audio.field("audio_codec"), Reason: why + "; " + cure}
	}
	return nil
}
